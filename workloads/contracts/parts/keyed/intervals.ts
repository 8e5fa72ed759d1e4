/** Look-ups that keep the rules of a hot key linear. */
import type { Interval } from '../../../../harness/core/measure/phases.ts';
import type { Nanos, Operation } from '../../../../harness/core/model/types.ts';
import { endOf } from '../history.ts';
import { countWhile, runningMax } from '../sorted.ts';

export const never = Number.POSITIVE_INFINITY;

export const spanOf = (operation: Operation): Interval => ({ from: operation.calledAt, to: endOf(operation) });

export const timeOf = (operation: Operation): Nanos => endOf(operation) - operation.calledAt;

/** For each position, the item with the largest measure up to there. Of equal ones, that is the later. */
export function largestSoFar<Item>(items: readonly Item[], measure: (item: Item) => number): Item[] {
  const largest: Item[] = [];
  for (const item of items) {
    const last = largest.at(-1);
    largest.push(last !== undefined && measure(last) > measure(item) ? last : item);
  }
  return largest;
}

/** The last item that passes a test, as for `countWhile`. */
export const lastWhile = <Item>(sorted: readonly Item[], test: (item: Item) => boolean): Item | undefined =>
  sorted[countWhile(sorted, test) - 1];

/** The first item that fails a test, as for `countWhile`. */
export const firstAfter = <Item>(sorted: readonly Item[], test: (item: Item) => boolean): Item | undefined =>
  sorted[countWhile(sorted, test)];

/** Returns a function that gives the latest end of the intervals that have begun by a time. */
export function latestEnd(intervals: readonly Interval[]): (time: Nanos) => Nanos {
  const byStart = intervals.toSorted((a, b) => a.from - b.from);
  const endAmong = runningMax(byStart, ({ to }) => to);
  return (time) => endAmong(({ from }) => from <= time);
}

/** Returns a function that counts the intervals that overlap another by more than a shared end. */
export function overlapCounter(intervals: readonly Interval[]): (other: Interval) => number {
  const starts = intervals.map(({ from }) => from).sort((a, b) => a - b);
  const ends = intervals.map(({ to }) => to).sort((a, b) => a - b);
  return ({ from, to }) => countWhile(starts, (start) => start < to) - countWhile(ends, (end) => end <= from);
}
