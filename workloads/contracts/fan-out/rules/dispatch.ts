/** Checks when the requests of a query start and end. A request need not have the key, so only queries that ran alone count. */

import { formatDuration } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import type { Interval } from '#harness/core/measure/phases';
import { type StubExchange, wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { assert } from '#harness/core/util/errors';
import { ascending, maxOf } from '#harness/core/util/sorted';
import { countBefore, requestsTo } from '../../parts/dependency/dependency.ts';
import { mostOpen, shownBy } from '../../parts/dependency/forwarding.ts';
import { keysOf } from '../../parts/dependency/keys.ts';
import { endOf } from '../../parts/history.ts';
import { faultSpanOf, never, overlapsAny, spanOf } from '../../parts/intervals.ts';
import { limit, type Measurement, transitMargin } from '../../parts/limits.ts';
import { heldUnderOverload } from '../../parts/overload.ts';
import { remembered } from '../../parts/remembered.ts';
import type { Promises } from '../options.ts';

/** After this time without a query or a request, no request of an earlier query is on its way. */
export const quietTime = milliseconds(100);

interface Dispatch {
  readonly query: Operation;
  /** In order of arrival, up to the next query. */
  readonly requests: readonly StubExchange[];
}

const limitsConcurrency = (promises: Promises): Checker =>
  limit({
    promise: 'maxConcurrency',
    atMost: promises.maxConcurrency,
    unit: 'requests',
    anomaly: 'too-many-requests',
    isReached: heldUnderOverload('maxConcurrency'),
    measure: (history) =>
      dispatchesOf(history, promises.workers).map(({ query, requests }) => {
        const { open, noise } = mostOpen(history, requests);
        return {
          ...shownBy([query]),
          value: open.length,
          noise,
          seen: `a query had ${open.length} requests open at once`,
        };
      }),
  });

/** The time from something that a query should react to, until it did. */
interface Delay extends Interval {
  describe(time: string): string;
}

/** A promise that something happens at once. */
interface Reaction {
  readonly promise: keyof Promises;
  readonly anomaly: string;
  delaysOf(dispatch: Dispatch, promises: Promises): Delay[];
}

const reactions: readonly Reaction[] = [
  { promise: 'minConcurrency', anomaly: 'late-request', delaysOf: waitsForTurn },
  { promise: 'failsFast', anomaly: 'late-answer', delaysOf: waitsAfterErrors },
  { promise: 'stopsDispatch', anomaly: 'leftover-request', delaysOf: lateStarts },
  { promise: 'cancels', anomaly: 'leftover-request', delaysOf: lateEnds },
];

export const dispatchRules = (promises: Promises): Checker[] => [
  limitsConcurrency(promises),
  ...reactions.map((reaction) => reactsAtOnce(reaction, promises)),
];

function reactsAtOnce({ promise, anomaly, delaysOf }: Reaction, promises: Promises): Checker {
  function measure(history: History): Measurement[] {
    if (!promises[promise]) return [];
    return dispatchesOf(history, promises.workers).flatMap((dispatch) =>
      delaysOf(dispatch, promises).map((delay) => measurementOf(delay, dispatch.query, history)),
    );
  }
  return limit({ promise, atMost: 0, margin: transitMargin, unit: 'time', anomaly, measure });
}

function measurementOf({ from, to: end, describe }: Delay, query: Operation, { endedAt }: History): Measurement {
  const to = Math.max(from, Math.min(end, endedAt));
  return { from, to, value: to - from, seen: describe(formatDuration(to - from)), operations: [query.index] };
}

function waitsForTurn({ requests }: Dispatch, { minConcurrency }: Promises): Delay[] {
  assert(minConcurrency !== undefined, 'only a promised reaction is measured');
  const [first] = requests;
  // A retry may back off.
  if (first === undefined || !requests.every(wasServed)) return [];
  const ends = ascending(requests.map(closedAt));
  return requests.map(({ host, startedAt }, position) => ({
    // The first few are due together, and each later one when another has ended.
    from: ends[position - minConcurrency] ?? first.startedAt,
    to: startedAt,
    describe: (time) => `the request to ${host} waited ${time} while fewer than ${minConcurrency} were open`,
  }));
}

function waitsAfterErrors({ query, requests }: Dispatch): Delay[] {
  // An HTTP client may repeat a request whose connection was closed, so only a status counts.
  const failed = requests.filter((request) => typeof request.outcome === 'number' && !wasServed(request));
  return failed.map((request) => ({
    from: closedAt(request),
    to: endOf(query),
    describe: (time) => `a query returned ${time} after the error of ${request.host}`,
  }));
}

function lateStarts(dispatch: Dispatch): Delay[] {
  return afterReturn(dispatch, 'started', ({ startedAt }) => startedAt);
}

function lateEnds(dispatch: Dispatch): Delay[] {
  return afterReturn(dispatch, 'ended', closedAt);
}

const closedAt = ({ endedAt = never }: StubExchange): Nanos => endedAt;

function afterReturn({ query, requests }: Dispatch, verb: string, timeOf: (request: StubExchange) => Nanos): Delay[] {
  const from = endOf(query);
  const hadFinished = requests.every((request) => wasServed(request) && closedAt(request) <= from);
  if (hadFinished || hasErrorKind(query.completion, 'timeout')) return [];
  return [
    {
      from,
      to: maxOf(requests.map(timeOf)),
      describe: (time) => `requests ${verb} up to ${time} after their query had returned`,
    },
  ];
}

const dispatchesOf = remembered(findDispatches);

function findDispatches(history: History, workers: Promises['workers']): readonly Dispatch[] {
  const { operations, faults } = history;
  const all = workers.flatMap((worker) => requestsTo(history, worker)).sort((a, b) => a.startedAt - b.startedAt);
  // If queries pass their key on, a worker's requests without one are health checks.
  const hasKey = (request: StubExchange): boolean => keysOf(request).length > 0;
  const keyedHosts = new Set(all.filter(hasKey).map(({ host }) => host));
  const requests = all.filter((request) => hasKey(request) || !keyedHosts.has(request.host));
  const wasBusy = overlapsAny([
    ...operations.map(spanOf),
    ...requests.map((request) => ({ from: request.startedAt, to: closedAt(request) })),
  ]);
  const metFault = overlapsAny(faults.map(faultSpanOf));
  return operations.flatMap((query, position) => {
    const nextAt = operations[position + 1]?.calledAt ?? history.endedAt;
    const isFirst = operations[position - 1]?.calledAt !== query.calledAt;
    const isAlone =
      isFirst && endOf(query) <= nextAt && !wasBusy({ from: query.calledAt - quietTime, to: query.calledAt - 1 });
    if (!isAlone || !metFault(spanOf(query))) return [];
    return { query, requests: requests.slice(countBefore(requests, query.calledAt), countBefore(requests, nextAt)) };
  });
}
