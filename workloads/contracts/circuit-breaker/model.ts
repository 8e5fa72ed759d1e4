/**
 * A circuit stays closed below its threshold and opens at it. It then rejects calls for `resetTimeout`, and after that admits a few
 * trials. Its state is inferred from the calls that reach the dependency.
 *
 * With `failures: 3`, this history is a `false-positive`:
 *
 *     call  → its request gets HTTP 503
 *     call  → rejected without a request
 */
import { breaches, type Case } from '../../../checkers/lib/breaches.ts';
import { precedes } from '../../../harness/core/history/precedes.ts';
import { formatDuration } from '../../../harness/core/measure/format.ts';
import { succeeded } from '../../../harness/core/measure/outcomes.ts';
import { wasServed } from '../../../harness/core/measure/stub-traffic.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { History, Nanos } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import type { Given } from '../parts/definition.ts';
import { nameOf } from '../parts/dependency.ts';
import {
  burstsOf,
  callsOf,
  followsSuccesses,
  type GuardedCall,
  slackOf,
  usualTime,
  wasAnswered,
  wasRejected,
} from '../parts/guarded/calls.ts';
import { sparesOthers } from '../parts/guarded/isolation.ts';
import { successesToClose } from '../parts/guarded/scenario.ts';
import { limit, type Measurement } from '../parts/limits.ts';
import type { Promises } from './options.ts';
import { describeThreshold, mayOpen, mostFailures, type Result } from './threshold.ts';

export const model = ({ promises }: Given<Promises>): readonly Checker[] => [
  ...[staysClosed, opens, staysOpen, halfOpens, limitsTrials].map((rule) => rule(promises)),
  sparesOthers(promises.dependency),
];

/** A call that took this much longer than usual may have timed out behind a fallback, or counted as slow. */
const slowness = milliseconds(100);

function resultsOf(call: GuardedCall, usual: Nanos, { ignoresClientErrors }: Promises): readonly Result[] {
  const { calledAt: from, returnedAt: to, requests, isAlone } = call;
  if (requests.length === 0) return wasRejected(call) ? [] : [{ from, to, mayHaveFailed: true }];
  return requests.map((request, position) => {
    const isSlow = to - (position === 0 ? from : request.startedAt) > usual + slowness;
    const isSuccess = request.outcome === 400 ? ignoresClientErrors : wasServed(request) && succeeded(call);
    return { from, to, mayHaveFailed: !isAlone || isSlow || !isSuccess };
  });
}

const hasFailed = (call: GuardedCall): boolean =>
  call.isAlone &&
  wasAnswered(call) &&
  call.requests.length > 0 &&
  call.requests.every(
    ({ outcome, endedAt = Number.POSITIVE_INFINITY }) =>
      typeof outcome !== 'number' || outcome >= 500 || endedAt > call.returnedAt,
  );

/** A service that is still starting may answer without its dependency. */
function callsSinceReady(history: History, { dependency }: Promises): readonly GuardedCall[] {
  const calls = callsOf(history, dependency);
  const first = calls.findIndex(({ requests }) => requests.length > 0);
  return first < 0 || history.faults.length === 0 ? [] : calls.slice(first);
}

const staysClosed = (promises: Promises): Checker =>
  breaches({
    name: 'stays-closed',
    anomaly: 'false-positive',
    what: 'rejected calls',
    cases(history) {
      const calls = callsSinceReady(history, promises);
      const usual = usualTime(calls);
      const forgets = promises.window === undefined && !promises.rampsUp;
      const { closesAfter = successesToClose(promises) } = promises;
      let results: Result[] = [];
      return calls.flatMap((call, position): Case[] => {
        if (forgets && followsSuccesses(calls, position, closesAfter)) results = results.slice(-closesAfter);
        results.push(...resultsOf(call, usual, promises));
        if (!wasRejected(call)) return [];
        const failed = results.filter(({ mayHaveFailed }) => mayHaveFailed).length;
        const breach = `False positive: a call did not reach ${nameOf(promises.dependency)} although the threshold was never met. At most ${failed} of the last ${results.length} requests had failed${promises.ignoresClientErrors ? ', apart from client errors' : ''} (${describeThreshold(promises)}).`;
        return [
          { at: call.calledAt, operations: [call.index], breach: mayOpen(promises, results) ? undefined : breach },
        ];
      });
    },
  });

type Streak = Omit<Measurement, 'seen'> & { readonly wasOpen: boolean };

/** Failed calls in a row, so close together that the circuit cannot have been open between them. */
function streaksOf(history: History, calls: readonly GuardedCall[], { resetTimeout, window }: Promises): Streak[] {
  let streak: GuardedCall[] = [];
  let wasOpen = false;
  return calls.flatMap((call) => {
    const { returnedAt: to, requests } = call;
    if (!hasFailed(call)) {
      [streak, wasOpen] = [[], wasRejected(call)];
      return [];
    }
    const previous = streak.at(-1);
    const failedAt = Math.min(previous?.returnedAt ?? to, previous?.requests.at(-1)?.endedAt ?? to);
    if ((requests[0]?.startedAt ?? to) - failedAt + slackOf(history, failedAt, to) >= resetTimeout) streak = [];
    streak = [...streak.filter(({ calledAt }) => window?.time === undefined || to - calledAt < window.time / 2), call];
    const operations = streak.map(({ index }) => index);
    return { from: (streak[0] ?? call).calledAt, to, value: streak.length, operations, wasOpen };
  });
}

function opens(promises: Promises): Checker {
  const promise = promises.failures === undefined ? 'failureRate' : 'failures';
  const memory = 2 * (promises.window?.time ?? Number.POSITIVE_INFINITY);
  return {
    name: promise,
    check(history) {
      const calls = callsSinceReady(history, promises);
      const successesBefore = (at: Nanos): number =>
        calls.filter((call) => call.returnedAt <= at && at - call.returnedAt < memory && !hasFailed(call)).length;
      const [worst] = streaksOf(history, calls, promises)
        .filter(({ wasOpen }) => !wasOpen)
        .map((streak) => ({ ...streak, atMost: mostFailures(promises, successesBefore(streak.from)) }))
        .sort((a, b) => b.value / b.atMost - a.value / a.atMost);
      const seen = `the longest run of failed calls that reached ${nameOf(promises.dependency)} was ${worst?.value}`;
      const measure = (): Measurement[] => (worst === undefined ? [] : [{ ...worst, seen }]);
      return limit({ promise, atMost: worst?.atMost, unit: 'in a row', anomaly: 'stuck-closed', measure }).check(
        history,
      );
    },
  };
}

const staysOpen = (promises: Promises): Checker =>
  breaches({
    name: 'stays-open',
    anomaly: 'early-trial',
    what: 'open periods',
    cases: (history) =>
      callsSinceReady(promises.ignoresLateSuccess ? withoutSlowCalls(history, promises) : history, promises)
        .flatMap((call, position, calls): Case[] => {
          const next = calls[position + 1];
          if (!hasFailed(call) || next === undefined || !wasRejected(next)) return [];
          const trial = calls.slice(position + 1).find(({ requests }) => requests.length > 0);
          const at = trial?.requests[0]?.startedAt;
          if (trial === undefined || at === undefined) return [];
          const openFor = at - call.calledAt;
          const breach = `Early trial: the circuit was open for at most ${formatDuration(openFor)} (\`resetTimeout\`: promised ${formatDuration(promises.resetTimeout)}).`;
          return [
            {
              at,
              operations: [call.index, trial.index],
              breach: openFor < 0.9 * promises.resetTimeout ? breach : undefined,
            },
          ];
        })
        // A later rejection may come from the ramp.
        .slice(0, promises.rampsUp ? 1 : undefined),
  });

/** A call whose only request waits at the dependency overlaps all others meanwhile. Without it, each of them has its own requests. */
function withoutSlowCalls(history: History, { dependency }: Promises): History {
  const calls = callsOf(history, dependency);
  const isSlow = (call: GuardedCall, position: number): boolean => {
    const [previous, next] = [calls[position - 1], calls[position + 1]];
    const [request] = call.requests;
    if (request === undefined || next === undefined || (previous !== undefined && !precedes(previous, call)))
      return false;
    return wasServed(request) && request.startedAt <= next.calledAt && (request.endedAt ?? 0) >= next.returnedAt;
  };
  const slow = new Set(calls.filter(isSlow).map(({ index }) => index));
  return { ...history, operations: history.operations.filter(({ index }) => !slow.has(index)) };
}

const halfOpens = (promises: Promises): Checker =>
  limit({
    promise: promises.maxResetTimeout === undefined ? 'resetTimeout' : 'maxResetTimeout',
    atMost: promises.maxResetTimeout ?? promises.resetTimeout,
    unit: 'time',
    anomaly: 'stuck-open',
    measure(history) {
      const calls = callsSinceReady(history, promises);
      const usual = usualTime(calls);
      let from: Nanos | undefined;
      return calls.flatMap((call) => {
        const { index, calledAt: to, returnedAt } = call;
        if (!wasRejected(call)) {
          // A success can open a circuit too, by completing `minimumCalls`.
          const mayHaveOpened =
            promises.failureRate !== undefined || resultsOf(call, usual, promises).some((one) => one.mayHaveFailed);
          if (promises.rampsUp && !hasFailed(call)) from = undefined;
          else if (mayHaveOpened) from = Math.max(from ?? 0, returnedAt);
          return [];
        }
        if (from === undefined) return [];
        const seen = `a call was rejected ${formatDuration(to - from)} after the circuit opened`;
        return { from, to, value: to - from, seen, operations: [index] };
      });
    },
  });

const limitsTrials = (promises: Promises): Checker =>
  limit({
    promise: 'trials',
    atMost: promises.trials,
    unit: promises.trials === 1 ? 'call' : 'calls',
    anomaly: 'half-open-herd',
    measure(history) {
      const calls = callsSinceReady(history, promises);
      const inTurn = streaksOf(history, calls, promises)
        .filter(({ wasOpen }) => wasOpen)
        .map((streak) => ({ ...streak, seen: `the half-open circuit admitted ${streak.value} of the failing calls` }));
      const atOnce = burstsOf(history, calls).flatMap(({ calls: sent, held, from, to, operations }) => {
        const previous = calls[calls.indexOf(sent[0] as GuardedCall) - 1];
        if (previous === undefined || !wasRejected(previous)) return [];
        // Some breakers admit another trial after each `resetTimeout`. A retry is not another call.
        const value = Math.min(
          held.filter(({ startedAt }) => startedAt - from < promises.resetTimeout).length,
          sent.filter(({ returnedAt }) => returnedAt >= (held.at(-1)?.startedAt ?? to)).length,
        );
        return {
          from,
          to,
          operations,
          value,
          seen: `the half-open circuit admitted ${value} of ${sent.length} calls at once`,
        };
      });
      return [...atOnce, ...inTurn];
    },
  });
