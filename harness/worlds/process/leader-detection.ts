/**
 * Infers the leader from traffic alone: a node that replicates a log exchanges messages with all others, and they exchange
 * messages only with it.
 *
 * Only delivered messages count, so an isolated leader is not detected even though it keeps sending.
 */
import type { Nanos } from '../../core/model/types.ts';

export interface LeaderDetector {
  /** Records a delivered message between two node indices. */
  delivered(from: number, to: number, at: Nanos): void;
  /**
   * The leader's index according to the messages since `since`. Undefined if there is none, or if it is unclear.
   *
   * @param except a node whose messages do not count
   */
  leader(now: Nanos, since?: Nanos, except?: number): number | undefined;
}

/** How long messages count. A leader contacts every follower within this time. */
const window: Nanos = 1_000_000_000;
/** The share of messages that must involve the leader. The rest allows for an election. */
const minShare = 0.85;
const minMessages = 6;

export function createLeaderDetector(nodeCount: number): LeaderDetector {
  let messages: { readonly from: number; readonly to: number; readonly at: Nanos }[] = [];
  const prune = (now: Nanos): void => {
    messages = messages.filter(({ at }) => at > now - window);
  };
  let prunedAt = 0;
  return {
    delivered(from, to, at) {
      messages.push({ from, to, at });
      if (at < prunedAt + window) return;
      prunedAt = at;
      prune(at);
    },
    leader(now, since = now - window, except = -1) {
      prune(now);
      const recent = messages.filter(({ from, to, at }) => at >= since && from !== except && to !== except);
      // With two nodes, both are involved in every message.
      if (nodeCount < 3 || recent.length < minMessages) return undefined;
      const counts = new Array<number>(nodeCount).fill(0);
      for (const { from, to } of recent) for (const node of [from, to]) counts[node] = (counts[node] as number) + 1;
      const max = Math.max(...counts);
      const activeNodes = counts.filter((count) => count > 0).length;
      return activeNodes >= 3 && max >= minShare * recent.length ? counts.indexOf(max) : undefined;
    },
  };
}
