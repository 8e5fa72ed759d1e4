// Removals that have to wait until other values are gone: in a priority queue all, elsewhere those that find nothing.
import { makeVacancies } from '../decide/vacancies.ts';
import { sortBy } from '../sort.ts';
import type { Stay } from './stays.ts';
import { isEmpty } from './value-index.ts';

/**
 * Each stay that `waits` leaves at the first position at which none of those before it in the list is inside. Where that is too
 * late, returns it with all that were in its way, and those that kept these from leaving earlier.
 */
export function removeEarly(stays: readonly Stay[], end: number, waits: (stay: Stay) => boolean): Stay[] | undefined {
  const free = makeVacancies(end + 1);
  const blocker = new Array<Stay>(end); // by position: the first in the list that is inside
  for (const stay of stays) {
    if (waits(stay)) stay.leaves = free.firstFrom(stay.removeFrom);
    if (stay.leaves > stay.removeTo) return withBlockers(stay, blocker);
    for (let at = free.firstFrom(stay.insertTo + 1); at < stay.leaves; at = free.firstFrom(at)) {
      blocker[at] = stay;
      free.take(at);
    }
  }
  return undefined;
}

function withBlockers(late: Stay, blocker: readonly Stay[]): Stay[] {
  const conflict = new Set([late]);
  for (const { removeFrom, removeTo, leaves } of conflict) {
    for (let at = removeFrom; at < leaves && at <= removeTo; at = (blocker[at] as Stay).leaves) {
      conflict.add(blocker[at] as Stay);
    }
  }
  return [...conflict];
}

/** A queue or a stack can have been empty wherever no value is certainly inside, whatever else is asked of the order. */
export function findEmptyMoments(stays: readonly Stay[], end: number): Stay[] | undefined {
  const values = stays.filter((stay) => !isEmpty(stay));
  if (values.length === stays.length) return undefined;
  // The last to leave first, so that a conflict has the fewest; of those that never do, the first to have come.
  const longestFirst = sortBy(values, ({ insertTo, removeFrom }) => removeFrom * end - insertTo).reverse();
  return removeEarly(longestFirst.concat(stays.filter(isEmpty)), end, isEmpty);
}
