// A set of small integer tuples, all of one length, each with a number in the order in which it came, side by side in one typed
// array. The last words of a tuple are costs. One that equals another in all but these, and costs no less in any,
// can do nothing that the other cannot, and is not kept. (What is compared is the tuple, never only its hash.)
import { grown } from '../ints.ts';

export interface Configurations {
  /** `words[id * stride]` and the following are the tuple of `id`. The array is another one after it has grown. */
  words: Int32Array<ArrayBuffer>;
  readonly stride: number;
  size: number;
  /** The number of the tuple in the set; -1 if it is not better than one that was there. */
  add(tuple: Int32Array): number;
}

/** So many tuples of one name are compared by their costs. Beyond, only equal ones are recognized. */
const MOST_COMPARED = 32;

/** @param costs how many of the `stride` words of a tuple, at its end, are costs. */
export function makeConfigurations(stride: number, costs: number): Configurations {
  const named = stride - costs;
  const set: Configurations = { words: new Int32Array(32 * stride), stride, size: 0, add };
  // By the hash of a whole tuple and of its name, the latest that has it; by tuple, the one before it that had.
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
    for (let id = latest, compared = 0; id >= 0 && compared < MOST_COMPARED; id = earlier[id] as number, compared++) {
      let i = 0;
      while (i < named && set.words[id * stride + i] === tuple[i]) i++;
      while (i >= named && i < stride && (set.words[id * stride + i] as number) <= (tuple[i] as number)) i++;
      if (i === stride) return true;
    }
    return false;
  }
}

/** Of 23 bits, since a Map holds no more than 2^24 keys. */
function hashOf(tuple: Int32Array, length: number): number {
  let hash = 0;
  for (let i = 0; i < length; i++) hash = Math.imul(hash ^ (hash >>> 15) ^ (tuple[i] as number), 0x9e3779b1);
  return hash >>> 9;
}
