/** Checks when the requests of a query start and end. A request need not have the key, so only queries that ran alone count. */

import { formatDuration } from '../../../../harness/core/measure/format.ts';
import { hasErrorKind } from '../../../../harness/core/measure/outcomes.ts';
import type { Interval } from '../../../../harness/core/measure/phases.ts';
import { type StubExchange, wasServed } from '../../../../harness/core/measure/stub-traffic.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History, Nanos, Operation } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { countBefore, requestsTo } from '../../parts/dependency.ts';
import { mostOpen, shownBy } from '../../parts/forwarding.ts';
import { endOf } from '../../parts/history.ts';
import { faultSpanOf, never, overlapsAny, spanOf } from '../../parts/intervals.ts';
import { keysOf } from '../../parts/keys.ts';
import { limit, transitMargin } from '../../parts/limits.ts';
import { heldUnderOverload } from '../../parts/overload.ts';
import { remembered } from '../../parts/remembered.ts';
import { ascending, maxOf } from '../../parts/sorted.ts';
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
const promptly =
  (promise: keyof Promises, anomaly: string, delaysOf: (dispatch: Dispatch, promises: Promises) => Delay[]) =>
  (promises: Promises): Checker =>
    limit({
      promise,
      atMost: 0,
      margin: transitMargin,
      unit: 'time',
      anomaly,
      measure: (history) =>
        (promises[promise] ? dispatchesOf(history, promises.workers) : []).flatMap((dispatch) =>
          delaysOf(dispatch, promises).map(({ from, to: end, describe }) => {
            const to = Math.max(from, Math.min(end, history.endedAt));
            return {
              from,
              to,
              value: to - from,
              seen: describe(formatDuration(to - from)),
              operations: [dispatch.query.index],
            };
          }),
        ),
    });

const usesConcurrency = promptly('minConcurrency', 'late-request', ({ query, requests }, { minConcurrency = 1 }) => {
  // A retry may back off.
  if (!requests.every(wasServed)) return [];
  const ends = ascending(requests.map(closedAt));
  return requests.map(({ host, startedAt }, position) => ({
    from: ends[position - minConcurrency] ?? requests[0]?.startedAt ?? query.calledAt,
    to: startedAt,
    describe: (time) => `the request to ${host} waited ${time} while fewer than ${minConcurrency} were open`,
  }));
});

const failsFast = promptly('failsFast', 'late-answer', ({ query, requests }) =>
  requests
    // An HTTP client may repeat a request whose connection was closed, so only a status counts.
    .filter((request) => typeof request.outcome === 'number' && !wasServed(request))
    .map((request) => ({
      from: closedAt(request),
      to: endOf(query),
      describe: (time) => `a query returned ${time} after the error of ${request.host}`,
    })),
);

const stopsDispatch = promptly('stopsDispatch', 'leftover-request', (dispatch) =>
  afterReturn(dispatch, 'started', ({ startedAt }) => startedAt),
);

const cancels = promptly('cancels', 'leftover-request', (dispatch) => afterReturn(dispatch, 'ended', closedAt));

export const dispatchRules = [limitsConcurrency, usesConcurrency, failsFast, stopsDispatch, cancels];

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
