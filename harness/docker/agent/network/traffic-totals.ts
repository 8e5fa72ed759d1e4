/** Combines the active network leases into totals for each sending node. */
import type { Disturbance } from '../../../core/faults/cluster.ts';
import type { NodeId } from '../../../core/model/types.ts';
import type { AgentContext } from '../context.ts';
import type { Drop } from '../protocol.ts';
import { union } from './firewall.ts';

/** The combined effect on the packets that one node sends. Times are in seconds. */
export interface NodeTotals {
  readonly mean: number;
  readonly jitter: number;
  readonly loss: number;
  readonly twice: number;
  readonly share: number;
  readonly by: number;
  readonly rate: number;
  readonly held: readonly string[];
}

export interface TrafficTotals {
  /** The links whose packets are dropped, and those whose packets are held. */
  drops(): Drop[];
  holds(): Drop[];
  of(node: NodeId): NodeTotals;
}

export function createTrafficTotals({
  leases,
  locationOf,
}: Pick<AgentContext, 'leases' | 'locationOf'>): TrafficTotals {
  const drops = (): Drop[] => union(leases('cut').map((lease) => lease.drops));
  const holds = (): Drop[] => union(leases('hold').map((lease) => lease.drops));

  const sumOf = (node: NodeId): NodeTotals => {
    const all = leases('disturb')
      .filter(({ nodes }) => nodes.includes(node))
      .map(({ disturbance }) => disturbance);
    const ofKind = <Kind extends Disturbance['kind']>(kind: Kind): Extract<Disturbance, { kind: Kind }>[] =>
      all.filter((each): each is Extract<Disturbance, { kind: Kind }> => each.kind === kind);
    const combinedShare = (shares: readonly { readonly share: number }[]): number =>
      1 - shares.reduce((unaffected, { share }) => unaffected * (1 - Math.min(1, share)), 1);
    const slow = ofKind('slow');
    const rates = ofKind('bandwidth').map(({ bytesPerSecond }) => bytesPerSecond);
    return {
      mean: slow.reduce((sum, { mean }) => sum + mean, 0) / 1e9,
      jitter: slow.reduce((sum, { jitter }) => sum + jitter, 0) / 1e9,
      loss: combinedShare(ofKind('loss')),
      twice: combinedShare(ofKind('duplication')),
      share: combinedShare(ofKind('reordering')),
      by: Math.max(0, ...ofKind('reordering').map(({ by }) => by)) / 1e9,
      rate: rates.length === 0 ? 0 : Math.min(...rates),
      held: holds().flatMap(([from, to]) => (from === node ? [locationOf(to).address] : [])),
    };
  };
  return { drops, holds, of: sumOf };
}
