/** For a retry, a breaker and a bulkhead, which may guard the same call: what a history shows of each call. */
import { hasErrorKind, succeeded } from '../../../../harness/core/measure/outcomes.ts';
import { type StubExchange, wasServed } from '../../../../harness/core/measure/stub-traffic.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History, Nanos, Operation } from '../../../../harness/core/model/types.ts';
import { type Dependency, requestsDuring, requestsTo } from '../dependency.ts';
import { noiseOf } from '../limits.ts';

export interface GuardedCall extends Operation {
  readonly returnedAt: Nanos;
  /** Those that arrived while it was open. */
  readonly requests: readonly StubExchange[];
  /** No other call was open, so the requests are its own. */
  readonly isAlone: boolean;
}

export function callsOf(history: History, dependency: Dependency): readonly GuardedCall[] {
  const requests = requestsTo(history, dependency);
  let busyUntil = 0;
  return history.operations
    .filter(({ action }) => action === 'call')
    .map((operation, position, all) => {
      const { calledAt, returnedAt = history.endedAt } = operation;
      const isAlone = busyUntil <= calledAt && returnedAt <= (all[position + 1]?.calledAt ?? returnedAt);
      busyUntil = Math.max(busyUntil, returnedAt);
      return { ...operation, returnedAt, isAlone, requests: requestsDuring(requests, { ...operation, returnedAt }) };
    });
}

/** The error of a call that the service's rate limiter may have stopped. */
export const rateLimited = 'rate limited';

/** The guard has decided. A client's timeout or a lost connection says nothing about it. */
export const wasAnswered = ({ completion }: Operation): boolean =>
  completion.type === 'ok' ||
  /^HTTP \d/.test(completion.error) ||
  !(hasErrorKind(completion, 'timeout') || completion.error === rateLimited || hasErrorKind(completion, 'unreachable'));

/** Its status does not matter, because a fallback may answer 200. */
export const wasRejected = (call: GuardedCall): boolean =>
  call.isAlone && call.requests.length === 0 && wasAnswered(call);

export const wentThrough = (call: GuardedCall): boolean =>
  call.isAlone && succeeded(call) && call.requests.length === 1 && call.requests.every(wasServed);

/** Whether that many calls in a row went through just before this position. */
export const followsSuccesses = (calls: readonly GuardedCall[], position: number, count: number): boolean =>
  position >= count && calls.slice(position - count, position).every(wentThrough);

/** The duration of the fastest call that went through. */
export const usualTime = (calls: readonly GuardedCall[]): Nanos =>
  calls
    .filter(wentThrough)
    .reduce((least, { calledAt, returnedAt }) => Math.min(least, returnedAt - calledAt), Number.POSITIVE_INFINITY);

/** How much of an interval may have passed outside the guard: on the network, or on a busy host. */
export const slackOf = (history: History, from: Nanos, to: Nanos): Nanos =>
  milliseconds(30) + noiseOf(history, { from, to });

/** Calls that were sent while the dependency answered nothing. */
export interface Burst {
  readonly calls: readonly GuardedCall[];
  readonly operations: readonly number[];
  readonly requests: readonly StubExchange[];
  /** When the last call was sent. */
  readonly from: Nanos;
  /** When the first request ended. */
  readonly to: Nanos;
  /** The requests that were certainly open together. */
  readonly held: readonly StubExchange[];
}

export const burstsOf = (history: History, all: readonly GuardedCall[]): readonly Burst[] =>
  history.faults.flatMap(({ options, from: since, until = history.endedAt }) => {
    const calls = all.filter(({ calledAt }) => calledAt >= since && calledAt < until);
    const from = calls.at(-1)?.calledAt;
    if (options.failure !== 'hang' || from === undefined) return [];
    const requests = [...new Set(calls.flatMap((call) => call.requests))];
    const to = Math.min(until, ...requests.map(({ endedAt = until }) => endedAt));
    // The stub may learn of a closed connection only after the request that took its place.
    const margin = requests.some(({ outcome }) => outcome === 'abandoned') ? slackOf(history, from, to) : 0;
    const held = requests.filter(({ startedAt }) => startedAt < to - margin).slice(0, calls.length);
    return { calls, operations: calls.map(({ index }) => index), requests, from, to, held };
  });
