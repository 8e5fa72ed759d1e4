// One partition's operations laid out in time, in typed arrays. Time is counted in *levels*: level i lasts until the i-th
// return. Calls do not matter by themselves. An operation has to take effect before its own return, so the
// search only ever acts at a return, and asks which of the operations under way there were first (Lowe 2017, "just in time").
import { grown, ints, setBit } from './ints.ts';
import { insertBy } from './lists.ts';
import { sortedIndices } from './sort.ts';
import type { Operation } from './types.ts';

/**
 * `levels` returns, each of a *due* operation (one that returned). Due operations have a *slot*, unique among those
 * under way at one time, so that a few bits say which of them took effect. Lost operations have none: they never leave.
 */
export interface Timeline {
  readonly levels: number;
  /** By level: the operation that returns. */
  readonly target: readonly number[];
  /** By operation: the first level at which it is under way; `levels` if it was called after the last return. */
  readonly callLevel: Int32Array;
  /** By operation: the level that its return ends, or -1 if it was lost. */
  readonly returnLevel: Int32Array;
  /** By operation: its slot, or -1 if it was lost. */
  readonly slot: Int32Array;
  /** How many 32-bit words hold all slots. */
  readonly words: number;
  /** The due operations under way at each level that may change the state, earliest return first. */
  readonly movers: Lists;
  /** The due operations under way at each level that are read-only. */
  readonly readers: Lists;
  /** By level, `words` each: the slots of the due operations under way that overwrite. `undefined` where none does. */
  readonly overwriters: Int32Array | undefined;
}

/** One list for each level, end to end: `items[from[level]]` up to `items[from[level + 1]]`. */
export interface Lists {
  readonly from: Int32Array;
  items: Int32Array<ArrayBuffer>;
}

/**
 * Lays out the operations. A call and a return at the same number are concurrent: calls are taken first.
 *
 * @param isReader operations that are read-only
 * @param isOverwriter operations that overwrite, if that matters
 */
export function layOut(
  operations: readonly Operation[],
  isReader: (op: number) => boolean,
  isOverwriter: ((op: number) => boolean) | undefined,
): Timeline {
  const count = operations.length;
  const times = operations.map(({ call }) => call);
  const calls = sortedIndices(times);
  const returns = byReturn(operations);
  const levels = returns.length;

  const callLevel = ints(count, levels);
  const returnLevel = ints(count, -1);
  const slot = ints(count, -1);
  for (let level = 0; level < levels; level++) returnLevel[returns[level] as number] = level;

  const movers = makeLists(levels);
  const readers = makeLists(levels);
  // Due operations under way, earliest return first.
  const moving: number[] = [];
  const reading: number[] = [];
  const dueAt = (op: number): number => returnLevel[op] as number;
  const freeSlots: number[] = [];
  let slots = 0;
  let called = 0;
  for (let level = 0; level < levels; level++) {
    const due = returns[level] as number;
    const returnTime = operations[due]?.return as number;
    for (; called < count; called++) {
      const op = calls[called] as number;
      if ((times[op] as number) > returnTime) break;
      callLevel[op] = level;
      if ((returnLevel[op] as number) < 0) continue;
      slot[op] = freeSlots.length > 0 ? (freeSlots.pop() as number) : slots++;
      insertBy(isReader(op) ? reading : moving, op, dueAt);
    }
    putList(movers, level, moving);
    putList(readers, level, reading);
    // The earliest return is this one.
    (moving[0] === due ? moving : reading).shift();
    freeSlots.push(slot[due] as number);
  }

  const words = Math.max(1, (slots + 31) >>> 5);
  let overwriters: Int32Array | undefined;
  for (const op of isOverwriter ? returns.filter((op) => isOverwriter(op) && !isReader(op)) : []) {
    overwriters ??= ints((levels + 1) * words);
    for (let level = callLevel[op] as number; level <= dueAt(op); level++) {
      setBit(overwriters, level * words, slot[op] as number);
    }
  }
  return { levels, target: returns, callLevel, returnLevel, slot, words, movers, readers, overwriters };
}

/** The operations that returned, in that order; of equal returns the first in the input is first. */
export function byReturn(operations: readonly Operation[]): number[] {
  const times = operations.map((operation) => operation.return ?? Number.POSITIVE_INFINITY);
  return sortedIndices(times).filter((op) => Number.isFinite(times[op]));
}

function makeLists(levels: number): Lists {
  return { from: ints(levels + 1), items: ints(2 * levels + 16) };
}

function putList(lists: Lists, level: number, ops: readonly number[]): void {
  const size = lists.from[level] as number;
  const end = size + ops.length;
  if (end > lists.items.length) lists.items = grown(lists.items, end);
  const { items } = lists;
  for (let i = 0; i < ops.length; i++) items[size + i] = ops[i] as number;
  lists.from[level + 1] = end;
}
