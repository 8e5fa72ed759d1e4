// Schedules removals that must wait for other values to leave: all removals of a priority queue, and the removals that
// find a queue or a stack empty.
import { makeFreeList } from '../decide/free-list.ts';
import { sortBy } from '../util/sort.ts';
import type { Lifetime } from './lifetimes.ts';
import { isEmpty } from './value-index.ts';

/**
 * Removes each lifetime selected by `waits` at the first position at which no earlier one in the list is present. If
 * that is too late, returns the lifetime together with its transitive blockers.
 */
export function removeEarly(
  lifetimes: readonly Lifetime[],
  end: number,
  waits: (lifetime: Lifetime) => boolean,
): Lifetime[] | undefined {
  const free = makeFreeList(end + 1);
  const blocker = new Array<Lifetime>(end); // by position: the first lifetime in the list that is present
  for (const lifetime of lifetimes) {
    if (waits(lifetime)) lifetime.leaves = free.firstFrom(lifetime.removeFrom);
    if (lifetime.leaves > lifetime.removeTo) return withBlockers(lifetime, blocker);
    for (let at = free.firstFrom(lifetime.insertTo + 1); at < lifetime.leaves; at = free.firstFrom(at)) {
      blocker[at] = lifetime;
      free.take(at);
    }
  }
  return undefined;
}

function withBlockers(late: Lifetime, blocker: readonly Lifetime[]): Lifetime[] {
  const conflict = new Set([late]);
  for (const { removeFrom, removeTo, leaves } of conflict) {
    for (let at = removeFrom; at < leaves && at <= removeTo; at = (blocker[at] as Lifetime).leaves) {
      conflict.add(blocker[at] as Lifetime);
    }
  }
  return [...conflict];
}

/**
 * A queue or a stack can be empty at any position at which no value is certainly present, regardless of other
 * constraints.
 */
export function findEmptyMoments(lifetimes: readonly Lifetime[], end: number): Lifetime[] | undefined {
  const values = lifetimes.filter((lifetime) => !isEmpty(lifetime));
  if (values.length === lifetimes.length) return undefined;
  // Latest removal first, then earliest insertion, to keep conflicts small.
  const longestFirst = sortBy(values, ({ insertTo, removeFrom }) => removeFrom * end - insertTo).reverse();
  return removeEarly(longestFirst.concat(lifetimes.filter(isEmpty)), end, isEmpty);
}
