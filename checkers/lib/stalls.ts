/** The simulator stalls nodes in the middle of handlers. A stalled node records its notes late, so timing checks need slack. */
import type { Interval } from '../../harness/core/measure/phases.ts';
import { type History, type Nanos, stallNote } from '../../harness/core/model/types.ts';

const cache = new WeakMap<History, Nanos>();

/** The longest stall of any node. Always 0 outside the simulator, where stalls are not recorded. */
export function longestStall(history: History): Nanos {
  const cached = cache.get(history);
  if (cached !== undefined) return cached;
  const stalls = history.events.filter(({ kind, name }) => kind === 'note' && name === stallNote);
  const longest = stalls.reduce((most, { data }) => Math.max(most, (data as { readonly ms: number }).ms * 1e6), 0);
  cache.set(history, longest);
  return longest;
}

/** The stalls that were long enough to fill a queue, each extended by the time that a busy node needs to drain it. */
export const stallsWithBacklog = ({ events }: History): Interval[] =>
  events.flatMap(({ at, kind, name, data }) => {
    const ms = kind === 'note' && name === stallNote ? (data as { readonly ms: number }).ms : 0;
    return ms > 50 ? [{ from: at, to: at + 8e6 * ms }] : [];
  });

/** The total length of the stalls that overlap an interval, at any node. Infinite outside the simulator, which has no such limit. */
export function stalledDuring({ header, events }: History, { from, to }: Interval): Nanos {
  if (header.world !== 'sim') return Number.POSITIVE_INFINITY;
  return events.reduce((total, { at, kind, name, data }) => {
    if (kind !== 'note' || name !== stallNote) return total;
    // The note rounds the length to 0.1 ms.
    const length = ((data as { readonly ms: number }).ms + 0.1) * 1e6;
    return at <= to && at + length >= from ? total + length : total;
  }, 0);
}
