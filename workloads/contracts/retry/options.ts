/** What a user says about retries. */
import { z } from 'zod';
import { type DurationText, parseDuration } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall } from '../parts/client.ts';
import { dependency } from '../parts/dependency.ts';
import { count, duration, flag, oneOf } from '../parts/promises.ts';

/** The promises and the operation of `retry`. */
export interface RetryOptions {
  /** The stub whose requests are retried, such as `'pay.example'`, or one route: `'pay.example POST /charges'`. */
  readonly dependency: string;
  /** The most requests that one call causes, including the first: `retries: 2` in a library makes 3. */
  readonly attempts: number;
  /** The failures that are retried: any of `'5xx'` (tried with HTTP 503), `'429'`, `'disconnect'` and `'timeout'`. */
  readonly retriesOn?: readonly ('5xx' | '429' | 'disconnect' | 'timeout')[];
  /**
   * A call gives up on a failure of `retriesOn` (default: `'5xx'`) only after all `attempts`, or near its `deadline`. Not with a
   * `budget`, a breaker, a bulkhead or a rate limit.
   */
  readonly usesAllAttempts?: boolean;
  /** A retry has the method, path, query and body of the first attempt, and lacks none of its headers. */
  readonly sameRequest?: boolean;
  /** HTTP 400 is not retried. */
  readonly skipsClientErrors?: boolean;
  /** The shortest pause between an error response and its retry, after any jitter. */
  readonly backoff?: DurationText;
  /** The longest pause between a failure and its retry, apart from the wait that `Retry-After` asks for. */
  readonly maxBackoff?: DurationText;
  /**
   * The pause before each retry, for a backoff that grows: `['100ms', '200ms', '400ms']`. The last one also applies to later retries.
   * With jitter, give ranges: `[['0ms', '100ms'], ['0ms', '200ms']]`.
   */
  readonly delays?: readonly (DurationText | readonly [DurationText, DurationText])[];
  /** The pause before the first or the second retry is random, in a range that is at least this wide. */
  readonly jitter?: DurationText;
  /** What the header does in HTTP 429 and 503: it is `'honored'`, honored only in `'seconds'` and not as a date, or `'ignored'`. */
  readonly retryAfter?: 'honored' | 'seconds' | 'ignored';
  /** A longer `Retry-After` is cut to this time, or ends the call. */
  readonly maxRetryAfter?: DurationText;
  /** A call is answered within this time after its last attempt has failed, without another pause. */
  readonly givesUpWithin?: DurationText;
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
  /** The same, but the service cancels the call after `input` milliseconds, as with an abort signal or a context. */
  callAndCancel?(call: ContractCall<number>): Promise<unknown>;
}

const pause = z.string().transform(parseDuration).pipe(z.number().min(0));
const pauseRange = z
  .union([
    pause.transform((time) => ({ least: time, most: time })),
    z.tuple([pause, pause]).transform(([least, most]) => ({ least, most })),
  ])
  .refine(({ least, most }) => least <= most);

export const retriedKinds = ['5xx', '429', 'disconnect', 'timeout'] as const;
export type Kind = (typeof retriedKinds)[number];

export const promises = z.object({
  dependency,
  attempts: count,
  retriesOn: z
    .array(z.enum(retriedKinds))
    .min(1)
    .describe("a list with one or more of '5xx', '429', 'disconnect' and 'timeout'")
    .optional(),
  usesAllAttempts: flag.optional(),
  sameRequest: flag.optional(),
  skipsClientErrors: flag.optional(),
  backoff: duration.optional(),
  maxBackoff: duration.optional(),
  delays: z
    .array(pauseRange)
    .min(1)
    .describe("a duration or a range for each retry, such as ['100ms', ['150ms', '250ms']]")
    .optional(),
  jitter: duration.optional(),
  retryAfter: oneOf('honored', 'seconds', 'ignored').optional(),
  maxRetryAfter: duration.optional(),
  givesUpWithin: duration.optional(),
  deadline: duration.optional(),
  budget: z
    .strictObject({ share: z.number().min(0.01).max(1), burst: z.int().min(0).max(200) })
    .describe('a `share` from 0.01 to 1 and a `burst` of at most 200, such as { share: 0.1, burst: 10 }')
    .optional(),
  idempotent: flag.optional(),
});

export type Promises = z.output<typeof promises>;
