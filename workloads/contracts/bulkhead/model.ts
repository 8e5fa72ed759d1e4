/**
 * A bulkhead has a fixed number of permits. Each open request to the dependency holds one, and returns it however it ends. Other
 * calls wait as promised or are rejected, and other endpoints notice nothing.
 *
 * With `concurrency: 1`, this history is `over-capacity`:
 *
 *      0 ms  call  → its request hangs until 1,000 ms
 *     10 ms  call  → its request hangs until 1,000 ms
 */

import { breaches, type Case } from '#checkers/lib/breaches';
import { counted } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { Checker } from '#harness/core/model/verdict';
import { itemAt } from '#harness/core/util/asserted';
import { countWhile, maxOf, runningMax } from '#harness/core/util/sorted';
import type { Candidate, Given, Need } from '../parts/definition.ts';
import { nameOf, promisesOf, requestsTo } from '../parts/dependency/dependency.ts';
import {
  burstsOf,
  callsOf,
  followsSuccesses,
  type GuardedCall,
  positionAt,
  slackOf,
  wasAnswered,
} from '../parts/guarded/calls.ts';
import { effectRules, withoutFallback } from '../parts/guarded/effects.ts';
import { sparesOthers } from '../parts/guarded/isolation.ts';
import { breakerOf, hasAny, successesToClose } from '../parts/guarded/scenario.ts';
import { indicesOf } from '../parts/history.ts';
import { limit } from '../parts/limits.ts';
import { durationText } from '../parts/unpromised.ts';
import type { Promises } from './options.ts';
import { admissionRules } from './rules/admission.ts';
import { citedAt, levelsOf, peakOf } from './rules/occupancy.ts';
import { queueRules } from './rules/queue.ts';

export const model = (given: Given<Promises>): readonly Checker[] => [
  keepsConcurrency(given.promises),
  returnsPermits(given.promises, breakerOf(given.service)),
  ...(visibleQueue.isMet(given) ? queueRules(given.promises) : []),
  ...(onlyGuard.isMet(given) ? admissionRules(given.promises) : []),
  sparesOthers(given.promises.dependency),
  ...effectRules(given),
];

export function candidates({ promises: { maxWait, queue } }: Given<Promises>): Candidate[] {
  // Most pools wait for exactly `maxWait`. One with a queue and no time limit keeps any `minWait`.
  const wait = maxWait ?? (queue ? seconds(1) : undefined);
  const waits =
    wait === undefined
      ? []
      : [
          {
            promise: 'minWait',
            value: durationText(wait, Math.floor),
            isUsual: maxWait !== undefined && queue !== undefined,
          },
        ];
  return [
    ...waits,
    { promise: 'fifo', value: true },
    { promise: 'admitsWithin', value: '100ms', isUsual: true, isPartlyTested: true },
    withoutFallback,
  ];
}

export const onlyGuard: Need<Promises> = {
  text: 'a service without `retry`, `circuitBreaker` or `rateLimit`, because those also delay or reject calls',
  isMet: ({ service }) => !hasAny(service, 'retry', 'circuit-breaker', 'rate-limit'),
};

/** The calls for a larger pool take too long to arrive for scenarios that time each of them. */
export const largestTimedPool = 200;

export const timedPool: Need<Promises> = {
  text: `a \`concurrency\` of at most ${largestTimedPool}`,
  isMet: ({ promises }) => promises.concurrency <= largestTimedPool,
};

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
    measure(history) {
      const calls = callsOf(history, dependency);
      // The service may have given a request up just before the stub saw its end.
      const open = requestsTo(history, dependency).map(({ startedAt: from, endedAt = from }) => ({
        from,
        to: endedAt - slackOf(history, from, endedAt),
      }));
      const { at, count } = peakOf(levelsOf(open));
      return [
        ...burstsOf(history, calls).map((burst) => ({ ...burst, value: burst.held.length })),
        ...(count === 0 ? [] : [{ from: at, to: at, value: count, operations: citedAt(calls, at) }]),
      ].map((peak) => ({
        ...peak,
        seen: `${counted(peak.value, 'request')} to ${nameOf(dependency)} ${peak.value === 1 ? 'was' : 'were'} open at once`,
      }));
    },
  });

/** A pool that was once full must fill up again. A burst that does not fill it proves a leak, unless something else explains that. */
const returnsPermits = ({ dependency, concurrency }: Promises, breaker: ReturnType<typeof breakerOf>): Checker =>
  breaches({
    name: 'permits',
    anomaly: 'leaked-permits',
    what: 'attempts to fill the pool again',
    cases(history) {
      const all = callsOf(history, dependency);
      const lastEnd = runningMax(all, ({ returnedAt, requests }) =>
        maxOf([returnedAt, ...requests.map(({ endedAt = 0 }) => endedAt)]),
      );
      const bursts = burstsOf(history, all);
      const firstFull = bursts.findIndex(({ held }) => held.length >= concurrency);
      return bursts.flatMap(({ calls, requests, from, to, operations }, position): Case[] => {
        const wasFull = firstFull >= 0 && firstFull < position;
        if (!wasFull || calls.length < concurrency || !calls.every(wasAnswered)) return [];
        const admitted = requests.filter(({ startedAt }) => startedAt <= to).length;
        if (admitted >= concurrency) return [{ at: to, breach: undefined }];
        // The calls for a large pool may have been on their way, so only rejections prove a leak.
        if (concurrency > largestTimedPool && requests.length >= concurrency) return [];
        const isEarlier = ({ index }: GuardedCall): boolean => index < itemAt(operations, 0);
        const earlier = countWhile(all, isEarlier);
        const idleSince = lastEnd(isEarlier);
        const slack = slackOf(history, from, to);
        const wasIdle = from - idleSince >= slack;
        // Either end of the burst may be off by the slack.
        const hadTimeToFill = to - from >= 2 * slack;
        if (!wasIdle || !hadTimeToFill) return [];
        if (breaker !== undefined) {
          const isClosed =
            admitted > 0 && !breaker.rampsUp && followsSuccesses(all, earlier, successesToClose(breaker));
          if (!isClosed) return [];
        }
        const seen = `the idle pool admitted ${admitted} of ${calls.length} calls at once, and earlier ${concurrency}`;
        const breach = `Leaked permits: ${seen} (\`concurrency\`: promised ${concurrency}).`;
        // One of the calls since the previous burst has kept its permit.
        const suspects = all.slice(positionAt(all, itemAt(bursts, position - 1).to), earlier);
        return [{ at: to, operations: [...indicesOf(suspects), ...operations], breach }];
      });
    },
  });
