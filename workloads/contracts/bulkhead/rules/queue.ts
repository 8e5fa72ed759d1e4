/** The rules about how many calls wait for a permit, and for how long. */

import { counted, formatDuration } from '#harness/core/measure/format';
import type { Interval } from '#harness/core/measure/phases';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import type { Dependency } from '../../parts/dependency/dependency.ts';
import {
  type Burst,
  burstsOf,
  callsOf,
  type GuardedCall,
  slackOf,
  usualTime,
  wasAnswered,
} from '../../parts/guarded/calls.ts';
import { limit, transitMargin } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { citedAt, levelsOf, peakOf } from './occupancy.ts';

export const queueRules = (promises: Promises): Checker[] => [keepsQueue(promises), keepsWait(promises)];

/** A call that is rejected sooner has met a full queue. */
const promptly = milliseconds(50);

/** How long the calls took that were answered while all requests still hung. */
const rejectionTimes = (history: History, dependency: Dependency): Nanos[] =>
  burstsOf(history, callsOf(history, dependency)).flatMap(({ calls, from, to }) =>
    calls
      .filter((call) => wasAnswered(call) && call.returnedAt < to - slackOf(history, from, to))
      .map(({ calledAt, returnedAt }) => returnedAt - calledAt),
  );

/** The time that each call outside a burst certainly spent in the queue. In a burst, a call may take far longer to arrive. */
function waitsOf(history: History, calls: readonly GuardedCall[]): (Interval & { readonly call: GuardedCall })[] {
  const inBursts = new Set(burstsOf(history, calls).flatMap((burst) => burst.calls));
  const usual = usualTime(calls);
  return calls
    .filter((call) => call.isKeyed && !inBursts.has(call))
    .map((call) => {
      const end = call.requests[0]?.startedAt ?? call.returnedAt;
      const slack = slackOf(history, call.calledAt, end);
      return { call, from: call.calledAt + usual + transitMargin, to: end - slack };
    })
    .filter(({ from, to }) => from < to);
}

/** The calls that were still open at that time, and had not reached the dependency. */
const waitingAt = ({ calls, requests }: Burst, at: Nanos): number =>
  calls.filter(({ returnedAt }) => returnedAt >= at).length - requests.filter(({ startedAt }) => startedAt < at).length;

/** Until then, a call may still be on its way to the pool. */
const arrivalTime = milliseconds(800);

/** Whether the dependency hung for long enough to show a queue, or for as long as the service lets a call or a request wait. */
const showsQueue = ({ from, to, requests }: Burst, maxWait = Number.POSITIVE_INFINITY): boolean =>
  to - from >= Math.min(arrivalTime, maxWait / 2) || requests.some(({ outcome }) => outcome === 'abandoned');

const keepsQueue = ({ dependency, queue, maxWait }: Promises): Checker =>
  limit({
    promise: 'queue',
    atMost: queue,
    unit: 'calls',
    anomaly: 'long-queue',
    isReached: (history) => rejectionTimes(history, dependency).some((time) => time < promptly),
    measure(history) {
      const calls = callsOf(history, dependency);
      const inBursts = burstsOf(history, calls)
        .filter((burst) => showsQueue(burst, maxWait))
        .map((burst) => {
          const { from, to, requests, held } = burst;
          // Only a call that later got its turn was in the queue. Any other may be a slow rejection.
          const value = Math.max(0, Math.min(waitingAt(burst, to), requests.length - held.length));
          const mayBeInTransit = to - (held.at(-1)?.startedAt ?? to) < 2 * slackOf(history, from, to);
          return {
            ...burst,
            value,
            noise: mayBeInTransit ? value : 0,
            seen: `the queue had ${counted(value, 'call')}`,
          };
        });
      const { at, count } = peakOf(levelsOf(waitsOf(history, calls).filter(({ call }) => call.requests.length > 0)));
      const seen = `the queue had ${counted(count, 'call')}`;
      return count === 0
        ? inBursts
        : [...inBursts, { from: at, to: at, value: count, seen, operations: citedAt(calls, at) }];
    },
  });

const keepsWait = ({ dependency, maxWait }: Promises): Checker =>
  limit({
    promise: 'maxWait',
    atMost: maxWait,
    unit: 'time',
    anomaly: 'late-answer',
    isReached: (history) => rejectionTimes(history, dependency).some((time) => time > transitMargin),
    measure(history) {
      const calls = callsOf(history, dependency);
      const usual = usualTime(calls);
      const describe = (wait: Nanos): string => `a call waited at least ${formatDuration(wait)} for the pool`;
      const inBursts = burstsOf(history, calls).flatMap((burst) => {
        const from = Math.max(burst.from, burst.held.at(-1)?.startedAt ?? burst.to);
        const rejections = burst.calls.map(({ returnedAt }) => returnedAt).filter((at) => waitingAt(burst, at) > 0);
        const to = Math.max(from, ...rejections, ...burst.requests.map(({ startedAt }) => startedAt));
        const value = to - from - usual - slackOf(history, from, to);
        return value > 0 ? { ...burst, from, to, value, seen: describe(value) } : [];
      });
      const others = waitsOf(history, calls).map(({ call, from, to }) => ({
        from,
        to,
        value: to - from,
        seen: describe(to - from),
        operations: citedAt(calls, call.calledAt),
      }));
      return [...inBursts, ...others];
    },
  });
