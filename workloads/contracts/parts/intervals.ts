/** Finds what happened at the same time, without comparing each pair. */

import type { Interval } from '#harness/core/measure/phases';
import type { Fault, Nanos, Operation } from '#harness/core/model/types';
import { countWhile, runningMax } from '#harness/core/util/sorted';
import { endOf } from './history.ts';

export const never = Number.POSITIVE_INFINITY;

export const spanOf = (operation: Operation): Interval => ({ from: operation.calledAt, to: endOf(operation) });

export const timeOf = (operation: Operation): Nanos => endOf(operation) - operation.calledAt;

export const faultSpanOf = ({ from, until = never }: Fault): Interval => ({ from, to: until });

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

/** Returns a function that tells whether any of the intervals overlaps or touches another. */
export function overlapsAny(intervals: readonly Interval[]): (other: Interval) => boolean {
  const endBy = latestEnd(intervals);
  return ({ from, to }) => endBy(to) >= from;
}

/** The calls during which no other was open, in order. */
export function loneCalls(calls: readonly Operation[]): Operation[] {
  const lastEnd = runningMax(calls, endOf);
  return calls.filter(
    (call, position) =>
      lastEnd(({ index }) => index < call.index) <= call.calledAt &&
      endOf(call) <= (calls[position + 1]?.calledAt ?? never),
  );
}

/** The calls that began at `from` or later, and before `to`. */
export const calledIn = (calls: readonly Operation[], { from, to }: Interval): Operation[] =>
  calls.slice(
    countWhile(calls, ({ calledAt }) => calledAt < from),
    countWhile(calls, ({ calledAt }) => calledAt < to),
  );
