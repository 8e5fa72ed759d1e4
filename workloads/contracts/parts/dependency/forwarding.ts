/** For mechanisms that pass a request on: each call has a key, by which a stub's requests are told from health checks and traced to it. */
import { type StubExchange, wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { History, Invocation, Nanos, Operation } from '#harness/core/model/types';
import { groupBy, groupsOf } from '#harness/core/util/groups';
import { ascending, countWhile, maxOf } from '#harness/core/util/sorted';
import { mistake } from '#harness/service/mistakes';
import { isOk } from '../history.ts';
import { calledIn, never } from '../intervals.ts';
import type { Measurement } from '../limits.ts';
import { noiseOf } from '../limits.ts';
import { type Dependency, requestsTo, tryThrough } from './dependency.ts';
import { createNames, keysOf, requireKey } from './keys.ts';

export interface Forwarded extends StubExchange {
  readonly call: Operation;
}

/** The requests that calls have caused, in order of arrival. */
export function forwardedTo(history: History, which: Dependency, since: Nanos = 0): readonly Forwarded[] {
  const calls = groupBy(calledIn(history.operations, { from: since, to: never }), ({ key }) => key);
  return requestsTo(history, which, since).flatMap((request) => {
    const sameKey = calls.get(keysOf(request)[0] ?? '') ?? [];
    const call = sameKey[countWhile(sameKey, ({ calledAt }) => calledAt <= request.startedAt) - 1];
    return call === undefined ? [] : [{ ...request, call }];
  });
}

/** Returns a function that finds the requests with a key. One request may have several. */
export function requestsByKey(requests: readonly StubExchange[]): (key?: string) => StubExchange[] {
  const mentions = requests.flatMap((request) => keysOf(request).map((key) => ({ key, request })));
  const byKey = groupBy(mentions, ({ key }) => key);
  return (key = '') => byKey.get(key)?.map(({ request }) => request) ?? [];
}

/** Whether the call succeeded with an answer of the dependency. A fallback may answer 200 without one. */
export const wasServedBy = (history: History, which: Dependency, call: Operation): boolean =>
  isOk(call) &&
  forwardedTo(history, which, call.calledAt).some((one) => one.call.index === call.index && wasServed(one));

export const callsOf = (requests: readonly Forwarded[]): readonly Operation[] => [
  ...new Set(requests.map(({ call }) => call)),
];

export const latencyOf = ({ calledAt, returnedAt = calledAt }: Operation): Nanos => returnedAt - calledAt;

/** The part of a measurement that points to these calls. */
export const shownBy = (calls: readonly Operation[]): Pick<Measurement, 'from' | 'to' | 'operations'> => ({
  from: calls[0]?.calledAt ?? 0,
  to: calls.reduce((last, call) => Math.max(last, call.calledAt + latencyOf(call)), 0),
  operations: calls.map(({ index }) => index),
});

/** Sees a call succeed and its key arrive. Returns a function that sends the next one. */
export async function callerThrough(
  controls: StepControls,
  which: Dependency,
  nextKey = createNames('key'),
): Promise<() => Promise<Operation>> {
  const next = (): Invocation => ({ action: 'call', key: nextKey(), input: null });
  await requireKey(controls, which, await tryThrough(controls, which, next));
  return () => controls.send(next());
}

/** @throws HarnessError if the client would give up before a call could be seen to break the promise */
export function requireLongerTimeout(timeout: Nanos, promise: string, promised: Nanos = 0): void {
  if (timeout <= promised)
    throw mistake(`The client's \`timeoutMs\` is not longer than \`${promise}\`.`, 'Raise or remove it.');
}

/** The most requests that each node had open at each stub. */
export const openAtOnce = (history: History, which: Dependency): readonly Measurement[] =>
  groupsOf(forwardedTo(history, which), ({ from, host }) => `${from} ${host}`).map((requests) => {
    const { open, noise } = mostOpen(history, requests);
    return {
      ...shownBy(callsOf(open)),
      value: open.length,
      noise,
      seen: `${requests[0].host} had ${open.length} requests open at once`,
    };
  });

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
