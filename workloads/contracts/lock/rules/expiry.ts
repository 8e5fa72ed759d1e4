/** A lock that is neither released nor renewed becomes free. */

import { precedes } from '../../../../harness/core/history/precedes.ts';
import { formatDuration } from '../../../../harness/core/measure/format.ts';
import type { Nanos, Operation } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { groupBy, groupsOf } from '../../../../harness/core/util/groups.ts';
import { endOf } from '../../parts/history.ts';
import { limit } from '../../parts/limits.ts';
import { firstAfter, lastWhile } from '../../parts/sorted.ts';
import type { Promises } from '../options.ts';
import { isGrant, isRefusal, mayHaveRenewed } from './holds.ts';

export const expiry = ({ freedWithin }: Promises): Checker =>
  limit({
    promise: 'freedWithin',
    atMost: freedWithin,
    unit: 'time',
    anomaly: 'stuck-lock',
    isReached: () => true,
    measure(history) {
      const grants = groupBy(history.operations.filter(isGrant), ({ node }) => node);
      const requests = history.operations.filter((one) => one.action === 'acquire' || mayHaveRenewed(one));
      return groupsOf(requests, ({ key = '' }) => key)
        .flatMap(refusalsOf)
        .flatMap(({ refusal, grant, takenBy }) => {
          const { key, node, index, calledAt: to } = refusal;
          const fault = lastWhile(history.faults, ({ from }) => from <= endOf(refusal));
          let from = takenBy;
          if (fault !== undefined) {
            // A new leader may renew and extend each lease, and a clock that is set back extends it by any time.
            const resumed = firstAfter(grants.get(node) ?? [], (one) => one.calledAt < (fault.until ?? to));
            if (fault.nemesis === 'clock' || resumed === undefined) return [];
            const extendedUntil = endOf(resumed) + 2 * (freedWithin ?? 0);
            if (to < extendedUntil) return [];
            from = Math.max(from, endOf(resumed));
          }
          const event = from === takenBy ? 'its last possible grant or renewal' : `\`${fault?.nemesis}\``;
          const seen = `${key} was still taken ${formatDuration(to - from)} after ${event}`;
          return [{ from, to, value: to - from, seen, operations: [grant.index, index] }];
        });
    },
  });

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
