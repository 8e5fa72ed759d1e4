// Which value a removal took that nobody saw: a guess, but a good one. It is good because whoever had to
// wait for a value to be gone says by when it was, and the first to be gone were taken by the first who were called.

import { ascending, sortBy } from '../decide/sort.ts';
import type { Placement, Stays } from './collection.ts';
import { largestIn, makeLargest, NONE, setLargest } from './segment-tree.ts';

/**
 * By value. A removal of `v` that comes after the insertion of `u` must also come after the removal of `u`, if
 * `waiting[v] > awaited[u]`.
 */
export interface Precedence {
  readonly waiting: Int32Array;
  readonly awaited: Int32Array;
}

/** With 1% lost, none of 120 histories of 1000 operations needed a second; with 20%, 3 of 40 stacks did. */
const ATTEMPTS = 8;

/**
 * Gives some of the `unseen` removals, which are in the order of their calls, a value each. Answers with an order if it finds
 * one, with a conflict if fewer of them were called than values had to go, or not at all.
 *
 * @param place tries whether `removal` (by value) can be right if the removals `left` found nothing
 */
export function guessRemovals(
  stays: Stays,
  precedence: Precedence,
  unseen: readonly number[],
  calls: Int32Array,
  place: (removal: Int32Array, left: readonly number[]) => Placement | undefined,
): Placement | undefined {
  const { removal, count, end } = stays;
  const { due, because } = deadlines(stays, precedence);
  const seen = removal.map((op) => Math.max(op, -1));
  let values = sortBy(
    due,
    ascending(count).filter((value) => (seen[value] as number) < 0),
  );
  const called = (i: number): number => (i < unseen.length ? (calls[unseen[i] as number] as number) : end);
  const overdue = values.findIndex((value, i) => (due[value] as number) < called(i));
  if (overdue >= 0) {
    const gone = [...values.subarray(0, overdue + 1)];
    const waiters = gone.map((value) => because[value] as number).filter((value) => value >= 0);
    return { order: undefined, values: [...new Set([...gone, ...waiters])], empty: -1 };
  }

  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const guessed = seen.slice();
    const taken = values.subarray(0, unseen.length);
    taken.forEach((value, i) => {
      guessed[value] = unseen[i] as number;
    });
    const placement = place(guessed, unseen.slice(taken.length));
    if (placement?.order) return placement;
    if (placement === undefined || !hasten(placement.values, guessed)) break;
    values = sortBy(due, values);
  }
  const placement = place(seen, unseen); // as if all had found nothing
  return placement?.order ? placement : undefined;

  /** Those that are in the way must have been taken earlier than guessed. False: there are none. */
  function hasten(inTheWay: readonly number[], guessed: Int32Array): boolean {
    let isChanged = false;
    for (const value of inTheWay) {
      const op = guessed[value] as number;
      const earlier = (op < 0 ? end : (calls[op] as number)) - 1;
      if ((seen[value] as number) >= 0 || earlier >= (due[value] as number)) continue;
      due[value] = earlier;
      isChanged = true;
    }
    return isChanged;
  }
}

/**
 * By value that nobody was seen to remove: when it must be gone for those that waited for it, and one of these: a value, or
 * negative for a removal that found nothing.
 */
function deadlines(stays: Stays, { waiting, awaited }: Precedence) {
  const { count, insertTo, removeFrom, removeTo, removal, empties, emptyFrom, emptyTo, end } = stays;
  const due = new Float64Array(count).fill(end);
  const because = new Int32Array(count).fill(-1);
  const returns = makeLargest(new Int32Array(end + 1).fill(NONE)); // by the call of a removal: its return, negative
  const waiter = new Int32Array(end + 1).fill(-1);
  for (let i = 0; i < empties.length; i++) setLargest(returns, emptyFrom[i] as number, -(emptyTo[i] as number));

  const descending = (keys: Int32Array): Int32Array =>
    sortBy(
      Float64Array.from(keys, (key) => -key),
      ascending(count),
    );
  const waiters = descending(waiting).filter((value) => (removal[value] as number) >= 0);
  let next = 0;
  for (const value of descending(awaited)) {
    if ((removal[value] as number) >= 0) continue;
    for (; next < waiters.length; next++) {
      const one = waiters[next] as number;
      if ((waiting[one] as number) <= (awaited[value] as number)) break;
      setLargest(returns, removeFrom[one] as number, -(removeTo[one] as number));
      waiter[removeFrom[one] as number] = one;
    }
    const first = largestIn(returns, (insertTo[value] as number) + 1, end + 1);
    if (first < 0) continue;
    due[value] = -(returns[(returns.length >> 1) + first] as number);
    because[value] = waiter[first] as number;
  }
  return { due, because };
}
