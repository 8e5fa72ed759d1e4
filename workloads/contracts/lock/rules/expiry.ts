/** A lock that is neither released nor renewed becomes free. */

import { precedes } from '#harness/core/history/precedes';
import { formatLongDuration } from '#harness/core/measure/format';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupBy, groupsOf } from '#harness/core/util/groups';
import { firstAfter, lastWhile } from '#harness/core/util/sorted';
import { endOf } from '../../parts/history.ts';
import { limit, type Measurement } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { isGrant, isRefusal, mayHaveRenewed } from './holds.ts';

export const expiry = ({ freedWithin, lease }: Promises): Checker =>
  limit({
    promise: 'freedWithin',
    atMost: freedWithin,
    unit: 'time',
    anomaly: 'stuck-lock',
    isReached: (history, value) => lease !== 'none' && expiredWhileAsked(history, lease, value),
    measure(history) {
      const grants = groupBy(history.operations.filter(isGrant), ({ node }) => node);
      const requests = history.operations.filter((one) => one.action === 'acquire' || mayHaveRenewed(one));
      return groupsOf(requests, ({ key = '' }) => key)
        .flatMap(refusalsOf)
        .flatMap((refused) => timeTaken(history, refused, grants.get(refused.refusal.node) ?? [], freedWithin));
    },
  });

/** For how long the lock had been taken at the refusal, unless a fault explains that. @param grants those of the refusing node */
function timeTaken(
  { faults }: History,
  { refusal, grant, takenBy }: Refused,
  grants: readonly Operation[],
  freedWithin: Nanos = 0,
): Measurement[] {
  const to = refusal.calledAt;
  let from = takenBy;
  let event = 'its last possible grant or renewal';
  const fault = lastWhile(faults, (one) => one.from <= endOf(refusal));
  if (fault !== undefined) {
    // A new leader may renew and extend each lease, and a clock that is set back extends it by any time.
    const resumed = firstAfter(grants, (one) => one.calledAt < (fault.until ?? to));
    if (fault.nemesis === 'clock' || resumed === undefined) return [];
    const extendedUntil = endOf(resumed) + 2 * freedWithin;
    if (to < extendedUntil) return [];
    if (endOf(resumed) > takenBy) {
      from = endOf(resumed);
      event = `\`${fault.nemesis}\``;
    }
  }
  const seen = `${refusal.key} was still taken ${formatLongDuration(to - from)} after ${event}`;
  return [{ from, to, value: to - from, seen, operations: [grant.index, refusal.index] }];
}

/**
 * Whether a lock that was never released was refused after about this time, and granted soon afterwards. A refusal alone shows no
 * limit, and neither does a grant after a silence: each request might start the lease again.
 */
function expiredWhileAsked({ operations }: History, lease: Nanos, time: Nanos): boolean {
  return groupsOf(operations, ({ key = '' }) => key).some((ofLock) => {
    const [first, second] = ofLock.filter(isGrant);
    if (first === undefined || second === undefined) return false;
    const between = ofLock.filter((one) => one.index > first.index && one !== second && one.calledAt < endOf(second));
    const last = between.at(-1);
    if (last === undefined || !between.every(isRefusal)) return false;
    const wasRefusedLong = last.calledAt - endOf(first) >= nearly * time;
    return wasRefusedLong && endOf(second) - last.calledAt < Math.min(lease, time) / 2;
  });
}

const nearly = 0.9;

interface Refused {
  readonly refusal: Operation;
  /** The last one before it. */
  readonly grant: Operation;
  /** The latest time at which the lock can have been taken. */
  readonly takenBy: Nanos;
}

/** Requests that overlap may each take a part of a quorum, and one without an answer may be granted at any later time. */
function refusalsOf(requests: readonly Operation[]): Refused[] {
  const refusals: Refused[] = [];
  let grant: Operation | undefined;
  let takenBy = 0;
  for (const [position, request] of requests.entries()) {
    const next = requests[position + 1];
    const isAlone = takenBy <= request.calledAt && (next === undefined || precedes(request, next));
    if (isRefusal(request) && isAlone && grant !== undefined) refusals.push({ refusal: request, grant, takenBy });
    else if (request.completion.type === 'info' && !isRefusal(request)) break;
    else takenBy = Math.max(takenBy, endOf(request));
    if (isGrant(request)) grant = request;
  }
  return refusals;
}
