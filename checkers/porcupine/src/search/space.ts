// The memoization cache: all visited configurations in one growing Int32Array, indexed by a hash table. A configuration
// consists of a level, a state, a bit set of the linearized in-flight operations, and a counter for each class of lost
// operations.
//
// The table detects subsumption as well as equality. Lost operations are optional, so a configuration subsumes an
// otherwise equal one that has used more of them.
import { grown, ints } from '../util/ints.ts';

export interface Space {
  words: Int32Array<ArrayBuffer>;
  /** The number of configurations. Each occupies `stride` words. */
  size: number;
  readonly stride: number;
  readonly dueWords: number;
  /** The offsets of the free words (`dueWords` of them, or none) and of the counters of lost operations. */
  readonly freeAt: number;
  readonly lostAt: number;
  readonly lostWords: number;
  /** By counter word: the guard bit above each counter. It is never set in a configuration. */
  readonly guards: Int32Array;
  /** See `Timeline.overwriters`. */
  readonly overwriters: Int32Array | undefined;
  heads: Int32Array<ArrayBuffer>;
}

// Offsets within a configuration.
export const PARENT = 0;
/** The move from the parent. Read-only operations are not stored, because they can be reconstructed. */
export const BY = 1;
export const LEVEL = 2;
export const STATE = 3;
/** How many lost operations took effect. */
export const LOST = 4;
/** Reserved for the queue of the breadth-first search. */
export const LINK = 5;
const CHAIN = 6;
/**
 * The start of the due words, a bit set of the linearized in-flight operations. The free words follow: they mark writes
 * that may have been hidden by an overwrite, and are therefore optional. The counters come last.
 */
export const DUE = 7;

export function makeSpace(dueWords: number, guards: Int32Array, overwriters: Int32Array | undefined): Space {
  const freeAt = DUE + dueWords;
  const lostAt = freeAt + (overwriters === undefined ? 0 : dueWords);
  const stride = lostAt + guards.length;
  return {
    words: ints(64 * stride),
    size: 0,
    stride,
    dueWords,
    freeAt,
    lostAt,
    lostWords: guards.length,
    guards,
    overwriters,
    heads: ints(64, -1),
  };
}

/** Returns the offset of a scratch configuration after the last one. It is stored only if `admit` accepts it. */
export function draft(space: Space): number {
  const at = space.size * space.stride;
  if (at + space.stride > space.words.length) space.words = grown(space.words, at + space.stride);
  return at;
}

/** The highest level among the configurations from id `from` on, or 0. */
export function furthest({ words, stride, size }: Space, from = 0): number {
  let level = 0;
  for (let id = from; id < size; id++) level = Math.max(level, words[id * stride + LEVEL] as number);
  return level;
}

export function spaceBytes({ words, heads }: Space): number {
  return words.byteLength + heads.byteLength;
}

/**
 * Configurations that differ only in their counters share a bucket, which can get long. Missing a subsumption is
 * harmless.
 */
const MAX_COMPARED = 100;

/** Stores the draft, unless a known configuration subsumes it. */
export function admit(space: Space): boolean {
  if (space.size >= space.heads.length) resize(space);
  const { words, heads, stride } = space;
  const at = space.size * stride;
  const bucket = hash(space, at) & (heads.length - 1);
  if (isCoveredFrom(space, at, bucket, 0)) return false;
  words[at + CHAIN] = heads[bucket] as number;
  heads[bucket] = space.size++;
  return true;
}

/** Whether a newer configuration subsumes this one. */
export function isCovered(space: Space, id: number): boolean {
  const at = id * space.stride;
  // Older configurations were already compared by `admit`.
  return isCoveredFrom(space, at, hash(space, at) & (space.heads.length - 1), id + 1);
}

/** Chains run from new to old. */
function isCoveredFrom(space: Space, at: number, bucket: number, oldest: number): boolean {
  const { words, heads, stride } = space;
  let compared = 0;
  for (let other = heads[bucket] as number; other >= oldest; other = words[other * stride + CHAIN] as number) {
    if (covers(space, other * stride, at)) return true;
    if (++compared === MAX_COMPARED) break;
  }
  return false;
}

/** Whether `a` subsumes `b`: every continuation of `b` is also possible from `a`. */
function covers(space: Space, a: number, b: number): boolean {
  const { words, dueWords, freeAt, lostAt, lostWords, guards } = space;
  if (words[a + STATE] !== words[b + STATE] || words[a + LEVEL] !== words[b + LEVEL]) return false;
  if (lostAt === freeAt) {
    for (let i = DUE; i < freeAt; i++) if (words[a + i] !== words[b + i]) return false;
  } else {
    // An operation that is free in `a` matches either way. All other bits must be equal.
    for (let i = DUE; i < freeAt; i++) {
      const bound = ~(words[a + i + dueWords] as number);
      const difference = ((words[a + i] as number) ^ (words[b + i] as number)) | (words[b + i + dueWords] as number);
      if ((difference & bound) !== 0) return false;
    }
  }
  for (let i = 0; i < lostWords; i++) {
    const guard = guards[i] as number;
    // Compares all counters in the word at once: a borrow from a guard bit means that the counter in `a` is larger.
    const difference = ((words[b + lostAt + i] as number) | guard) - (words[a + lostAt + i] as number);
    if ((difference & guard) !== guard) return false;
  }
  return true;
}

/** Equal for all configurations that may subsume each other. */
function hash({ words, dueWords, overwriters }: Space, at: number): number {
  const level = words[at + LEVEL] as number;
  let h = Math.imul(words[at + STATE] as number, 0x9e3779b1) ^ Math.imul(level, 0x85ebca6b);
  for (let i = 0; i < dueWords; i++) {
    let due = words[at + DUE + i] as number;
    if (overwriters !== undefined) due &= ~(overwriters[level * dueWords + i] as number);
    h = Math.imul(h ^ (h >>> 15) ^ due, 0x2c1b3c6d);
  }
  h ^= h >>> 16;
  h = Math.imul(h, 0x297a2d39);
  return h ^ (h >>> 15);
}

function resize(space: Space): void {
  space.heads = ints(4 * space.heads.length, -1);
  const { words, heads, stride, size } = space;
  for (let id = 0; id < size; id++) {
    const bucket = hash(space, id * stride) & (heads.length - 1);
    words[id * stride + CHAIN] = heads[bucket] as number;
    heads[bucket] = id;
  }
}
