/**
 * A lock has one holder at a time, from its grant until its release or the end of its lease. Tokens grow with each grant, and the
 * resource refuses one that is older than one it has seen. A holder can renew its lease. Waiting ends, and a free lock is
 * granted, as promised.
 *
 * With a lease of 1 s, this history is a `double-grant`:
 *
 *       0 ms  acquire k for a  → granted
 *     900 ms  acquire k for b  → granted
 */

import { precedes } from '#harness/core/history/precedes';
import { formatCount, formatLongDuration } from '#harness/core/measure/format';
import type { History, Operation } from '#harness/core/model/types';
import { type Anomaly, abstained, type Checker, invalid, valid } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { countWhile, largestSoFar } from '#harness/core/util/sorted';
import type { Given } from '../parts/definition.ts';
import { endOf, successesOf } from '../parts/history.ts';
import { leaseOf, type Promises } from './options.ts';
import { grantsWhenFree, handovers, holderKeepsLock } from './rules/availability.ts';
import { expiredGrants } from './rules/expired-grants.ts';
import { expiry } from './rules/expiry.ts';
import { byLock, cannotFollow, confirmedHoldsOf, type Hold, holderOf, isGrant } from './rules/holds.ts';
import { afterWaits } from './rules/late-grants.ts';
import { deadlocks, fairness, longestWait, shortestWait } from './rules/queues.ts';
import { silentRetakes } from './rules/retakes.ts';

export const model = ({ promises }: Given<Promises>): readonly Checker[] =>
  [oneHolder, expiry, fairness, deadlocks, holderKeepsLock, grantsWhenFree, handovers, shortestWait, longestWait].map(
    (rule) => rule(promises),
  );

const name = 'one-holder';
const maxReported = 5;

const oneHolder = (promises: Promises): Checker => ({
  name,
  check(history) {
    const confirmed = confirmedHoldsOf(history, leaseOf(promises)).map((hold) =>
      promises.breaksDeadlockWithin === undefined ? hold : revocable(hold),
    );
    const holds = afterWaits(confirmed, promises);
    const grants = holds.filter(({ grant }) => isGrant(grant));
    const kinds = [
      doubleGrants(holds, history, promises),
      expiredGrants(grants, promises),
      silentRetakes(holds, history),
      promises.tokens ? regressions(grants) : [],
      staleWrites(history),
    ];
    const anomalies = kinds.flatMap((found) => found.slice(0, maxReported));
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    if (!holds.some(({ from, until }) => from < until)) return abstained(name, 'no grant arrived within its lease');
    const checked = `${formatCount(grants.length)} grants${promises.tokens ? ' and their tokens' : ''} were checked`;
    const late = grants.filter(({ from, until, release }) => from >= until && until !== release?.calledAt).length;
    if (late === 0) return valid(name, checked);
    return valid(name, `${checked}; the lease of ${formatCount(late)} may have been over when they arrived`);
  },
});

/** A design may break a deadlock by taking a lock from a holder who waits for another. */
function revocable(hold: Hold): Hold {
  if (hold.nextRequest === undefined) return hold;
  return { ...hold, until: Math.min(hold.until, hold.nextRequest.calledAt) };
}

/** It is enough to compare each hold with the earlier one that lasts longest. */
function overlapsIn(ofLock: readonly Hold[]): (readonly [Hold, Hold])[] {
  const sorted = ofLock.toSorted((a, b) => a.from - b.from);
  const longest = largestSoFar(sorted, ({ until }) => until);
  return sorted.flatMap((next, position) => {
    const begun = countWhile(sorted, (one) => cannotFollow(one, next));
    const first = longest[Math.min(position, begun) - 1];
    if (first === undefined || first.owner === next.owner) return [];
    // Two holds overlap if neither can have come after the other.
    return cannotFollow(next, first) ? [[first, next]] : [];
  });
}

function describeGrant({ grant: { action }, owner }: Hold, lock = 'it'): string {
  if (action === 'acquire') return `granted ${lock} to ${owner}`;
  return `${action === 'renew' ? 'renewed' : 'confirmed'} ${lock} for ${owner}`;
}

function describeDoubleGrant(first: Hold, next: Hold, lease: Promises['lease']): string {
  const later = `${next.grant.node} ${describeGrant(next, next.grant.key)}`;
  const earlier = `${first.grant.node} had ${describeGrant(first)}, who had not released it`;
  const unexpired = lease === 'none' ? '' : ` and whose lease of ${formatLongDuration(lease)} had not run out`;
  return `Double grant: ${later}, ${formatLongDuration(next.from - first.from)} after ${earlier}${unexpired}.`;
}

const doubleGrants = (holds: readonly Hold[], history: History, { lease }: Promises): Anomaly[] =>
  byLock(holds)
    .flatMap(overlapsIn)
    .slice(0, maxReported)
    .map(([first, next]) => ({
      name: 'double-grant',
      because: describeDoubleGrant(first, next, lease),
      operations: [first.grant.index, next.grant.index, ...changesBetween(first, next, history)],
      at: next.from,
    }));

/** These may be what freed the lock. */
const changesBetween = (first: Hold, next: Hold, { operations }: History): number[] =>
  operations
    .filter(({ action, key }) => ['release', 'renew'].includes(action) && key === first.grant.key)
    .filter((change) => change !== next.grant && precedes(first.grant, change) && !precedes(next.grant, change))
    .map(({ index }) => index);

/** Compares each grant with the earliest one whose token is at least as large. */
const regressions = (grants: readonly Hold[]): Anomaly[] =>
  byLock(grants.filter(({ token }) => token !== undefined)).flatMap((ofLock) => {
    const descending = ofLock.toSorted((a, b) => Number(b.token) - Number(a.token) || a.from - b.from);
    const earliest = largestSoFar(descending, ({ from }) => -from);
    return descending.flatMap((next, position) => {
      const first = earliest[position - 1];
      if (first === undefined || first.owner === next.owner) return [];
      const cameFirst = cannotFollow(first, next) && !cannotFollow(next, first);
      if (!cameFirst) return [];
      return {
        name: 'token-regression',
        because: `Token regression: ${first.grant.key} was granted with token ${first.token}, and later with token ${next.token}. Tokens must increase.`,
        operations: [first.grant.index, next.grant.index],
        at: next.from,
      };
    });
  });

function staleWrites(history: History): Anomaly[] {
  const tokenOf = (write: Operation): number => Number(holderOf(write).token);
  return groupsOf(successesOf(history, 'write'), ({ key = '' }) => key).flatMap((writes) => {
    const byEnd = writes.toSorted((a, b) => endOf(a) - endOf(b));
    const newest = largestSoFar(byEnd, tokenOf);
    return writes.flatMap((stale) => {
      const newer = newest[countWhile(byEnd, (write) => precedes(write, stale)) - 1];
      const isStale = newer !== undefined && tokenOf(newer) > tokenOf(stale);
      if (!isStale) return [];
      return {
        name: 'stale-token-write',
        because: `Stale token write: a write under ${stale.key} was accepted with token ${tokenOf(stale)}, after one with token ${tokenOf(newer)}.`,
        operations: [newer.index, stale.index],
        at: stale.calledAt,
      };
    });
  });
}
