/** Finds what happened at the same time, without comparing each pair. */

import type { Interval } from '../../../../harness/core/measure/phases.ts';
import type { StubExchange } from '../../../../harness/core/measure/stub-traffic.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { Fault, History, Nanos, Operation } from '../../../../harness/core/model/types.ts';
import { endOf } from '../history.ts';
import { noiseOf } from '../limits.ts';
import { countWhile, maxOf, runningMax } from '../sorted.ts';

export const never = Number.POSITIVE_INFINITY;

export const spanOf = (call: Operation): Interval => ({ from: call.calledAt, to: endOf(call) });

export const faultSpanOf = ({ from, until = never }: Fault): Interval => ({ from, to: until });

export const ascending = (times: readonly Nanos[]): Nanos[] => times.toSorted((a, b) => a - b);

/** Returns a function that counts the intervals that overlap or touch another. */
export function overlapCounter(intervals: readonly Interval[]): (other: Interval) => number {
  const starts = ascending(intervals.map(({ from }) => from));
  const ends = ascending(intervals.map(({ to }) => to));
  return ({ from, to }) => countWhile(starts, (start) => start <= to) - countWhile(ends, (end) => end < from);
}

export function overlapsAny(intervals: readonly Interval[]): (other: Interval) => boolean {
  const count = overlapCounter(intervals);
  return (other) => count(other) > 0;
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

/** A stub may see a new connection before it sees that the previous one was closed. */
export const closingTime = milliseconds(50);

/** The most requests that were open at once, and how many of them a busy host could explain. They must be in order of arrival. */
export function mostOpen<Request extends StubExchange>(
  history: History,
  requests: readonly Request[],
): { readonly open: readonly Request[]; readonly noise: number } {
  function openFor(least: Nanos): Request[] {
    const closedAt = ({ endedAt = history.endedAt }: Request): Nanos => endedAt - least;
    const lasting = requests.filter((request) => closedAt(request) > request.startedAt);
    const ends = ascending(lasting.map(closedAt));
    const counts = lasting.map(({ startedAt }, position) => position + 1 - countWhile(ends, (end) => end <= startedAt));
    const peak = lasting[counts.indexOf(maxOf(counts))]?.startedAt ?? 0;
    return lasting.filter((request) => request.startedAt <= peak && peak < closedAt(request));
  }
  const open = openFor(closingTime);
  const span = { from: open[0]?.startedAt ?? 0, to: maxOf(open.map(({ endedAt = history.endedAt }) => endedAt)) };
  return { open, noise: open.length - openFor(closingTime + noiseOf(history, span)).length };
}
