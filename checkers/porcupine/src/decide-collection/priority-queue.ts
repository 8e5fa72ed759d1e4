// Smallest first. A value is in the way only of larger ones and of removals that find nothing, so the smallest is placed
// first, and each is removed as early as those before it allow. Nothing else need be tried, since a value that
// leaves earlier is in the way for less long. (Lee and Mathur 2025 are the first with O(n log n); this way is our own.)
import { sortBy } from '../sort.ts';
import type { Discipline } from './collection.ts';
import type { Stay } from './stays.ts';
import { type CollectionOperation, isEmpty } from './value-index.ts';
import { removeEarly } from './waiting.ts';

/** Numbers by size, strings by their code units, and numbers before strings. The model goes by it too. */
export function isSmaller(a: number | string, b: number | string): boolean {
  return typeof a === typeof b ? a < b : typeof a === 'number';
}

export function smallestFirst(operations: readonly CollectionOperation[]): Discipline {
  const values = operations.map(({ input }) => input.value as number | string);
  const inserts = [...operations.keys()].filter((op) => operations[op]?.input.action === 'insert');
  inserts.sort((a, b) => (isSmaller(values[a] as number | string, values[b] as number | string) ? -1 : 1));
  const ranks = new Int32Array(operations.length);
  for (const [i, op] of inserts.entries()) ranks[op] = i;
  const rank = (stay: Stay): number => (isEmpty(stay) ? ranks.length : (ranks[stay.insertion] as number));
  return {
    insertion: 'insert',
    waiting: rank,
    awaited: rank,
    place(stays, end, put) {
      const bySize = sortBy(stays, rank);
      const conflict = removeEarly(bySize, end, () => true);
      if (conflict) return conflict;
      // Every insertion as late as can be.
      for (const { insertion, removal, insertTo, leaves } of bySize) {
        put(insertion, Math.min(insertTo, leaves));
        put(removal, leaves);
      }
      return undefined;
    },
  };
}
