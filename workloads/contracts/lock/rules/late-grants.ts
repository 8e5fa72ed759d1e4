/**
 * A lease may count from the request, so by itself a grant after a long wait proves no hold. But it cannot have taken effect before
 * the holds for which it waited were over. With a lease of 1 s and `leaseFromGrant`, this history is a `double-grant`:
 *
 *        0 ms  acquire k for a  → granted
 *       10 ms  acquire k for b  → granted at 1,000 ms
 *    1,100 ms  acquire k for c  → granted
 */
import type { Nanos, Operation } from '#harness/core/model/types';
import { countWhile } from '#harness/core/util/sorted';
import { never, timeOf } from '../../parts/intervals.ts';
import { transitMargin } from '../../parts/limits.ts';
import { leaseOf, type Promises } from '../options.ts';
import { byLock, earliestExpiry, type Hold, isGrant } from './holds.ts';

/** Whether the owner has waited for so long that it matters when its lease began. */
export const isLateGrant = (answer: Operation, lease: Nanos): boolean => isGrant(answer) && timeOf(answer) > lease / 2;

/** Moves the earliest end of each grant past the holds that must have come before it. */
export function afterWaits(holds: readonly Hold[], promises: Promises): Hold[] {
  return byLock(holds).flatMap((ofLock) => {
    const earlier: Hold[] = [];
    /** For each of `earlier`, the latest `until` up to there. */
    const heldUntil: Nanos[] = [];
    for (const hold of ofLock.toSorted((a, b) => a.from - b.from)) {
      let { until } = hold;
      // A later end shows that more holds came first, such as each renewal of the previous holder.
      while (isGrant(hold.grant)) {
        const freeFrom = heldUntil[countWhile(earlier, ({ from }) => from < until) - 1];
        if (freeFrom === undefined || freeFrom > hold.from) break;
        const end = earliestEnd(hold, freeFrom, promises);
        if (end <= until) break;
        until = end;
      }
      earlier.push(until === hold.until ? hold : { ...hold, until });
      heldUntil.push(Math.max(until, heldUntil.at(-1) ?? 0));
    }
    return earlier;
  });
}

/** When a hold can have ended if it did not begin before `start`. */
function earliestEnd({ release, nextRequest }: Hold, start: Nanos, promises: Promises): Nanos {
  const isRevocable = promises.breaksDeadlockWithin !== undefined && nextRequest !== undefined;
  if (!promises.leaseFromGrant || isRevocable) return start;
  // A client that polls may compute its deadline just before the attempt that succeeds.
  const expiry = earliestExpiry({ calledAt: start - transitMargin }, leaseOf(promises));
  return Math.min(Math.max(start, expiry), release?.calledAt ?? never);
}
