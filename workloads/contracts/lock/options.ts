/** What a user says about a lock. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithSession } from '../parts/client.ts';
import { duration, flag, type Stated, survives } from '../parts/promises.ts';

/** The promises and operations of `lock`. */
export interface LockOptions extends Stated<typeof fields> {
  readonly client: LockClient | HttpClient;
}

/** `token` is a fencing token. `id` is anything else that `release` needs. */
export type Grant = { readonly token?: number; readonly id?: string };

/** The name of a client, and what `acquire` has returned to it. */
export type Holder = Grant & { readonly owner: string };

interface LockClient extends WithSession {
  /** Asks for the lock `key` for `input.owner`, and may wait. Return true, `{ token }` or `{ id }` for a grant, and false if it is taken. HTTP 409 and 423 also mean that. Do not pass on other fields of an answer, whose meaning would be guessed. */
  acquire(call: ContractCall<Holder>): Promise<boolean | Grant>;
  /** The same, but the service cancels the request after `input.cancelAfterMs` milliseconds. Return false if that ends the wait: after an error, the lock may have been taken. */
  acquireAndCancel?(call: ContractCall<Holder & { readonly cancelAfterMs: number }>): Promise<boolean | Grant>;
  /** Releases the lock `key`, at the node that granted it. `input` has the `owner`, and the `token` or `id` of its grant. */
  release(call: ContractCall<Holder>): Promise<unknown>;
  /** Starts the lease of `input.owner` again, in place of what is left of it. Must return false or get HTTP 4xx if that owner has lost the lock. */
  renew?(call: ContractCall<Holder>): Promise<unknown>;
  /** Returns whether `input.owner` still holds the lock `key`. */
  isHeld?(call: ContractCall<Holder>): Promise<boolean>;
  /** Writes to what the lock `key` guards, with `input.token`. Returns false or throws if that is refused. */
  write?(call: ContractCall<Holder>): Promise<unknown>;
}

const fields = {
  /** The shortest time for which a grant lasts, counted from its request, or `'none'` if it lasts until it is released. */
  lease: z.union([z.literal('none'), duration]).describe("a duration with a unit, such as '2s', or 'none'"),
  /** The lease counts from the grant, so an owner who has waited still gets all of it. */
  leaseFromGrant: flag.optional(),
  /** The node that granted a lock renews its lease until it is released. Scenarios that wait for an expiry are then left out. */
  renewsItself: flag.optional(),
  /** What grants, the order of tokens and the newest token that `write` has seen survive on all nodes at once: `'nothing'`, a `'kill'`, or also a `'power-loss'`. */
  survives,
  /** A lock has one holder even if replicas are paused or cut off, with clients on both sides, or crash as `survives` allows. If it ends with a session, give that timeout as `lease`. */
  failsOver: flag.optional(),
  /** The longest time for which the nodes wait for a silent one before they go on without it. With `failsOver`, faults are shorter and longer than this. */
  electionTimeout: duration.optional(),
  /** A lock that is never released is free again within this time after its grant or its last renewal. After a restart, twice this time is allowed. */
  freedWithin: duration.optional(),
  /** A request for a lock that is new, released or past `freedWithin` is granted, unless another owner asks at the same time. */
  grantsWhenFree: flag.optional(),
  /** The longest time for which a lock stays free while an owner waits for it. Include the pause between two polls. */
  handsOverWithin: duration.optional(),
  /** `acquire` waits at least this long before it says that the lock is taken. */
  minWait: duration.optional(),
  /** `acquire` waits at most this long for a lock that is taken. */
  maxWait: duration.optional(),
  /** Each grant of a lock has a greater `token` than the one before. */
  tokens: flag.optional(),
  /** `acquire` waits, and those who wait at one node get the lock in the order in which they asked. */
  fair: flag.optional(),
  /** If two owners wait for each other's lock, one gets an answer within this time. At most half of the lease. */
  breaksDeadlockWithin: duration.optional(),
  /** A lease does not end early when the wall clocks are set forward. */
  toleratesClockJumps: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;

export const leaseOf = ({ lease }: Promises): number => (lease === 'none' ? Number.POSITIVE_INFINITY : lease);

/** Whether a lock ends if its owner does nothing. */
export const expires = ({ lease, renewsItself }: Promises): boolean => lease !== 'none' && !renewsItself;
