/** A node that stands still in the middle of a handler tells of what it did when it goes on: so late may any of its notes be. */
import type { Stretch } from '../../harness/core/measure/series.ts';
import { type History, type Nanos, stallNote } from '../../harness/core/model/types.ts';

const known = new WeakMap<History, Nanos>();

/** The longest time for which a node stood still in the middle of a handler; simulator only, since nobody sees it elsewhere. */
export function longestStall(history: History): Nanos {
  const before = known.get(history);
  if (before !== undefined) return before;
  const stalls = history.events.filter(({ kind, name }) => kind === 'note' && name === stallNote);
  const longest = stalls.reduce((most, { data }) => Math.max(most, (data as { readonly ms: number }).ms * 1e6), 0);
  known.set(history, longest);
  return longest;
}

/** From each stall that was long enough to fill a queue until a busy node has worked that off. */
export const stallsWithBacklog = ({ events }: History): Stretch[] =>
  events.flatMap(({ at, kind, name, data }) => {
    const ms = kind === 'note' && name === stallNote ? (data as { readonly ms: number }).ms : 0;
    return ms > 50 ? [{ from: at, to: at + 8e6 * ms }] : [];
  });
