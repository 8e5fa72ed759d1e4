/** The simulator stalls nodes in the middle of handlers. A stalled node records its notes late, so timing checks need slack. */
import type { Interval } from '../../harness/core/measure/phases.ts';
import { type History, type Nanos, type NodeId, stallNote } from '../../harness/core/model/types.ts';

/** A time in which a node handled nothing. */
export interface Stall extends Interval {
  readonly node: NodeId;
}

/** A note rounds the length of its stall to this. */
const precision: Nanos = 100_000;

const cache = new WeakMap<History, readonly Stall[]>();

/** All stalls, in order. Those that follow each other on a node without a gap count as one. Empty outside the simulator. */
export function stallsOf(history: History): readonly Stall[] {
  const cached = cache.get(history);
  if (cached !== undefined) return cached;
  const stalls: { node: NodeId; from: Nanos; to: Nanos }[] = [];
  for (const { at, node, kind, name, data } of history.events) {
    if (kind !== 'note' || name !== stallNote) continue;
    const length = (data as { readonly ms: number }).ms * 1e6 + precision;
    const previous = stalls.findLast((stall) => stall.node === node);
    if (previous !== undefined && at <= previous.to) previous.to += length;
    else stalls.push({ node, from: at, to: at + length });
  }
  cache.set(history, stalls);
  return stalls;
}

/** The longest stall of any node. */
export const longestStall = (history: History): Nanos =>
  stallsOf(history).reduce((most, { from, to }) => Math.max(most, to - from), 0);

/** The stalls that were long enough to fill a queue, each extended by the time that a busy node needs to drain it. */
export const stallsWithBacklog = (history: History): Interval[] =>
  stallsOf(history).flatMap(({ from, to }) => (to - from > 50_000_000 ? [{ from, to: from + 8 * (to - from) }] : []));

/**
 * The total length of the stalls that overlap an interval. Infinite outside the simulator, which has no such limit.
 *
 * @param nodes Default: all.
 */
export function stalledDuring(history: History, interval: Interval, nodes?: readonly NodeId[]): Nanos {
  if (history.header.world !== 'sim') return Number.POSITIVE_INFINITY;
  return stallsOf(history)
    .filter(({ node, from, to }) => from <= interval.to && to >= interval.from && (nodes?.includes(node) ?? true))
    .reduce((total, { from, to }) => total + to - from, 0);
}
