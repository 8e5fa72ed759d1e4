/** In which order owners wait, and for how long. */

import { breaches } from '#checkers/lib/breaches';
import { precedes } from '#harness/core/history/precedes';
import { formatLongDuration } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupBy, groupsOf } from '#harness/core/util/groups';
import { countWhile, largestSoFar, lastWhile } from '#harness/core/util/sorted';
import { endOf } from '../../parts/history.ts';
import { latestEnd, spanOf, timeOf } from '../../parts/intervals.ts';
import { limit, noiseOf, transitMargin } from '../../parts/limits.ts';
import { mayBeCanceled } from '../../parts/sequences/cancellation.ts';
import type { Promises } from '../options.ts';
import { leaseOf } from '../options.ts';
import type { Hold } from './holds.ts';
import {
  beforeFaults,
  byLock,
  cannotFollow,
  certainSpan,
  confirmedHoldsOf,
  earliestExpiry,
  holdsOf,
  isRefusal,
} from './holds.ts';

/** Requests that are this far apart arrive in order. */
export const queueSpacing = (promises: Promises): Nanos => Math.min(milliseconds(300), leaseOf(promises) / 6);

/** Two grants at one node, of which `early` was still waiting when `late` was asked for. */
interface Queued {
  readonly early: Hold;
  readonly late: Hold;
}

/** Pairs each grant with the earlier request that held the lock last. @param noise by how much a request may have been delayed */
export function queuedIn(history: History, promises: Promises, noise = (_: Operation): Nanos => 0): Queued[] {
  const queues = groupsOf(holdsOf(history, leaseOf(promises)), ({ grant }) => `${grant.key} ${grant.node}`);
  return queues.flatMap((queue) => {
    const lastToHold = largestSoFar(queue, ({ until }) => until);
    return queue.flatMap((late) => {
      const before = late.grant.calledAt - Math.max(queueSpacing(promises) / 2, noise(late.grant));
      const early = lastToHold[countWhile(queue, ({ grant }) => grant.calledAt < before) - 1];
      return early === undefined || precedes(early.grant, late.grant) ? [] : { early, late };
    });
  });
}

/** One request may have been delayed on its way, so it takes two queues out of order to fail. */
const toleratedQueues = 1;

export const fairness = (promises: Promises): Checker =>
  limit({
    promise: 'fair',
    atMost: promises.fair ? 0 : undefined,
    unit: 'queues',
    anomaly: 'starvation',
    measure(history) {
      const queued = queuedIn(history, promises);
      if (queued.length === 0) return [];
      const isOvertaken = ({ early, late }: Queued): boolean => cannotFollow(late, early);
      const queuesIn = (some: readonly Queued[]): number => new Set(some.map(({ late }) => late.grant.key)).size;
      const noiseAt = ({ calledAt }: Operation): Nanos => noiseOf(history, { from: calledAt, to: calledAt });
      const clear = queuedIn(history, promises, noiseAt).filter(isOvertaken);
      const [proof] = clear.map(({ early, late }) => ({
        from: early.grant.calledAt,
        to: early.from,
        operations: [early.grant.index, late.grant.index],
      }));
      const value = queuesIn(queued.filter(isOvertaken));
      const seen = `a later request was granted first in ${value} of the queues`;
      const doubtful = value - queuesIn(clear);
      return [{ from: 0, to: 0, ...proof, value, seen, noise: doubtful + toleratedQueues }];
    },
  });

export const deadlocks = (promises: Promises): Checker =>
  limit({
    promise: 'breaksDeadlockWithin',
    atMost: promises.breaksDeadlockWithin,
    unit: 'time',
    anomaly: 'deadlock',
    isReached: () => true,
    measure(history) {
      const waits = holdsOf(history, leaseOf(promises)).flatMap(({ nextRequest: request, ...held }) =>
        request === undefined
          ? []
          : { ...request, held, endedAt: Math.min(held.until, request.returnedAt ?? request.calledAt) },
      );
      const byLocks = groupBy(
        waits.toSorted((a, b) => a.calledAt - b.calledAt),
        ({ held, key }) => `${held.grant.key} ${key}`,
      );
      return waits.flatMap((one) => {
        const opposite = byLocks.get(`${one.key} ${one.held.grant.key}`) ?? [];
        const other = lastWhile(opposite, ({ calledAt }) => calledAt <= one.calledAt);
        if (other === undefined) return [];
        const from: Nanos = Math.max(one.calledAt, one.held.from, other.held.from);
        const to = Math.max(from, Math.min(one.endedAt, other.endedAt));
        const seen = `${one.held.owner} and ${other.held.owner} waited for each other's lock for ${formatLongDuration(to - from)}`;
        return { from, to, value: to - from, seen, operations: [one.index, other.index] };
      });
    },
  });

/** The requests that began while their lock was held, and were not canceled. One of a holder is left out: it may be refused to break a deadlock. */
export function waitsIn(history: History, promises: Promises): Operation[] {
  const holds = confirmedHoldsOf(history, leaseOf(promises));
  const ofHolders = new Set(holds.map(({ nextRequest }) => nextRequest));
  const heldUntil = new Map(byLock(holds).map((ofLock) => [ofLock[0].grant.key, latestEnd(ofLock.map(certainSpan))]));
  return beforeFaults(history)
    .filter((one) => one.action === 'acquire' && !ofHolders.has(one) && !mayBeCanceled(one))
    .filter(({ key, calledAt }) => calledAt < (heldUntil.get(key)?.(calledAt) ?? 0));
}

/** A quicker refusal may have been slow without any wait. */
export const leastWait = milliseconds(400);

export const longestWait = (promises: Promises): Checker =>
  limit({
    promise: 'maxWait',
    atMost: promises.maxWait,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-answer',
    isReached: () => true,
    measure(history) {
      const waits = waitsIn(history, promises);
      // Without a refusal after a wait, nothing suggests that the wait has a limit.
      if (promises.maxWait === undefined && !waits.some((one) => isRefusal(one) && timeOf(one) >= leastWait)) return [];
      return waits.map((request) => {
        const value = timeOf(request);
        const seen = `a request for ${request.key} waited for ${formatLongDuration(value)}`;
        return { ...spanOf(request), value, seen, operations: [request.index] };
      });
    },
  });

export const shortestWait = (promises: Promises): Checker =>
  breaches({
    name: 'minWait',
    anomaly: 'early-refusal',
    what: 'refusals of a held lock',
    cases(history) {
      const { minWait } = promises;
      if (minWait === undefined) return [];
      const promised = `\`minWait\`: promised at least ${formatLongDuration(minWait)}`;
      const refusals = waitsIn(history, promises).filter(isRefusal);
      return refusals.map((refusal) => ({
        at: endOf(refusal),
        operations: [refusal.index],
        breach:
          endOf(refusal) < earliestExpiry(refusal, minWait)
            ? `Early refusal: a request for ${refusal.key} was refused after ${formatLongDuration(timeOf(refusal))} (${promised}).`
            : undefined,
      }));
    },
  });
