/** For a retry, a breaker and a bulkhead, which may guard the same call: what a history shows of each call. */
import { hasErrorKind, succeeded } from '#harness/core/measure/outcomes';
import { type StubExchange, wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { countWhile } from '#harness/core/util/sorted';
import { statusOf } from '../completions.ts';
import { type Dependency, requestsDuring, requestsTo } from '../dependency/dependency.ts';
import { keysOf, namesIn } from '../dependency/keys.ts';
import { indicesOf, injected } from '../history.ts';
import { faultSpanOf, overlapsAny } from '../intervals.ts';
import { noiseOf } from '../limits.ts';
import { remembered } from '../remembered.ts';

export interface GuardedCall extends Operation {
  readonly returnedAt: Nanos;
  /** Those with its key, and those without a key that arrived while it was open. */
  readonly requests: readonly StubExchange[];
  /** No other call was open, so the requests are its own. Nor was a process paused. */
  readonly isAlone: boolean;
  /** The service passes keys on, and each of the requests has this one. So they are its own, whatever else was open. */
  readonly isKeyed: boolean;
}

export const callsOf = remembered(findCalls);

function findCalls(history: History, dependency: Dependency): readonly GuardedCall[] {
  const operations = history.operations.filter(({ action }) => action === 'call' || action === 'callAndCancel');
  const keys = new Set(operations.flatMap(({ key = '' }) => namesIn('key', key)));
  const byKey = groupBy(requestsTo(history, dependency), (request) => keysOf(request).find((key) => keys.has(key)));
  const withoutKey = byKey.get(undefined) ?? [];
  byKey.delete(undefined);
  const metPause = overlapsAny(injected(history, 'pause').map(faultSpanOf));
  let busyUntil = 0;
  return operations.map((operation, position): GuardedCall => {
    const { key = '', calledAt, returnedAt = history.endedAt } = operation;
    const next = operations[position + 1];
    const hasNoOverlap = busyUntil <= calledAt && (next === undefined || returnedAt <= next.calledAt);
    // In a paused process, a call may time out before its request is sent, which looks like a rejection.
    const isAlone = hasNoOverlap && !metPause({ from: calledAt, to: returnedAt });
    busyUntil = Math.max(busyUntil, returnedAt);
    const others = requestsDuring(withoutKey, { ...operation, returnedAt });
    const requests = [...(byKey.get(key) ?? []), ...others].sort(byArrival);
    const isKeyed = byKey.size > 0 && keys.has(key) && others.length === 0;
    // With the spread first, V8 gives each object a hidden class of its own, which slows down long histories.
    return { isAlone, isKeyed, requests, ...operation, returnedAt };
  });
}

const byArrival = (a: StubExchange, b: StubExchange): number => a.startedAt - b.startedAt;

export const requestsOf = (calls: readonly GuardedCall[]): StubExchange[] =>
  [...new Set(calls.flatMap(({ requests }) => requests))].sort(byArrival);

/** An anomaly cites at most this many of the calls that led to it. */
export const mostCited = 30;

/** The position of the first call that was sent at or after that time. */
export const positionAt = (calls: readonly GuardedCall[], time: Nanos): number =>
  countWhile(calls, ({ calledAt }) => calledAt < time);

/** The error of a call that the service's rate limiter may have stopped. */
export const rateLimited = 'rate limited';

/** The guard has decided. A cancellation, a client's timeout or a lost connection says nothing about it. */
export function wasAnswered({ action, completion }: Operation): boolean {
  if (action === 'callAndCancel') return false;
  if (completion.type === 'ok' || statusOf(completion) !== undefined) return true;
  return !(
    hasErrorKind(completion, 'timeout') ||
    completion.error === rateLimited ||
    hasErrorKind(completion, 'unreachable')
  );
}

/** Its status does not matter, because a fallback may answer 200. */
export const wasRejected = (call: GuardedCall): boolean =>
  (call.isAlone || call.isKeyed) && call.requests.length === 0 && wasAnswered(call);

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
    const calls = options.failure === 'hang' ? all.slice(positionAt(all, since), positionAt(all, until)) : [];
    const from = calls.at(-1)?.calledAt;
    if (from === undefined) return [];
    const requests = requestsOf(calls);
    const to = Math.min(until, ...requests.map(({ endedAt = until }) => endedAt));
    // The stub may learn of a closed connection only after the request that took its place.
    const margin = requests.some(({ outcome }) => outcome === 'abandoned') ? slackOf(history, from, to) : 0;
    const held = requests.filter(({ startedAt }) => startedAt < to - margin).slice(0, calls.length);
    return { calls, operations: indicesOf(calls), requests, from, to, held };
  });
