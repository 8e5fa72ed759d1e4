// Maps (key, value) pairs to ids by open addressing in flat arrays, because a Map of Maps would dominate the cost of a
// check. Small integers are used directly, and other values are interned first.
import { int32s } from './arrays.ts';
import type { Key, Value } from './types.ts';

export interface ValueTable {
  /** Stores `id` for the pair and returns -1. If the pair already has an id, returns that instead. */
  add(key: number, value: Value, id: number): number;
  /** The pair's id, or -1. */
  find(key: number, value: Value): number;
}

/** A table for ids below `capacity`. Keys are non-negative integers. 1 and "1" are different values. */
export function valueTable(capacity: number): ValueTable {
  let bits = 4;
  while (1 << bits < capacity * 1.25) bits++;
  const mask = (1 << bits) - 1;
  const shift = 32 - bits;
  // Stores id + 1, so that 0 marks an empty slot. Keys and values are stored separately, by id: most probes hit an
  // empty slot, and a smaller table fits the cache better.
  const ids = int32s(mask + 1);
  const keys = int32s(capacity);
  const values = int32s(capacity);
  const others = new Map<Value, number>();

  const code = (value: Value): number => {
    if (typeof value === 'number' && value === (value | 0) && value >= 0 && value < 0x40000000) return value;
    const known = others.get(value);
    return known === undefined ? 0 : known;
  };
  const slot = (key: number, value: number): number => {
    let at = Math.imul(Math.imul(key, 0x9e3779b1) ^ value, 0x85ebca6b) >>> shift;
    for (let id = ids[at]! - 1; id >= 0 && (keys[id] !== key || values[id] !== value); id = ids[at]! - 1) {
      at = (at + 1) & mask;
    }
    return at;
  };
  return {
    add(key, value, id) {
      let number = code(value);
      if (number === 0 && value !== 0) {
        number = -1 - others.size;
        others.set(value, number);
      }
      const at = slot(key, number);
      if (ids[at] !== 0) return ids[at]! - 1;
      keys[id] = key;
      values[id] = number;
      ids[at] = id + 1;
      return -1;
    },
    find(key, value) {
      const number = code(value);
      if (number === 0 && value !== 0) return -1;
      return ids[slot(key, number)]! - 1;
    },
  };
}

/** Numbers keys from 0 in order of first use. Small integer keys are looked up in an array. */
export function keyNumbers(): (key: Key) => number {
  const small: (number | undefined)[] = [];
  const others = new Map<Key, number>();
  let count = 0;
  return (key) => {
    // Keep the array dense: an index far beyond its end would make V8 convert it to a hash table.
    if (typeof key === 'number' && key === (key | 0) && key >= 0 && key < 2 * small.length + 1024) {
      while (small.length <= key) small.push(undefined);
      const known = small[key] ?? others.get(key);
      if (known !== undefined) return known;
      small[key] = count;
      return count++;
    }
    const known = others.get(key);
    if (known !== undefined) return known;
    others.set(key, count);
    return count++;
  };
}
