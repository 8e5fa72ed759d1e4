// The *lifetime* of a value runs from its insertion to its removal. Times are replaced by *positions* in the sequence
// of all calls and returns, with calls first on a tie. Positions are unique and preserve the real-time order exactly.
import { NEVER } from '../decide/span.ts';
import type { Operation } from '../types.ts';
import { sortedIndices } from '../util/sort.ts';
import { type Item, NONE } from './value-index.ts';

/**
 * The bounds are tightened: the insertion takes effect before the removal returns, and the removal after the insertion
 * is called. If `insertTo < removeFrom`, the value is certainly in the collection between the two.
 */
export interface Lifetime extends Item {
  readonly insertFrom: number;
  readonly insertTo: number;
  readonly removeFrom: number;
  readonly removeTo: number;
  /** `removeFrom`, or later if other values block the removal. See `removeEarly`. */
  leaves: number;
  isPlaced: boolean;
}

export type Positions = ReturnType<typeof positionsOf>;

/** `end` follows all events. Lost operations return there, and values that were never removed leave there. */
export function positionsOf(operations: readonly Operation[]) {
  const times = operations.map(({ call }) => call).concat(operations.map((operation) => operation.return ?? NEVER));
  const events = sortedIndices(times);
  const end = events.findLastIndex((event) => times[event] !== NEVER) + 1;
  const position = new Int32Array(times.length).fill(end);
  for (let at = 0; at < end; at++) position[events[at] as number] = at;
  const from = (op: number): number => (op === NONE ? end : (position[op] as number));
  const to = (op: number): number => (op === NONE ? end : (position[operations.length + op] as number));
  return { from, to, end };
}

/** @param free The first unobserved removal, which may have taken any value that has no observed removal. */
export function lifetimeOf({ from, to }: Positions, { insertion, removal }: Item, free = NONE): Lifetime {
  const insertFrom = from(insertion === NONE ? removal : insertion);
  const removeFrom = Math.max(insertFrom, from(removal === NONE ? free : removal));
  const removeTo = to(removal);
  const insertTo = Math.min(to(insertion), removeTo);
  return { insertion, removal, insertFrom, insertTo, removeFrom, removeTo, leaves: removeFrom, isPlaced: false };
}
