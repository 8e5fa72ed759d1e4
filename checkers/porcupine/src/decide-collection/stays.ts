// Each value has a *stay*, from its insertion to its removal. Its times are *positions*: all calls and returns in one order, a
// call before a return at the same number. So no two events are equal, and still exactly those operations are ordered that were.
import { NEVER } from '../decide/span.ts';
import { sortedIndices } from '../sort.ts';
import type { Operation } from '../types.ts';
import { type Item, NONE } from './value-index.ts';

/**
 * Already made tight: an insertion takes effect no later than the removal returns, a removal no earlier than the insertion is
 * called. So a value is certainly inside between `insertTo` and `removeFrom`, if that is later.
 */
export interface Stay extends Item {
  readonly insertFrom: number;
  readonly insertTo: number;
  readonly removeFrom: number;
  readonly removeTo: number;
  /** `removeFrom`, or later where others are in its way; see `removeEarly`. */
  leaves: number;
  isPlaced: boolean;
}

export type Positions = ReturnType<typeof positionsOf>;

/** `end` is after all events: there lost operations return, and there leaves what was never removed. */
export function positionsOf(operations: readonly Operation[]) {
  const times = operations.map(({ call }) => call).concat(operations.map((one) => one.return ?? NEVER));
  const events = sortedIndices(times);
  const end = events.findLastIndex((event) => times[event] !== NEVER) + 1;
  const position = new Int32Array(times.length).fill(end);
  for (let at = 0; at < end; at++) position[events[at] as number] = at;
  const from = (op: number): number => (op === NONE ? end : (position[op] as number));
  const to = (op: number): number => (op === NONE ? end : (position[operations.length + op] as number));
  return { from, to, end };
}

/** @param free the first of the removals that may have removed any value that nobody was seen to remove */
export function stayOf({ from, to }: Positions, { insertion, removal }: Item, free = NONE): Stay {
  const insertFrom = from(insertion === NONE ? removal : insertion);
  const removeFrom = Math.max(insertFrom, from(removal === NONE ? free : removal));
  const removeTo = to(removal);
  const insertTo = Math.min(to(insertion), removeTo);
  return { insertion, removal, insertFrom, insertTo, removeFrom, removeTo, leaves: removeFrom, isPlaced: false };
}
