/**
 * A bulkhead has a fixed number of permits. Each open request to the dependency holds one, and returns it however it ends. Other
 * calls wait as promised or are rejected, and other endpoints notice nothing.
 *
 * With `concurrency: 1`, this history is `over-capacity`:
 *
 *      0 ms  call  → its request hangs until 1,000 ms
 *     10 ms  call  → its request hangs until 1,000 ms
 */
import { breaches, type Case } from '../../../checkers/lib/breaches.ts';
import { formatDuration } from '../../../harness/core/measure/format.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { Nanos } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import type { Given, Need } from '../parts/definition.ts';
import { nameOf, promisesOf, requestsTo } from '../parts/dependency.ts';
import {
  type Burst,
  burstsOf,
  callsOf,
  followsSuccesses,
  slackOf,
  usualTime,
  wasAnswered,
} from '../parts/guarded/calls.ts';
import { sparesOthers } from '../parts/guarded/isolation.ts';
import { breakerOf, successesToClose } from '../parts/guarded/scenario.ts';
import { limit } from '../parts/limits.ts';
import type { Promises } from './options.ts';

export const model = (given: Given<Promises>): readonly Checker[] => [
  keepsConcurrency(given.promises),
  returnsPermits(given.promises, breakerOf(given.service)),
  ...(visibleQueue.isMet(given) ? [keepsQueue(given.promises), keepsWait(given.promises)] : []),
  sparesOthers(given.promises.dependency),
];

export const visibleQueue: Need<Promises> = {
  text: 'a service without `retry`, because a call that waits for a retry looks like one in the queue',
  isMet: ({ service }) => promisesOf(service, 'retry') === undefined,
};

const keepsConcurrency = ({ dependency, concurrency }: Promises): Checker =>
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
    measure: (history) =>
      burstsOf(history, callsOf(history, dependency))
        .filter((burst) => showsQueue(burst, maxWait))
        .map((burst) => {
          const { from, to, requests, held } = burst;
          // Only a call that later got its turn was in the queue. Any other may be a slow rejection.
          const value = Math.max(0, Math.min(waitingAt(burst, to), requests.length - held.length));
          const mayBeInTransit = to - (held.at(-1)?.startedAt ?? to) < 2 * slackOf(history, from, to);
          return { ...burst, value, noise: mayBeInTransit ? value : 0, seen: `${value} calls were seen in the queue` };
        }),
  });

const keepsWait = ({ dependency, maxWait }: Promises): Checker =>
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

const returnsPermits = ({ dependency, concurrency }: Promises, breaker: ReturnType<typeof breakerOf>): Checker =>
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
        const earlier = all.filter(({ index }) => index < (operations[0] ?? 0));
        const idleSince = [...earlier.map(({ returnedAt }) => returnedAt), ...ends.filter((at) => at < from)].reduce(
          (last, at) => Math.max(last, at),
          0,
        );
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
