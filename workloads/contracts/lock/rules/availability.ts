/** What a lock must not refuse: a free lock to an owner who asks or waits, and a held one to its holder. */

import type { Case } from '#checkers/lib/breaches';
import { breaches } from '#checkers/lib/breaches';
import { precedes } from '#harness/core/history/precedes';
import { formatLongDuration } from '#harness/core/measure/format';
import type { Interval } from '#harness/core/measure/phases';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupBy, groupsOf } from '#harness/core/util/groups';
import { countWhile, firstAfter, largestSoFar } from '#harness/core/util/sorted';
import { hasStatus, isConflict, isRateLimited, statusOf, wasDeclined } from '../../parts/completions.ts';
import { endOf, errorOf, isOk, successesOf } from '../../parts/history.ts';
import { latestEnd, never, overlapCounter, spanOf, timeOf } from '../../parts/intervals.ts';
import type { Measurement } from '../../parts/limits.ts';
import { limit, noiseOf, transitMargin } from '../../parts/limits.ts';
import { remembered } from '../../parts/remembered.ts';
import { mayBeCanceled } from '../../parts/sequences/cancellation.ts';
import type { Promises } from '../options.ts';
import { leaseOf } from '../options.ts';
import type { Hold } from './holds.ts';
import {
  asksToConfirm,
  beforeFaults,
  certainSpan,
  confirmedHoldsOf,
  holderOf,
  identityOf,
  isGrant,
  isRefusal,
  mayHaveRenewed,
} from './holds.ts';

export const holderKeepsLock = (promises: Promises): Checker =>
  breaches({
    name: 'holder',
    anomaly: 'lost-lock',
    what: 'calls of `renew` or `isHeld` within a lease',
    cases(history) {
      const calls = beforeFaults(history).filter(asksToConfirm);
      if (calls.length === 0) return [];
      const holds = groupBy(confirmedHoldsOf(history, leaseOf(promises)), ({ grant }) => identityOf(grant));
      return [...groupBy(calls, identityOf)].flatMap(([identity, own]) =>
        casesOfHolder(own, holds.get(identity) ?? []),
      );
    },
  });

function casesOfHolder(calls: readonly Operation[], holds: readonly Hold[]): Case[] {
  const heldUntil = latestEnd(holds.map(certainSpan));
  // A renewal may lose a compare-and-set to another one.
  const callsDuring = overlapCounter(calls.map(spanOf));
  return calls
    .filter((call) => endOf(call) < heldUntil(call.calledAt) && callsDuring(spanOf(call)) <= 1)
    .map((call) => ({
      at: endOf(call),
      operations: [holds[0]?.grant.index ?? [], call.index].flat(),
      breach: wasTurnedDown(call)
        ? `Lost lock: \`${call.action}\` turned down ${holderOf(call).owner} (${answerOf(call)}), who still held ${call.key}.`
        : undefined,
    }));
}

export const grantsWhenFree = (promises: Promises): Checker =>
  breaches({
    name: 'grantsWhenFree',
    anomaly: 'false-refusal',
    what: 'lone requests for a free lock',
    cases(history) {
      if (!promises.grantsWhenFree) return [];
      const wasChecked = new Set(afterFirstGrants(beforeFaults(history)).filter((one) => !mayBeCanceled(one)));
      return claimsByLock(history, promises.freedWithin).flatMap((claims) => {
        const claimsDuring = overlapCounter(claims);
        return claims.flatMap(({ request }, position) => {
          if (!wasChecked.has(request) || claimsDuring(spanOf(request)) > 1) return [];
          return {
            at: endOf(request),
            operations: [...(claims[position - 1]?.operations ?? []), request.index],
            breach: wasTurnedDown(request)
              ? `False refusal: ${request.node} did not grant ${request.key} (${answerOf(request)}), although it was free and nobody else asked for it.`
              : undefined,
          };
        });
      });
    },
  });

/** The requests to nodes that have granted a lock. A node may refuse everything for a while after its start. */
function afterFirstGrants(operations: readonly Operation[]): Operation[] {
  const requests = operations.filter(({ action }) => action === 'acquire');
  return groupsOf(requests, ({ node }) => node).flatMap((atNode) => {
    const first = atNode.find(isGrant);
    return first === undefined ? [] : atNode.filter((request) => precedes(first, request));
  });
}

export const handovers = (promises: Promises): Checker =>
  limit({
    promise: 'handsOverWithin',
    atMost: promises.handsOverWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'stuck-lock',
    isReached: () => true,
    measure(history) {
      const end = history.faults[0]?.from ?? history.endedAt;
      return claimsByLock(history, promises.freedWithin).flatMap((claims) => idleWaitsOf(claims, end));
    },
  });

/** For each time in which the lock was free, how long owners waited in it. */
function idleWaitsOf(claims: readonly Claim[], end: Nanos): Measurement[] {
  const requests = claims.map(({ request }) => request).filter(({ action }) => action === 'acquire');
  const lastToEnd = largestSoFar(requests, endOf);
  const taken = claims
    .filter(({ request, to }) => to > endOf(request))
    .sort((a, b) => endOf(a.request) - endOf(b.request));
  return largestSoFar(taken, ({ to }) => to).flatMap(({ to: freeFrom, operations }, position) => {
    const freeUntil = Math.min(end, taken[position + 1]?.request.returnedAt ?? never);
    if (freeUntil <= freeFrom) return [];
    const earlier = countWhile(requests, ({ calledAt }) => calledAt <= freeFrom);
    const meanwhile = requests.slice(
      earlier,
      countWhile(requests, ({ calledAt }) => calledAt < freeUntil),
    );
    return [lastToEnd[earlier - 1] ?? [], meanwhile].flat().flatMap((waiter) => {
      const from = Math.max(freeFrom, waiter.calledAt);
      const to = Math.min(freeUntil, endOf(waiter));
      if (to <= from) return [];
      const seen = `${waiter.key} was free for ${formatLongDuration(to - from)} while ${holderOf(waiter).owner} waited for it`;
      return { from, to, value: to - from, seen, operations: [...operations, waiter.index] };
    });
  });
}

/** The time in which a request or a renewal may have kept others from the lock. */
interface Claim extends Interval {
  readonly request: Operation;
  /** The indices of the request and its release. */
  readonly operations: readonly number[];
}

const claimsByLock = remembered<readonly Claim[][], Promises['freedWithin']>(findClaims);

function findClaims(history: History, freedWithin = never): readonly Claim[][] {
  const releases = groupBy(successesOf(history, 'release'), identityOf);
  function claimOf(request: Operation): Claim {
    const claim = { request, ...spanOf(request), operations: [request.index] };
    if (isRefusal(request) || request.completion.type === 'fail') {
      // A grant that crosses a cancellation may be given back in the background.
      return mayBeCanceled(request) ? { ...claim, to: claim.to + transitMargin + noiseOf(history, claim) } : claim;
    }
    if (!isOk(request)) return { ...claim, to: never };
    const due = endOf(request) + freedWithin + transitMargin;
    const expiry = due + noiseOf(history, { from: due, to: due });
    const release = firstAfter(releases.get(identityOf(request)) ?? [], (one) => !precedes(request, one));
    if (release === undefined) return { ...claim, to: expiry };
    return { ...claim, to: Math.min(expiry, endOf(release)), operations: [request.index, release.index] };
  }
  const requests = history.operations.filter((one) => one.action === 'acquire' || mayHaveRenewed(one));
  return groupsOf(requests.map(claimOf), ({ request }) => request.key ?? '');
}

/** A later error may come from a timeout inside the service, on a busy host. */
const promptError = milliseconds(50);

/** Neither a rate limit nor a broken connection is an answer of the lock. */
function wasTurnedDown(call: Operation): boolean {
  if (isOk(call)) return call.completion.output === false;
  const { completion } = call;
  if (hasStatus(completion, '5xx')) return timeOf(call) < promptError;
  if (completion.type !== 'fail') return false;
  const isClientError = hasStatus(completion, '4xx') && !isRateLimited(completion);
  return isClientError || wasDeclined(completion) || isConflict(completion);
}

function answerOf({ completion }: Operation): string {
  return statusOf(completion) === undefined || isConflict(completion) ? 'a refusal' : errorOf(completion);
}
