/** Combines the active network leases into totals for each directed link. */
import { sumBy } from 'es-toolkit';
import type { Disturbance } from '#harness/core/faults/cluster';
import type { NodeId } from '#harness/core/model/types';
import type { AgentContext } from '../context.ts';
import type { Drop } from '../protocol.ts';
import { union } from './firewall.ts';
import type { QueuePolicy } from './queue.ts';

/** The combined effect on the packets that one container sends to another. Times are in seconds. */
export interface LinkTotals {
  readonly mean: number;
  readonly jitter: number;
  readonly loss: number;
  readonly twice: number;
  readonly share: number;
  readonly by: number;
  readonly rate: number;
}

export interface TrafficTotals {
  /** The links whose packets are dropped, and those whose packets are held. */
  drops(): Drop[];
  holds(): Drop[];
  of(from: NodeId, to: NodeId): LinkTotals;
  /** What the node's queue daemon must do, or undefined if it needs none. */
  queueOf(node: NodeId): QueuePolicy | undefined;
}

export const undelayed = { mean: 0, jitter: 0, share: 0, by: 0, rate: 0 };

export function createTrafficTotals({
  leases,
  containers,
}: Pick<AgentContext, 'leases' | 'containers'>): TrafficTotals {
  const drops = (): Drop[] => union(leases('cut').map((lease) => lease.drops));
  const holds = (): Drop[] => union(leases('hold').map((lease) => lease.drops));

  const sumOf = (from: NodeId, to: NodeId): LinkTotals => {
    const all = leases('disturb')
      .filter(({ nodes, peers }) => nodes.includes(from) && peers.includes(to))
      .map(({ disturbance }) => disturbance);
    const ofKind = <Kind extends Disturbance['kind']>(kind: Kind): Extract<Disturbance, { kind: Kind }>[] =>
      all.filter((each): each is Extract<Disturbance, { kind: Kind }> => each.kind === kind);
    const combinedShare = (shares: readonly { readonly share: number }[]): number =>
      1 - shares.reduce((unaffected, { share }) => unaffected * (1 - Math.min(1, share)), 1);
    const slow = ofKind('slow');
    const rates = ofKind('bandwidth').map(({ bytesPerSecond }) => bytesPerSecond);
    return {
      mean: sumBy(slow, ({ mean }) => mean) / 1e9,
      jitter: sumBy(slow, ({ jitter }) => jitter) / 1e9,
      loss: combinedShare(ofKind('loss')),
      twice: combinedShare(ofKind('duplication')),
      share: combinedShare(ofKind('reordering')),
      by: Math.max(0, ...ofKind('reordering').map(({ by }) => by)) / 1e9,
      rate: rates.length === 0 ? 0 : Math.min(...rates),
    };
  };

  const isHeld = (from: NodeId, to: NodeId, isAtReceiver: boolean): boolean =>
    leases('hold')
      .filter((lease) => (lease.isAtReceiver === true) === isAtReceiver)
      .some((lease) => lease.drops.some((drop) => drop[0] === from && drop[1] === to));

  const queueOf = (node: NodeId): QueuePolicy | undefined => {
    const peers = Object.entries(containers()).filter(([peer]) => peer !== node);
    const policy = peers
      .flatMap(
        ([peer, { address }]): QueuePolicy => [
          { direction: 'to', address, ...sumOf(node, peer), isHeld: isHeld(node, peer, false) },
          { direction: 'from', address, ...undelayed, isHeld: isHeld(peer, node, true) },
        ],
      )
      .filter((link) => link.isHeld || link.mean + link.jitter + link.share + link.rate > 0);
    return policy.length === 0 ? undefined : policy;
  };
  return { drops, holds, of: sumOf, queueOf };
}
