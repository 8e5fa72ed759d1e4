// The priority queue. A value blocks only the removal of larger values and removals that find nothing. So values are
// placed from smallest to largest, each removed as early as the smaller ones allow. This greedy choice is optimal,
// because an earlier removal blocks less. (Lee and Mathur 2025 gave the first O(n log n) algorithm; this is a different
// one.)
import { sortBy } from '../util/sort.ts';
import type { Discipline } from './collection.ts';
import type { Lifetime } from './lifetimes.ts';
import { type CollectionOperation, isEmpty } from './value-index.ts';
import { removeEarly } from './waiting.ts';

/** Orders numbers by value, strings by code units, and numbers before strings. The model uses the same order. */
export function isSmaller(a: number | string, b: number | string): boolean {
  return typeof a === typeof b ? a < b : typeof a === 'number';
}

export function smallestFirst(operations: readonly CollectionOperation[]): Discipline {
  const values = operations.map(({ input }) => input.value as number | string);
  const inserts = [...operations.keys()].filter((op) => operations[op]?.input.action === 'insert');
  inserts.sort((a, b) => (isSmaller(values[a] as number | string, values[b] as number | string) ? -1 : 1));
  const ranks = new Int32Array(operations.length);
  for (const [i, op] of inserts.entries()) ranks[op] = i;
  const rank = (lifetime: Lifetime): number =>
    isEmpty(lifetime) ? ranks.length : (ranks[lifetime.insertion] as number);
  return {
    insertion: 'insert',
    waiting: rank,
    awaited: rank,
    place(lifetimes, end, put) {
      const bySize = sortBy(lifetimes, rank);
      const conflict = removeEarly(bySize, end, () => true);
      if (conflict) return conflict;
      // Insert every value as late as possible.
      for (const { insertion, removal, insertTo, leaves } of bySize) {
        put(insertion, Math.min(insertTo, leaves));
        put(removal, leaves);
      }
      return undefined;
    },
  };
}
