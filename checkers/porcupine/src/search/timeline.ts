// Lays out one partition in time, in typed arrays. Time is counted in *levels*: level i ends with the i-th return. An
// operation only has to take effect before it returns, so the search acts only at returns, where it chooses which
// in-flight operations came first (just-in-time linearization, Lowe 2017).

import type { Operation } from '../types.ts';
import { grown, ints, setBit } from '../util/ints.ts';
import { insertBy } from '../util/lists.ts';
import { sortedIndices } from '../util/sort.ts';

/**
 * There is one level per completed operation. Each completed operation has a *slot* that is unique among the operations
 * in flight with it, so a few bits record which are linearized. Lost operations never return and have no slot.
 */
export interface Timeline {
  readonly levels: number;
  /** By level: the operation that returns. */
  readonly target: readonly number[];
  /** By operation: the first level at which it is in flight, or `levels` if it was called after the last return. */
  readonly callLevel: Int32Array;
  /** By operation: the level that its return ends, or -1 if it was lost. */
  readonly returnLevel: Int32Array;
  /** By operation: its slot, or -1 if it was lost. */
  readonly slot: Int32Array;
  /** The number of 32-bit words needed for all slots. */
  readonly words: number;
  /** By level: the completed in-flight operations that may change the state, sorted by return. */
  readonly mutators: Lists;
  /** By level: the completed in-flight operations that are read-only. */
  readonly readers: Lists;
  /** By level, `words` words each: the slots of the completed in-flight overwrites. `undefined` if there are none. */
  readonly overwriters: Int32Array | undefined;
}

/** One list per level, concatenated: from `items[from[level]]` up to `items[from[level + 1]]`. */
export interface Lists {
  readonly from: Int32Array;
  items: Int32Array<ArrayBuffer>;
}

/**
 * Builds the timeline. A call and a return at the same time are concurrent, so calls are processed first.
 *
 * @param isOverwriter Selects the overwrites. Pass it only to track hidden writes.
 */
export function buildTimeline(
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

  const mutators = makeLists(levels);
  const readers = makeLists(levels);
  // Completed operations that are in flight, sorted by return.
  const activeMutators: number[] = [];
  const activeReaders: number[] = [];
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
      insertBy(isReader(op) ? activeReaders : activeMutators, op, dueAt);
    }
    putList(mutators, level, activeMutators);
    putList(readers, level, activeReaders);
    // The returning operation is at the head of its list.
    (activeMutators[0] === due ? activeMutators : activeReaders).shift();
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
  return { levels, target: returns, callLevel, returnLevel, slot, words, mutators, readers, overwriters };
}

/** The completed operations, sorted by return and then by index. */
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
