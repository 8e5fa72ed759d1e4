/** What a user says about retries. */
import { z } from 'zod';
import type { DurationText } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall } from '../parts/client.ts';
import { dependency } from '../parts/dependency.ts';
import { failureKinds } from '../parts/guarded/scenario.ts';
import { count, duration, flag } from '../parts/promises.ts';

/** The promises and the operation of `retry`. */
export interface RetryOptions {
  /** The stub whose requests are retried, such as `'pay.example'`, or one route: `'pay.example POST /charges'`. */
  readonly dependency: string;
  /** The most requests that one call causes, including the first: `retries: 2` in a library makes 3. */
  readonly attempts: number;
  /** The failures that are retried: any of `'5xx'` (tried with HTTP 503), `'disconnect'` and `'timeout'`. */
  readonly retriesOn?: readonly ('5xx' | 'disconnect' | 'timeout')[];
  /** HTTP 400 is not retried. */
  readonly skipsClientErrors?: boolean;
  /** The shortest pause between an error response and its retry, after any jitter. */
  readonly backoff?: DurationText;
  /** A call is answered within this time, with all its attempts. */
  readonly deadline?: DurationText;
  /** All retries together are at most `burst`, plus `share` of the calls: `{ share: 0.1, burst: 10 }`. */
  readonly budget?: { readonly share: number; readonly burst: number };
  /** Each call has its own idempotency key, and repeats it after a lost answer. The stub needs `idempotencyKey`. */
  readonly idempotent?: boolean;
  readonly client: RetryClient | Pick<HttpClient, 'actions'>;
}

interface RetryClient {
  /** Makes the service send one request to the dependency, and waits for the result. `key` is new each time. */
  call(call: ContractCall): Promise<unknown>;
}

export const promises = z.object({
  dependency,
  attempts: count,
  retriesOn: failureKinds.optional(),
  skipsClientErrors: flag.optional(),
  backoff: duration.optional(),
  deadline: duration.optional(),
  budget: z
    .strictObject({ share: z.number().min(0.01).max(1), burst: z.int().min(0).max(200) })
    .describe('a `share` from 0.01 to 1 and a `burst` of at most 200, such as { share: 0.1, burst: 10 }')
    .optional(),
  idempotent: flag.optional(),
});

export type Promises = z.output<typeof promises>;
