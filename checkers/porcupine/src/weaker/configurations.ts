// A set of fixed-length integer tuples in one typed array, numbered in insertion order. The last words of a tuple are
// costs, and the others are its name. A tuple is not added if one with the same name has no higher cost. Tuples are
// always compared in full, never by hash alone.
import { grown } from '../util/ints.ts';

export interface Configurations {
  /** Tuple `id` starts at `words[id * stride]`. The array is replaced when it grows. */
  words: Int32Array<ArrayBuffer>;
  readonly stride: number;
  size: number;
  /** Returns the id of the new tuple, or -1 if an existing tuple subsumes it. */
  add(tuple: Int32Array): number;
}

/**
 * The maximum number of tuples with the same name whose costs are compared. Beyond it, only duplicates are detected.
 */
const MAX_COMPARED = 32;

/** @param costs The number of trailing words of each tuple that are costs. */
export function makeConfigurations(stride: number, costs: number): Configurations {
  const named = stride - costs;
  const set: Configurations = { words: new Int32Array(32 * stride), stride, size: 0, add };
  // Two hash tables, by whole tuple and by name. The maps hold the newest tuple, and the arrays link to older ones.
  const [byWhole, byName] = [new Map<number, number>(), new Map<number, number>()];
  const sameWhole: number[] = [];
  const sameName: number[] = [];
  return set;

  function add(tuple: Int32Array): number {
    const [whole, name] = [hashOf(tuple, stride), hashOf(tuple, named)];
    const [lastWhole, lastName] = [byWhole.get(whole) ?? -1, byName.get(name) ?? -1];
    if (isCovered(tuple, lastWhole, sameWhole) || isCovered(tuple, lastName, sameName)) return -1;
    const id = set.size++;
    if (set.size * stride > set.words.length) set.words = grown(set.words, 2 * set.words.length);
    set.words.set(tuple, id * stride);
    sameWhole.push(lastWhole);
    sameName.push(lastName);
    byWhole.set(whole, id);
    if (costs > 0) byName.set(name, id);
    return id;
  }

  function isCovered(tuple: Int32Array, latest: number, earlier: readonly number[]): boolean {
    for (let id = latest, compared = 0; id >= 0 && compared < MAX_COMPARED; id = earlier[id] as number, compared++) {
      let i = 0;
      while (i < named && set.words[id * stride + i] === tuple[i]) i++;
      while (i >= named && i < stride && (set.words[id * stride + i] as number) <= (tuple[i] as number)) i++;
      if (i === stride) return true;
    }
    return false;
  }
}

/** Returns 23 bits, because a Map holds at most 2^24 keys. */
function hashOf(tuple: Int32Array, length: number): number {
  let hash = 0;
  for (let i = 0; i < length; i++) hash = Math.imul(hash ^ (hash >>> 15) ^ (tuple[i] as number), 0x9e3779b1);
  return hash >>> 9;
}
