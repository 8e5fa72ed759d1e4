/** Reads from a history who held which lock, and when that is certain. */

import { numberIn } from '#checkers/coordination/fields';
import { precedes } from '#harness/core/history/precedes';
import type { Interval } from '#harness/core/measure/phases';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import { groupBy, groupsOf } from '#harness/core/util/groups';
import { firstAfter, largestSoFar } from '#harness/core/util/sorted';
import { endOf, injected, isOk } from '../../parts/history.ts';
import { never } from '../../parts/intervals.ts';
import { remembered } from '../../parts/remembered.ts';
import type { Cancellation } from '../../parts/sequences/cancellation.ts';
import type { Grant, Holder } from '../options.ts';

export interface Hold extends Holder {
  /** The answer that proves it: that of `acquire`, `renew` or `isHeld`. */
  readonly grant: Operation;
  readonly release: Operation | undefined;
  /** Its owner's request for a second lock. */
  readonly nextRequest: Operation | undefined;
  /** The latest time at which it can have begun. */
  readonly from: Nanos;
  /** The earliest time at which it can have ended. */
  readonly until: Nanos;
}

export const isGrant = ({ action, completion }: Operation): boolean =>
  action === 'acquire' && completion.type === 'ok' && completion.output !== false;

export const isRefusal = ({ action, completion: { type, output = null } }: Operation): boolean =>
  action === 'acquire' && (type === 'ok' ? output === false : [409, 423].includes(numberIn(output, 'status') ?? 0));

export function holderOf({ input, completion: { type, output } }: Operation): Holder {
  const { cancelAfterMs: _, ...holder } = input as Holder & Partial<Cancellation>;
  return Object.assign(holder, type === 'ok' && typeof output === 'object' ? (output as Grant) : {});
}

/** Clocks run at different rates, and stores round their deadlines. */
export const earliestExpiry = ({ calledAt }: Pick<Operation, 'calledAt'>, lease: Nanos): Nanos =>
  calledAt + 0.99 * lease - milliseconds(2);

export const requestsByLock = ({ operations }: History): readonly [Operation, ...Operation[]][] =>
  groupsOf(
    operations.filter(({ action }) => action === 'acquire'),
    ({ key = '' }) => key,
  );

/** The holds that began with `acquire`. */
export const holdsOf = (history: History, lease: Nanos): Hold[] =>
  confirmedHoldsOf(history, lease).filter(({ grant }) => isGrant(grant));

/** Also those that a renewal or `isHeld` has confirmed. */
export const confirmedHoldsOf = remembered((history: History, lease: Nanos): readonly Hold[] => {
  const granted = new Set(history.operations.filter(isGrant).map(identityOf));
  const pauses = injected(history, 'pause');
  // `isHeld` may read a flag that only the next renewal clears.
  const mayBeOutdated = (one: Operation): boolean =>
    one.action === 'isHeld' &&
    pauses.some(
      ({ nodes, from, until }) => nodes.includes(one.node) && endOf(one) >= from && one.calledAt < until + lease,
    );
  const answers = history.operations.filter(
    (one) => isGrant(one) || (isConfirmation(one) && granted.has(identityOf(one)) && !mayBeOutdated(one)),
  );
  return holdsFrom(answers, history, lease);
});

export const asksToConfirm = ({ action }: Operation): boolean => action === 'renew' || action === 'isHeld';

export const isConfirmation = (one: Operation): boolean =>
  asksToConfirm(one) && isOk(one) && one.completion.output !== false;

export const mayHaveRenewed = ({ action, completion }: Operation): boolean =>
  action === 'renew' && completion.type !== 'fail';

/** Equal for a grant and for what its owner does with it. */
export const identityOf = (operation: Operation): string => credentialsOf(operation).join();

/** Whether `one` began before `other` can have ended. If so, it did not come after it. */
export const cannotFollow = (one: Hold, other: Hold): boolean => one.from < other.until;

export const certainSpan = ({ from, until }: Hold): Interval => ({ from, to: until });

/** During and after a fault, a lock may be slow, or refuse in order to be safe. */
export const beforeFaults = ({ operations, faults }: History): Operation[] =>
  operations.filter((one) => endOf(one) < (faults[0]?.from ?? never));

export const byLock = (holds: readonly Hold[]): readonly [Hold, ...Hold[]][] =>
  groupsOf(holds, ({ grant }) => grant.key ?? '');

function holdsFrom(answers: readonly Operation[], { operations }: History, lease: Nanos): Hold[] {
  const releaseOf = releaseFinder(operations.filter(({ action }) => action === 'release'));
  const nextRequests = requestsForOtherLocks(operations);
  return answers.map((grant) => {
    const release = releaseOf(grant);
    const expiry = grant.action === 'isHeld' ? grant.calledAt : earliestExpiry(grant, lease);
    const until = Math.min(expiry, release?.calledAt ?? never);
    // With the spread first, V8 gives each object a hidden class of its own, which slows down long histories.
    return { grant, ...holderOf(grant), release, nextRequest: nextRequests.get(grant), from: endOf(grant), until };
  });
}

function credentialsOf(operation: Operation): string[] {
  const holder = holderOf(operation);
  const fields = (['owner', 'token', 'id'] as const).filter((field) => holder[field] !== undefined);
  return fields.map((field) => `${operation.key} ${field} ${holder[field]}`);
}

/**
 * Returns a function that gives the first release that may end a grant. One matching credential is enough: a shrunk run repeats the
 * recorded token or ID, which may then be that of another owner.
 */
function releaseFinder(releases: readonly Operation[]): (grant: Operation) => Operation | undefined {
  const isPending = ({ completion }: Operation): boolean => completion.type === 'info';
  const uses = releases.flatMap((release) => credentialsOf(release).map((credential) => ({ credential, release })));
  const lastToEnd = new Map<string, Operation[]>();
  for (const [credential, same] of groupBy(uses, (use) => use.credential)) {
    const own = same.map(({ release }) => release);
    lastToEnd.set(
      credential,
      largestSoFar(own, (one) => (isPending(one) ? never : endOf(one))),
    );
  }
  return (grant) => {
    const isOver = (release: Operation): boolean => !isPending(release) && precedes(release, grant);
    return credentialsOf(grant)
      .flatMap((credential) => firstAfter(lastToEnd.get(credential) ?? [], isOver) ?? [])
      .sort((a, b) => a.index - b.index)[0];
  };
}

/** For each request, the next one of its owner for another lock. */
function requestsForOtherLocks(operations: readonly Operation[]): Map<Operation, Operation | undefined> {
  const found = new Map<Operation, Operation | undefined>();
  const nextByOwner = new Map<string, Operation>();
  for (const request of operations.filter(({ action }) => action === 'acquire').reverse()) {
    const { owner } = holderOf(request);
    const next = nextByOwner.get(owner);
    if (next !== undefined) found.set(request, next.key === request.key ? found.get(next) : next);
    nextByOwner.set(owner, request);
  }
  return found;
}
