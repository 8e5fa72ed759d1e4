/** Reads from a history who held which lock, and when that is certain. */
import { numberIn } from '../../../checkers/coordination/fields.ts';
import { precedes } from '../../../harness/core/history/precedes.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { History, Nanos, Operation } from '../../../harness/core/model/types.ts';
import { groupBy, groupsOf } from '../../../harness/core/util/groups.ts';
import { endOf } from '../parts/history.ts';
import type { Grant, Holder } from './options.ts';

export interface Hold extends Holder {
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

export const holderOf = ({ input, completion: { type, output } }: Operation): Holder => ({
  ...(input as Holder),
  ...(type === 'ok' && typeof output === 'object' && (output as Grant)),
});

/** Clocks run at different rates, and stores round their deadlines. */
export const earliestExpiry = ({ calledAt }: Operation, lease: Nanos): Nanos =>
  calledAt + 0.99 * lease - milliseconds(2);

export const requestsByLock = ({ operations }: History): readonly [Operation, ...Operation[]][] =>
  groupsOf(
    operations.filter(({ action }) => action === 'acquire'),
    ({ key = '' }) => key,
  );

export function holdsOf({ operations }: History, lease: Nanos): Hold[] {
  const releases = groupBy(
    operations.filter(({ action }) => action === 'release'),
    ({ key }) => key,
  );
  const requests = groupBy(
    operations.filter(({ action }) => action === 'acquire'),
    (request) => holderOf(request).owner,
  );
  return operations.filter(isGrant).map((grant) => {
    const holder = holderOf(grant);
    const release = releases.get(grant.key)?.find((one) => mayEnd(one, grant));
    const until = Math.min(earliestExpiry(grant, lease), release?.calledAt ?? Number.POSITIVE_INFINITY);
    const nextRequest = requests.get(holder.owner)?.find(({ index, key }) => index > grant.index && key !== grant.key);
    return { ...holder, grant, release, nextRequest, from: endOf(grant), until };
  });
}

/** A shrunk run repeats the recorded token or ID, which may then be that of another owner. */
function mayEnd(release: Operation, grant: Operation): boolean {
  if (release.completion.type !== 'info' && precedes(release, grant)) return false;
  const [one, other] = [holderOf(release), holderOf(grant)];
  return (['owner', 'token', 'id'] as const).some((field) => one[field] !== undefined && one[field] === other[field]);
}

/** Whether `one` began before `other` can have ended. If so, it did not come after it. */
export const cannotFollow = (one: Hold, other: Hold): boolean => one.from < other.until;

/** The holds of one lock by two owners, in both orders. */
export const rivalsIn = (holds: readonly Hold[]): (readonly [Hold, Hold])[] =>
  groupsOf(holds, ({ grant }) => grant.key ?? '').flatMap((ofLock) =>
    ofLock.flatMap((one) => ofLock.filter(({ owner }) => owner !== one.owner).map((other) => [one, other] as const)),
  );
