/**
 * The values that a cache has room for. The one that was not asked for longest makes room (LRU), but only for one that is asked for more
 * often (TinyLFU; Einziger, Friedman and Manes, ACM TOS 2017): a scan of keys that nobody wants twice pushes nothing out.
 */
import type { Json } from '../../../harness/core/model/types.ts';
import { hashNumber, hashText } from '../parts/hash.ts';

/** Times in milliseconds. */
export interface Entry {
  readonly value: Json;
  readonly since: number;
  readonly expires: number;
}

export interface ShelfOptions {
  readonly capacity: number;
  readonly weighsNewcomers: boolean;
}

export interface Shelf {
  get(key: string): Entry | undefined;
  /** How many others had to go for it. */
  put(key: string, entry: Entry): number;
  remove(key: string): void;
  size(): number;
}

/** @param options are looked at each time */
export function createShelf(options: ShelfOptions): Shelf {
  // In the order of their last use.
  const entries = new Map<string, Entry>();
  const frequency = createSketch();
  return {
    get(key) {
      frequency.add(key);
      const entry = entries.get(key);
      if (entry !== undefined) {
        entries.delete(key);
        entries.set(key, entry);
      }
      return entry;
    },
    put(key, entry) {
      entries.delete(key);
      let evicted = 0;
      for (const [oldest] of entries) {
        if (entries.size < options.capacity) break;
        if (options.weighsNewcomers && frequency.of(key) <= frequency.of(oldest)) return evicted;
        entries.delete(oldest);
        evicted++;
      }
      entries.set(key, entry);
      return evicted;
    },
    remove: (key) => void entries.delete(key),
    size: () => entries.size,
  };
}

const rows = 4;
const width = 1024;
/** After so many uses all counts are halved: what was popular yesterday has to make room too. */
const agesAfter = 2000;

/** How often keys were asked for, in little memory: never too low, and seldom too high (count-min sketch). */
function createSketch() {
  const counts = new Uint16Array(rows * width);
  let uses = 0;
  const placesOf = (key: string): readonly number[] => {
    const hash = hashText(key);
    return Array.from({ length: rows }, (_, row) => row * width + (hashNumber(hash + row) % width));
  };
  return {
    add(key: string): void {
      for (const place of placesOf(key)) counts[place] = (counts[place] as number) + 1;
      if (++uses % agesAfter === 0) counts.set(counts.map((count) => count >> 1));
    },
    of: (key: string): number => Math.min(...placesOf(key).map((place) => counts[place] as number)),
  };
}
