// A map from the values of a history to records. Canonical keys would dominate the cost of a check, so numbers and
// strings avoid them, and small integers index an array.
import { canonicalKey } from '../util/key.ts';
import { getOrCreate } from '../util/lists.ts';

/**
 * `of` returns the record for a JSON-like value, creating it on first use. `all` lists the records in creation order.
 */
export function byValue<T>(expected: number, make: () => T) {
  const all: T[] = [];
  const add = (): T => all[all.push(make()) - 1] as T;
  const small = new Array<T | undefined>(2 * expected);
  const plain = new Map<unknown, T>();
  /** A separate map, because a string may equal the canonical key of an object. */
  const nested = new Map<string, T>();

  function of(value: unknown): T {
    if (typeof value === 'number' && value >= 0 && value < small.length && Number.isInteger(value)) {
      small[value] ??= add();
      return small[value];
    }
    const isPlain = typeof value === 'number' || typeof value === 'string';
    return isPlain ? getOrCreate(plain, value, add) : getOrCreate(nested, canonicalKey(value), add);
  }
  return { of, all };
}

/**
 * Excludes NaN, which is not equal to itself, and null and undefined, which as outputs mean "empty" and "not observed".
 */
export const isOrdinary = (value: unknown): boolean => value !== undefined && value !== null && !Number.isNaN(value);
