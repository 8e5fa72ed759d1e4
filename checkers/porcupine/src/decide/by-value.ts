// A record for each value of a history. Only arrays and objects get a canonical key, which costs more than all the rest of a
// decision, and small integers, which most values are, not even a place in a map.
import { canonicalKey } from '../key.ts';
import { getOrMake } from '../lists.ts';

/** Equal JSON-like values have the same record, made when it is first asked for. `all` has them in that order. */
export function byValue<T>(expected: number, make: () => T) {
  const all: T[] = [];
  const add = (): T => all[all.push(make()) - 1] as T;
  const small = new Array<T | undefined>(2 * expected);
  const plain = new Map<unknown, T>();
  /** In a map of their own, since a string may look like the key of an object. */
  const nested = new Map<string, T>();

  function of(value: unknown): T {
    if (typeof value === 'number' && value >= 0 && value < small.length && Number.isInteger(value)) {
      small[value] ??= add();
      return small[value];
    }
    const isPlain = typeof value === 'number' || typeof value === 'string';
    return isPlain ? getOrMake(plain, value, add) : getOrMake(nested, canonicalKey(value), add);
  }
  return { of, all };
}

/** NaN is not equal to itself, and as outputs null and undefined mean that nothing was found, or seen. */
export const isOrdinary = (value: unknown): boolean => value !== undefined && value !== null && !Number.isNaN(value);
