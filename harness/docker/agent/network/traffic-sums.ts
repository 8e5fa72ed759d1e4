/** What the leases of network faults add up to, for each node that sends. */
import type { Disturbance } from '../../../core/faults/cluster.ts';
import type { NodeId } from '../../../core/model/types.ts';
import type { AgentContext } from '../context.ts';
import type { Drop } from '../protocol.ts';
import { union } from './firewall.ts';

/** What the leases add up to for what one node sends; times in seconds. */
export interface Sum {
  readonly mean: number;
  readonly jitter: number;
  readonly loss: number;
  readonly twice: number;
  readonly share: number;
  readonly by: number;
  readonly rate: number;
  readonly held: readonly string[];
}

export interface Sums {
  /** Links on which packets are dropped, and on which they wait. */
  drops(): Drop[];
  holds(): Drop[];
  of(node: NodeId): Sum;
}

export function createSums({ leases, placeOf }: Pick<AgentContext, 'leases' | 'placeOf'>): Sums {
  const drops = (): Drop[] => union(leases('cut').map((lease) => lease.drops));
  const holds = (): Drop[] => union(leases('hold').map((lease) => lease.drops));

  const sumOf = (node: NodeId): Sum => {
    const all = leases('disturb')
      .filter(({ nodes }) => nodes.includes(node))
      .map(({ disturbance }) => disturbance);
    const of = <Kind extends Disturbance['kind']>(kind: Kind): Extract<Disturbance, { kind: Kind }>[] =>
      all.filter((each): each is Extract<Disturbance, { kind: Kind }> => each.kind === kind);
    const either = (shares: readonly { readonly share: number }[]): number =>
      1 - shares.reduce((spared, { share }) => spared * (1 - Math.min(1, share)), 1);
    const slow = of('slow');
    const narrow = of('bandwidth').map(({ bytesPerSecond }) => bytesPerSecond);
    return {
      mean: slow.reduce((sum, { mean }) => sum + mean, 0) / 1e9,
      jitter: slow.reduce((sum, { jitter }) => sum + jitter, 0) / 1e9,
      loss: either(of('loss')),
      twice: either(of('duplication')),
      share: either(of('reordering')),
      by: Math.max(0, ...of('reordering').map(({ by }) => by)) / 1e9,
      rate: narrow.length === 0 ? 0 : Math.min(...narrow),
      held: holds().flatMap(([from, to]) => (from === node ? [placeOf(to).address] : [])),
    };
  };
  return { drops, holds, of: sumOf };
}
