/** Steps that make sure that a scenario has put the lock to the test. */
import { hasErrorKind } from '#harness/core/measure/outcomes';
import type { Operation } from '#harness/core/model/types';
import { errorOf } from '../../parts/history.ts';
import { confirmedHoldsOf, isGrant, isRefusal } from '../rules/holds.ts';
import { isLateGrant } from '../rules/late-grants.ts';
import type { Locks } from './scenario.ts';

/** Whether a request was granted, refused, or timed out while waiting. Any other error says nothing about the lock. */
export const wasConsidered = (request: Operation): boolean =>
  isGrant(request) || isRefusal(request) || hasErrorKind(request.completion, 'timeout');

/** The requests so far that were sent while their lock certainly had a holder. */
export function requestsForHeldLocks({ soFar, lease }: Locks): Operation[] {
  const holds = confirmedHoldsOf(soFar(), lease);
  return soFar().operations.filter(
    ({ action, key, calledAt }) =>
      action === 'acquire' &&
      holds.some(({ grant, from, until }) => grant.key === key && from <= calledAt && calledAt < until),
  );
}

/** Gives up unless the lock has dealt with one of these requests for a held lock. */
export async function mustBeConsidered(locks: Locks, requests: readonly Operation[]): Promise<void> {
  if (!requests.some(wasConsidered))
    locks.giveUp('each request for a held lock ended in an error: `acquire` must wait or return false');
  if (requests.some((one) => isGrant(one) || isRefusal(one))) return;
  // A service that hangs times out too, but also for a free lock.
  await locks.take();
}

/** Gives up if no call of a former holder got an answer. An error counts as one: libraries throw for a lost lock. */
export function mustBeAnswered({ giveUp }: Locks, calls: readonly Operation[]): void {
  const isUnanswered = ({ completion }: Operation): boolean =>
    hasErrorKind(completion, 'timeout') || hasErrorKind(completion, 'unreachable');
  const [first] = calls;
  if (first !== undefined && calls.every(isUnanswered))
    giveUp(`no \`${first.action}\` of a former holder got an answer (${errorOf(first.completion)})`);
}

/**
 * Requests a lock that is held. A late grant is kept until one lease after its request, and then a contender asks for
 * the lock too. Resolves to the answer to the first request, once the contender is done.
 */
export async function visitAndChallenge(locks: Locks, key: string): Promise<Operation> {
  const { visit, sleep, now, lease } = locks;
  let contender: Promise<Operation> | undefined;
  const answer = await visit(key, undefined, async (grant) => {
    if (!isLateGrant(grant, lease)) return;
    await sleep(Math.max(0, grant.calledAt + lease - now()));
    contender = visit(key);
    await Promise.race([contender, sleep(lease / 3)]);
  });
  await contender;
  return answer;
}
