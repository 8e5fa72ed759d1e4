// First in, first out: of two values, the one that surely came first or surely left first must come and leave first.
// Any circle of such musts contains two values that contradict each other directly, so that it is enough to take
// away, again and again, a value that need not come after any other (Henzinger, Sezgin and Vafeiadis 2013; the removal of
// one value after the other is from Lee and Mathur 2025).
import { sortBy } from '../sort.ts';
import type { Discipline } from './collection.ts';
import type { Stay } from './stays.ts';
import { isEmpty } from './value-index.ts';
import { findEmptyMoments } from './waiting.ts';

export const firstInFirstOut: Discipline = {
  insertion: 'enqueue',
  waiting: ({ insertFrom }) => insertFrom,
  awaited: ({ insertTo }) => insertTo,
  place: (stays, end, put) => findEmptyMoments(stays, end) ?? lineUp(stays.map(pinned), end, put),
};

/** A dequeue that found nothing is a value that comes and leaves at its one moment: whatever was inside would be out of order with it. */
function pinned(stay: Stay): Stay {
  const at = stay.leaves;
  return isEmpty(stay) ? { ...stay, insertFrom: at, insertTo: at, removeFrom: at, removeTo: at } : stay;
}

/** Next is the value that must leave soonest, after those that surely came before it. If one of these cannot leave by then, the two conflict. */
const lineUp: Discipline['place'] = (stays, _, put) => {
  const byArrival = sortBy(stays, ({ insertTo }) => insertTo);
  let [next, came, left] = [0, 0, 0];
  for (const due of sortBy(stays, ({ removeTo }) => removeTo)) {
    while (!due.isPlaced) {
      const stay = (byArrival[next] as Stay).insertTo < due.insertFrom ? (byArrival[next++] as Stay) : due;
      if (stay.isPlaced) continue;
      if (stay.removeFrom > due.removeTo) return [stay, due];
      stay.isPlaced = true;
      // As early as those before it in line allow.
      came = Math.max(came, stay.insertFrom);
      left = Math.max(left, stay.removeFrom);
      put(stay.insertion, came);
      put(stay.removal, left);
    }
  }
  return undefined;
};
