// The FIFO queue. If one value was certainly enqueued or dequeued before another, it must be both enqueued and dequeued
// first. Every cycle of these constraints contains two values that conflict directly (Henzinger, Sezgin and Vafeiadis
// 2013). It is therefore enough to repeatedly take a value that has no predecessor (Lee and Mathur 2025).
import { sortBy } from '../util/sort.ts';
import type { Discipline } from './collection.ts';
import type { Lifetime } from './lifetimes.ts';
import { isEmpty } from './value-index.ts';
import { findEmptyMoments } from './waiting.ts';

export const firstInFirstOut: Discipline = {
  insertion: 'enqueue',
  waiting: ({ insertFrom }) => insertFrom,
  awaited: ({ insertTo }) => insertTo,
  place: (lifetimes, end, put) => findEmptyMoments(lifetimes, end) ?? linearize(lifetimes.map(pinned), end, put),
};

/**
 * Models an empty dequeue as a value that enters and leaves at one instant, so it conflicts with any value in the
 * queue.
 */
function pinned(lifetime: Lifetime): Lifetime {
  const at = lifetime.leaves;
  return isEmpty(lifetime) ? { ...lifetime, insertFrom: at, insertTo: at, removeFrom: at, removeTo: at } : lifetime;
}

/**
 * Places the value with the earliest dequeue deadline, after those that were certainly enqueued before it. If one of
 * those cannot be dequeued by that deadline, the two conflict.
 */
const linearize: Discipline['place'] = (lifetimes, _, put) => {
  const byArrival = sortBy(lifetimes, ({ insertTo }) => insertTo);
  let [next, enqueuedAt, dequeuedAt] = [0, 0, 0];
  for (const due of sortBy(lifetimes, ({ removeTo }) => removeTo)) {
    while (!due.isPlaced) {
      const lifetime = (byArrival[next] as Lifetime).insertTo < due.insertFrom ? (byArrival[next++] as Lifetime) : due;
      if (lifetime.isPlaced) continue;
      if (lifetime.removeFrom > due.removeTo) return [lifetime, due];
      lifetime.isPlaced = true;
      // As early as the values ahead of it allow.
      enqueuedAt = Math.max(enqueuedAt, lifetime.insertFrom);
      dequeuedAt = Math.max(dequeuedAt, lifetime.removeFrom);
      put(lifetime.insertion, enqueuedAt);
      put(lifetime.removal, dequeuedAt);
    }
  }
  return undefined;
};
