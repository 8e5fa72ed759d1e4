/** Reads from a history who held which lock, and when that is certain. */
import { numberIn } from '../../../checkers/coordination/fields.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { History, Nanos, Operation } from '../../../harness/core/model/types.ts';
import type { Grant, Holder } from './options.ts';

export interface Hold extends Holder {
  readonly grant: Operation;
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

export function holdsOf({ operations }: History, lease: Nanos): Hold[] {
  return operations.filter(isGrant).map((grant) => {
    const releases = operations.filter((other) => mayEnd(other, grant)).map(({ calledAt }) => calledAt);
    const until = Math.min(earliestExpiry(grant, lease), ...releases);
    return { ...holderOf(grant), grant, from: grant.returnedAt as Nanos, until };
  });
}

/** A shrunk run repeats the recorded token or ID, which may then be that of another owner. */
function mayEnd(release: Operation, grant: Operation): boolean {
  if (release.action !== 'release' || release.key !== grant.key) return false;
  if (release.completion.type !== 'info' && Number(release.returnedAt) < grant.calledAt) return false;
  const [one, other] = [holderOf(release), holderOf(grant)];
  return (['owner', 'token', 'id'] as const).some((field) => one[field] !== undefined && one[field] === other[field]);
}

/** Whether `one` began before `other` can have ended. If so, it did not come after it. */
export const cannotFollow = (one: Hold, other: Hold): boolean => one.from < other.until;

/** The holds of one lock by two owners, in both orders. */
export const rivalsIn = (holds: readonly Hold[]): (readonly [Hold, Hold])[] =>
  holds.flatMap((one) =>
    holds
      .filter(({ grant, owner }) => grant.key === one.grant.key && owner !== one.owner)
      .map((other) => [one, other] as const),
  );
