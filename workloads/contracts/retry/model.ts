/**
 * A retry repeats a failed request a limited number of times. The promises say which failures it repeats, how soon, for how long and
 * with which idempotency key.
 *
 * With `attempts: 2`, this history of one call is a `retry-storm`:
 *
 *     request  → HTTP 503
 *     request  → HTTP 503
 *     request  → HTTP 503
 */
import { breaches, type Case } from '../../../checkers/lib/breaches.ts';
import { stalledDuring } from '../../../checkers/lib/stalls.ts';
import { formatCount, formatDuration } from '../../../harness/core/measure/format.ts';
import type { StubExchange } from '../../../harness/core/measure/stub-traffic.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { Nanos } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { groupsOf } from '../../../harness/core/util/groups.ts';
import type { Given } from '../parts/definition.ts';
import { countBefore, nameOf, requestsTo } from '../parts/dependency.ts';
import {
  callsOf,
  followsSuccesses,
  slackOf,
  usualTime,
  wasAnswered,
  wasRejected,
  wentThrough,
} from '../parts/guarded/calls.ts';
import { breakerOf } from '../parts/guarded/scenario.ts';
import { limit } from '../parts/limits.ts';
import type { Promises } from './options.ts';

export const model = ({ promises, service }: Given<Promises>): readonly Checker[] => [
  keepsAttempts(promises),
  keepsBudget(promises),
  keepsDeadline(promises),
  retriesFailures(promises, breakerOf(service)?.resetTimeout),
  ...retryRules(promises),
  usesNewKeys(promises),
];

/** An inner layer may go on after its call has ended, so requests are divided among all calls since the last plain success. */
const keepsAttempts = ({ dependency, attempts }: Promises): Checker =>
  limit({
    promise: 'attempts',
    atMost: attempts,
    unit: 'attempts',
    anomaly: 'retry-storm',
    measure(history) {
      const requests = requestsTo(history, dependency);
      const calls = callsOf(history, dependency).filter(({ calledAt }) =>
        history.faults.some(({ from }) => from <= calledAt),
      );
      let start = 0;
      return calls.map((call, position) => {
        const group = calls.slice(start, position + 1);
        if (wentThrough(call)) start = position + 1;
        const [from, to] = [(group[0] ?? call).calledAt, calls[position + 1]?.calledAt ?? history.endedAt];
        const count = countBefore(requests, to) - countBefore(requests, from);
        const value = Math.ceil(count / group.length);
        const seen = `one call caused ${group.length > 1 ? 'at least ' : ''}${formatCount(value)} ${value === 1 ? 'request' : 'requests'} to ${nameOf(dependency)}`;
        return { from, to, value, seen, operations: group.map(({ index }) => index) };
      });
    },
  });

const keepsBudget = ({ dependency, budget }: Promises): Checker => ({
  name: 'budget',
  check(history) {
    const calls = callsOf(history, dependency);
    const from = history.faults[0]?.from ?? history.endedAt;
    // A call that was rejected without a request must not make up for the retry of another.
    const failing = calls.filter((call) => call.calledAt >= from && !wasRejected(call)).length;
    const value = Math.max(0, requestsTo(history, dependency, from).length - failing);
    const seen = `${failing} calls caused at least ${formatCount(value)} retries`;
    return limit({
      promise: 'budget',
      atMost: budget && Math.ceil(budget.burst + budget.share * calls.length),
      unit: 'retries',
      anomaly: 'retry-storm',
      measure: () => (failing === 0 ? [] : [{ from, to: history.endedAt, value, seen }]),
    }).check(history);
  },
});

const keepsDeadline = ({ dependency, deadline }: Promises): Checker =>
  limit({
    promise: 'deadline',
    atMost: deadline,
    unit: 'time',
    anomaly: 'late-answer',
    measure(history) {
      const calls = callsOf(history, dependency);
      const usual = usualTime(calls);
      return calls.flatMap(({ index, isAlone, requests, returnedAt: to }) => {
        const from = requests[0]?.startedAt ?? to;
        // Each attempt may meet a stall of its own, and they add up.
        const stalled = history.header.world === 'sim' ? stalledDuring(history, { from, to }) : 0;
        const value = to - from - usual - Math.max(stalled, slackOf(history, from, to));
        const seen = `a call took at least ${formatDuration(value)}`;
        return isAlone && value > 0 ? { from, to, value, seen, operations: [index] } : [];
      });
    },
  });

/** The successes that earn the budget for all retries of one call. */
export const successesToEarn = ({ budget, attempts }: Promises): number =>
  budget === undefined ? 1 : Math.ceil(attempts / budget.share);

const kinds = { 503: '5xx', closed: 'disconnect', abandoned: 'timeout' } as Readonly<Record<string, string>>;

/** @param resetTimeout that of a breaker, which may have stopped the retry */
const retriesFailures = (promises: Promises, resetTimeout: Nanos | undefined): Checker =>
  breaches({
    name: 'retriesOn',
    anomaly: 'missing-retry',
    what: 'failures that must be retried',
    cases: (history) =>
      callsOf(history, promises.dependency).flatMap((call, position, calls): Case[] => {
        const {
          index,
          calledAt,
          returnedAt: at,
          requests: [first, second],
        } = call;
        const kind = promises.retriesOn?.find((one) => one === kinds[String(first?.outcome)]);
        if (kind === undefined || !call.isAlone || !wasAnswered(call)) return [];
        if (second !== undefined) return [{ at, breach: undefined }];
        const slack = slackOf(history, calledAt, at);
        const untilNext =
          (calls[position + 1]?.requests[0]?.startedAt ?? Number.POSITIVE_INFINITY) - (first?.endedAt ?? at);
        const mayBeOpen = resetTimeout !== undefined && untilNext + slack >= resetTimeout;
        const mayBeLate = promises.deadline !== undefined && 2 * slack > promises.deadline;
        if (mayBeOpen || mayBeLate || !followsSuccesses(calls, position, successesToEarn(promises))) return [];
        const breach = `Missing retry: a call gave up after its first request failed (\`retriesOn\`: promised for '${kind}').`;
        return [{ at, operations: [index], breach }];
      }),
  });

/** A timer may start from a clock that was read a little earlier. */
const timerError = milliseconds(5);

/** One checker for each promise about a request and its retry. */
function retryRules(promises: Promises): readonly Checker[] {
  const { dependency, backoff = 0 } = promises;
  const rule = (
    name: keyof Promises,
    anomaly: string,
    breachOf: (failed: StubExchange, retried: StubExchange, slack: Nanos) => string | false,
  ): Checker =>
    breaches({
      name,
      anomaly,
      what: `retries with \`${name}\` promised`,
      cases: (history) =>
        callsOf(history, dependency)
          .filter(({ isAlone }, position, calls) => promises[name] && isAlone && followsSuccesses(calls, position, 1))
          .flatMap(({ index, requests, calledAt, returnedAt }) => {
            const slack = slackOf(history, calledAt, returnedAt);
            return requests.slice(1).map((retried, position) => ({
              at: retried.startedAt,
              operations: [index],
              breach: breachOf(requests[position] as StubExchange, retried, slack) || undefined,
            }));
          }),
    });
  // During a longer stall, the service may have timed out without seeing the response.
  const wasSeen = (slack: Nanos): boolean => slack < milliseconds(400);
  return [
    rule('backoff', 'early-retry', ({ outcome, startedAt }, retried, slack) => {
      const pause = retried.startedAt - startedAt;
      return (
        typeof outcome === 'number' &&
        wasSeen(slack) &&
        pause + timerError < backoff &&
        `Early retry: HTTP ${outcome} was retried after ${formatDuration(pause)} (\`backoff\`: promised at least ${formatDuration(backoff)}).`
      );
    }),
    rule(
      'skipsClientErrors',
      'needless-retry',
      ({ outcome }, _, slack) =>
        outcome === 400 && wasSeen(slack) && 'Needless retry: HTTP 400 was retried (`skipsClientErrors`: promised).',
    ),
    rule(
      'idempotent',
      'double-effect',
      ({ outcome, key }, retried) =>
        typeof outcome !== 'number' &&
        key !== retried.key &&
        'Double effect: a request whose answer was lost was retried with another idempotency key (`idempotent`: promised).',
    ),
  ];
}

const usesNewKeys = ({ dependency, idempotent }: Promises): Checker =>
  breaches({
    name: 'new-keys',
    anomaly: 'reused-key',
    what: 'calls with a promised idempotency key',
    cases(history) {
      const calls = callsOf(history, dependency).filter(
        (call) => idempotent && wentThrough(call) && call.requests[0]?.key !== undefined,
      );
      const breach =
        'Reused key: two calls had the same idempotency key, so the second had no effect (`idempotent`: promised).';
      return groupsOf(calls, ({ requests }) => String(requests[0]?.key)).flatMap(([first, ...others]): Case[] => [
        { at: first.calledAt, breach: undefined },
        ...others.map(({ index, calledAt: at }) => ({ at, operations: [first.index, index], breach })),
      ]);
    },
  });
