/** What a user says about retries. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithSession } from '../parts/client.ts';
import { dependency } from '../parts/dependency/dependency.ts';
import { singleStatuses } from '../parts/guarded/scenario.ts';
import { count, duration, durationOrZero, flag, oneOf, type Stated } from '../parts/promises.ts';

/** The promises and the operation of `retry`. */
export interface RetryOptions extends Stated<typeof fields> {
  readonly client: RetryClient | Pick<HttpClient, 'actions'>;
}

interface RetryClient extends WithSession {
  /** Makes the service send one request to the dependency, and waits for the result. `key` is new each time. */
  call(call: ContractCall): Promise<unknown>;
  /** The same, but the service cancels the call after `input` milliseconds, as with an abort signal or a context. */
  callAndCancel?(call: ContractCall<number>): Promise<unknown>;
}

const pauseRange = z
  .union([
    durationOrZero.transform((time) => ({ least: time, most: time })),
    z.tuple([durationOrZero, durationOrZero]).transform(([least, most]) => ({ least, most })),
  ])
  .refine(({ least, most }) => least <= most);

export const retriedKinds = ['5xx', '429', 'disconnect', 'timeout'] as const;
export type Kind = (typeof retriedKinds | typeof singleStatuses)[number];

const fields = {
  /** The stub whose requests are retried, such as `'pay.example'`, or one route: `'pay.example POST /charges'`. */
  dependency,
  /** The most requests that one call causes, including the first: `retries: 2` in a library makes 3. */
  attempts: count,
  /** The failures that are retried: any of `'5xx'`, `'429'`, `'disconnect'` and `'timeout'`. `'5xx'` is short for `'500'`, `'502'`, `'503'` and `'504'`. */
  retriesOn: z
    .array(z.enum([...retriedKinds, ...singleStatuses]))
    .min(1)
    .describe(
      "a list with one or more of '5xx', '429', 'disconnect' and 'timeout', or of '500', '502', '503' and '504'",
    )
    .optional(),
  /**
   * A call gives up on a failure of `retriesOn` (default: `'503'`) only after all `attempts`, or near its `deadline`. Not with a
   * `budget`, a breaker, a bulkhead or a rate limit.
   */
  usesAllAttempts: flag.optional(),
  /** A retry has the method, path, query and body of the first attempt, and lacks none of its headers. */
  sameRequest: flag.optional(),
  /** HTTP 400, 403, 404 and 422 are not retried. */
  skipsClientErrors: flag.optional(),
  /** The shortest pause between an error response and its retry, after any jitter. */
  backoff: duration.optional(),
  /** The longest pause between a failure and its retry, apart from the wait that `Retry-After` asks for. */
  maxBackoff: duration.optional(),
  /**
   * The pause before each retry, for a backoff that grows: `['100ms', '200ms', '400ms']`. The last one also applies to later retries.
   * With jitter, give ranges: `[['0ms', '100ms'], ['0ms', '200ms']]`.
   */
  delays: z
    .array(pauseRange)
    .min(1)
    .describe("a duration or a range for each retry, such as ['100ms', ['150ms', '250ms']]")
    .optional(),
  /** The pause before the first or the second retry is random, in a range that is at least this wide. */
  jitter: duration.optional(),
  /** What the header does in HTTP 429 and 503: it is `'honored'`, honored only in `'seconds'` and not as a date, or `'ignored'`. */
  retryAfter: oneOf('honored', 'seconds', 'ignored').optional(),
  /** A longer `Retry-After` is cut to this time, or ends the call. */
  maxRetryAfter: duration.optional(),
  /** A call is answered within this time after its last attempt has failed, without another pause. */
  givesUpWithin: duration.optional(),
  /** A call is answered within this time, with all its attempts. */
  deadline: duration.optional(),
  /** All retries together are at most `burst`, plus `share` of the calls: `{ share: 0.1, burst: 10 }`. */
  budget: z
    .strictObject({ share: z.number().min(0.01).max(1), burst: z.int().min(0).max(200) })
    .describe('a `share` from 0.01 to 1 and a `burst` of at most 200, such as { share: 0.1, burst: 10 }')
    .optional(),
  /** Each call has its own idempotency key, and repeats it after a lost answer. The stub needs `idempotencyKey`. */
  idempotent: flag.optional(),
  /** There is no fallback: a call fails if it is rejected, or if each of its requests gets a server error or no answer. */
  reportsFailures: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
