/**
 * A call repeats a failed request only as often, as soon and for as long as promised. Its attempts are the requests that the
 * dependency sees, so the retries of all layers count.
 *
 * With `attempts: 2`, this history is a `retry-storm`:
 *
 *     call  → its request gets HTTP 503
 *           → its second request gets HTTP 503
 *           → its third request gets HTTP 503
 */
import { stalledDuring } from '#checkers/lib/stalls';
import { counted, formatCount, formatLongDuration } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { History } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { itemAt } from '#harness/core/util/asserted';
import { maxOf } from '#harness/core/util/sorted';
import type { Candidate, Given } from '../parts/definition.ts';
import { countBefore, type Dependency, nameOf, requestsTo } from '../parts/dependency/dependency.ts';
import {
  callsOf,
  mostCited,
  slackOf,
  usualTime,
  wasAnswered,
  wasRejected,
  wentThrough,
} from '../parts/guarded/calls.ts';
import { reportsFailures, withoutFallback } from '../parts/guarded/effects.ts';
import { indicesOf } from '../parts/history.ts';
import { limit } from '../parts/limits.ts';
import { durationText } from '../parts/unpromised.ts';
import { type Promises, retriedKinds } from './options.ts';
import { failedWith, isPrompt, type Retry, retriesOf } from './rules/attempts.ts';
import { decisionRules } from './rules/decisions.ts';
import { askedBeyondBackoff, backedOff, backoffSample, pauseBefore, pauseRules } from './rules/pauses.ts';
import { requestRules } from './rules/requests.ts';

export const model = (given: Given<Promises>): readonly Checker[] => [
  keepsAttempts(given.promises),
  keepsBudget(given.promises),
  keepsDeadline(given.promises),
  ...decisionRules(given),
  ...pauseRules(given.promises),
  ...requestRules(given.promises),
  reportsFailures(given.promises),
];

export function candidates({ promises }: Given<Promises>, history: History): Candidate[] {
  const retries = retriesOf(history, promises);
  const kinds = retriedKinds.filter((kind) =>
    retries.some(({ position, request }) => position === 0 && failedWith(request, kind)),
  );
  const hasKeys = retries.some(({ request }) => request.key !== undefined);
  // With `retryAfter`, the deadline also covers the waits.
  const mayHonor = keepsDeadline({ ...promises, retryAfter: 'honored' }).check(history).valid === 'valid';
  const hasMetDate = askedBeyondBackoff(history, promises).some(({ request }) => request.retryAfter?.as === 'date');
  const honoring = mayHonor && hasMetDate ? ['seconds', 'honored'] : [];
  return [
    ...['usesAllAttempts', 'sameRequest', 'skipsClientErrors'].map((promise) => ({
      promise,
      value: true,
      isUsual: true,
    })),
    withoutFallback,
    ...(hasKeys ? [{ promise: 'idempotent', value: true }] : []),
    { promise: 'givesUpWithin', value: '100ms', isUsual: true, isPartlyTested: true },
    { promise: 'retriesOn', value: ['5xx'], isUsual: promises.attempts > 1, isPartlyTested: true },
    // The run that has seen the most kinds knows best.
    { promise: 'retriesOn', value: kinds, rank: kinds.length },
    ...honoring.map((value, position) => ({ promise: 'retryAfter', value, rank: position + 1 })),
    { promise: 'retryAfter', value: 'ignored', rule: 'retryAfter-end' },
    ...backoffCandidates(backedOff(history, promises)),
  ];
}

/** A shorter pause may be mostly time in transit, so a faster host would break the proposal. */
const shortestBackoff = milliseconds(40);
/** If the first pauses differ by a larger factor, jitter may make another one far shorter than any that was seen. */
const widestSpread = 2;

/** Proposes half of the shortest pause. */
function backoffCandidates(retries: readonly Retry[]): Candidate[] {
  const firstPauses = retries.filter(({ position, request }) => position === 0 && isPrompt(request)).map(pauseBefore);
  const shortest = -maxOf(retries.map((one) => -pauseBefore(one)));
  if (firstPauses.length < backoffSample) return [];
  if (shortest < shortestBackoff || maxOf(firstPauses) > widestSpread * shortest) return [];
  return [{ promise: 'backoff', value: durationText(shortest / 2, Math.floor), rank: -shortest }];
}

/** The service itself ended a request that got no answer. */
function showsTimeout(history: History, dependency: Dependency): boolean {
  const calls = callsOf(history, dependency);
  return calls.every(wasAnswered) && calls.some(({ requests }) => requests[0]?.outcome === 'abandoned');
}

/** An inner layer may go on after its call has ended, so requests without a key are divided among all calls since the last plain success. */
const keepsAttempts = ({ dependency, attempts }: Promises): Checker =>
  limit({
    promise: 'attempts',
    atMost: attempts,
    unit: 'attempts',
    anomaly: 'retry-storm',
    measure(history) {
      const requests = requestsTo(history, dependency);
      const since = history.faults[0]?.from ?? Number.POSITIVE_INFINITY;
      const calls = callsOf(history, dependency).filter(({ calledAt }) => calledAt >= since);
      const hasKeys = calls.every(({ isKeyed, phase }) => isKeyed || phase === 'final');
      let afterLastSuccess = 0;
      return calls.map((call, position) => {
        const first = hasKeys ? position : afterLastSuccess;
        if (wentThrough(call)) afterLastSuccess = position + 1;
        const from = itemAt(calls, first).calledAt;
        const to = calls[position + 1]?.calledAt ?? history.endedAt;
        const count = hasKeys ? call.requests.length : countBefore(requests, to) - countBefore(requests, from);
        const possibleSenders = position + 1 - first;
        const value = Math.ceil(count / possibleSenders);
        const seen = `one call caused ${possibleSenders > 1 ? 'at least ' : ''}${counted(value, 'request')} to ${nameOf(dependency)}`;
        return {
          from,
          to,
          value,
          seen,
          operations: indicesOf(calls.slice(Math.max(first, position - mostCited), position + 1)),
        };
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
      measure: () => (failing === 0 ? [] : [{ from, to: history.endedAt, value, seen, operations: indicesOf(calls) }]),
    }).check(history);
  },
});

const keepsDeadline = ({ dependency, deadline, retryAfter }: Promises): Checker =>
  limit({
    promise: 'deadline',
    atMost: deadline,
    unit: 'time',
    anomaly: 'late-answer',
    isReached: (history) => showsTimeout(history, dependency),
    measure(history) {
      const calls = callsOf(history, dependency);
      const usual = usualTime(calls);
      return calls.flatMap(({ index, isAlone, requests, returnedAt: to }) => {
        // A deadline that was promised without a word about `Retry-After` need not allow for long waits.
        const mayWait = deadline !== undefined && retryAfter === undefined && requests.some((one) => one.retryAfter);
        if (!isAlone || mayWait) return [];
        const from = requests[0]?.startedAt ?? to;
        // Each attempt may meet a stall of its own, and they add up.
        const stalled = history.header.world === 'sim' ? stalledDuring(history, { from, to }) : 0;
        const value = to - from - usual - Math.max(stalled, slackOf(history, from, to));
        const seen = `a call took at least ${formatLongDuration(value)}`;
        return value > 0 ? { from, to, value, seen, operations: [index] } : [];
      });
    },
  });
