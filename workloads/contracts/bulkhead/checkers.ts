/** Counts the requests that a hanging dependency holds, and the calls that wait behind them. */
import { breaches, type Case } from '../../../checkers/lib/breaches.ts';
import { formatDuration } from '../../../harness/core/measure/format.ts';
import type { Nanos } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { nameOf, requestsTo } from '../parts/dependency.ts';
import {
  type Burst,
  burstsOf,
  callsOf,
  followsSuccesses,
  slackOf,
  usualTime,
  wasAnswered,
} from '../parts/guarded/calls.ts';
import { type breakerOf, successesToClose } from '../parts/guarded/scenario.ts';
import { limit } from '../parts/limits.ts';
import type { Promises } from './options.ts';

export const keepsConcurrency = ({ dependency, concurrency }: Promises): Checker =>
  limit({
    promise: 'concurrency',
    atMost: concurrency,
    unit: 'requests',
    anomaly: 'over-capacity',
    measure: (history) =>
      burstsOf(history, callsOf(history, dependency)).map((burst) => ({
        ...burst,
        value: burst.held.length,
        seen: `${burst.held.length} requests to ${nameOf(dependency)} were open at once`,
      })),
  });

/** The calls that were still open at that time, and had not reached the dependency. */
const waitingAt = ({ calls, requests }: Burst, at: Nanos): number =>
  calls.filter(({ returnedAt }) => returnedAt >= at).length - requests.filter(({ startedAt }) => startedAt < at).length;

export const keepsQueue = ({ dependency, queue }: Promises): Checker =>
  limit({
    promise: 'queue',
    atMost: queue,
    unit: 'calls',
    anomaly: 'long-queue',
    measure: (history) =>
      burstsOf(history, callsOf(history, dependency)).map((burst) => {
        const { from, to, requests, held } = burst;
        // Only a call that later got its turn was in the queue. Any other may be a slow rejection.
        const value = Math.max(0, Math.min(waitingAt(burst, to), requests.length - held.length));
        const mayBeInTransit = to - (held.at(-1)?.startedAt ?? to) < 2 * slackOf(history, from, to);
        return { ...burst, value, noise: mayBeInTransit ? value : 0, seen: `${value} calls were seen in the queue` };
      }),
  });

export const keepsWait = ({ dependency, maxWait }: Promises): Checker =>
  limit({
    promise: 'maxWait',
    atMost: maxWait,
    unit: 'time',
    anomaly: 'late-answer',
    measure(history) {
      const calls = callsOf(history, dependency);
      return burstsOf(history, calls).flatMap((burst) => {
        const from = Math.max(burst.from, burst.held.at(-1)?.startedAt ?? burst.to);
        const rejections = burst.calls.map(({ returnedAt }) => returnedAt).filter((at) => waitingAt(burst, at) > 0);
        const to = Math.max(from, ...rejections, ...burst.requests.map(({ startedAt }) => startedAt));
        const value = to - from - usualTime(calls) - slackOf(history, from, to);
        return value > 0
          ? { ...burst, from, to, value, seen: `a call waited at least ${formatDuration(value)} for the pool` }
          : [];
      });
    },
  });

export const returnsPermits = ({ dependency, concurrency }: Promises, breaker: ReturnType<typeof breakerOf>): Checker =>
  breaches({
    name: 'permits',
    anomaly: 'leaked-permits',
    what: 'attempts to fill the pool again',
    cases(history) {
      const all = callsOf(history, dependency);
      const ends = requestsTo(history, dependency).map(({ endedAt = 0 }) => endedAt);
      return burstsOf(history, all).flatMap(({ calls, requests, from, to, operations }, position, bursts): Case[] => {
        const wasFull = bursts.slice(0, position).some(({ held }) => held.length >= concurrency);
        if (!wasFull || calls.length < concurrency || !calls.every(wasAnswered)) return [];
        const admitted = requests.filter(({ startedAt }) => startedAt <= to).length;
        if (admitted >= concurrency) return [{ at: to, breach: undefined }];
        const earlier = all.filter(({ index }) => index < Math.min(...operations));
        const idleSince = Math.max(...earlier.map(({ returnedAt }) => returnedAt), ...ends.filter((at) => at < from));
        const slack = slackOf(history, from, to);
        const isClosed =
          breaker === undefined ||
          (admitted > 0 && !breaker.rampsUp && followsSuccesses(all, earlier.length, successesToClose(breaker)));
        if (!isClosed || from - idleSince < slack || to - from < 2 * slack) return [];
        const breach = `Leaked permits: the idle pool admitted ${admitted} of ${calls.length} calls at once, and earlier ${concurrency} (\`concurrency\`: promised ${concurrency}).`;
        return [{ at: to, operations, breach }];
      });
    },
  });
