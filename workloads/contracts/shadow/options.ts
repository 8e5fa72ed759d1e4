/** What a user says about a service that mirrors its traffic. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithHooks, WithSession } from '../parts/client.ts';
import { dependency } from '../parts/dependency/dependency.ts';
import { count, duration, flag, type Stated } from '../parts/promises.ts';

/** The promises, the operation and the hook of `shadow`. */
export interface ShadowOptions extends WithHooks<ShadowHooks>, Stated<typeof fields> {
  readonly client: ShadowClient | Pick<HttpClient, 'actions'>;
}

interface ShadowClient extends WithSession {
  /** Sends one request with `key` in its path, query or body, and returns the body of the answer. */
  call(call: ContractCall): Promise<unknown>;
}

interface ShadowHooks {
  /** Returns how many differences have been reported so far, including errors of the shadow. Let the two stubs differ only in what the comparison should ignore. */
  divergences?(call: ContractCall): Promise<unknown>;
}

const fields = {
  /** The host of the stub whose answers the clients get. */
  production: dependency,
  /** The host of the stub that gets the copies. */
  shadow: dependency,
  /** The share of the calls that are copied, from 0.001 to 1. Below 0.1, calls are sent 16 at a time, a share that is off by less than a factor of 3 may pass, and the copies may not fill a pool. */
  share: z.number().min(0.001).max(1).describe('a number from 0.001 to 1'),
  /** A shadow that hangs delays a call by at most this time. */
  addedDelay: duration,
  /** A copy has the method, path, query and body of the request to production. */
  exactCopies: flag.optional(),
  /** No call is copied more often than it is sent to production, even if its copy fails. */
  copiesOnce: flag.optional(),
  /** The most copies that are open at once. */
  maxCopies: count.max(500).describe('a whole number from 1 to 500').optional(),
  /** The top-level fields of the JSON answer in which a difference is reported, such as `['total']`. Needs the hook `divergences`. */
  compares: z
    .array(z.string().min(1))
    .min(1)
    .max(20)
    .describe("a list of 1 to 20 fields, such as ['total']")
    .optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
