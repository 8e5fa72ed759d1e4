/** What a user says about a rate limiter. */
import { z } from 'zod';
import type { DurationText } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall } from '../parts/client.ts';
import { count, duration, flag, oneOf } from '../parts/promises.ts';

/** The promises and the operation of `rateLimit`. */
export interface RateLimitOptions {
  /** GCRA and a leaky bucket count as `'token-bucket'`. A sliding window is a `'sliding-log'` if it is exact, and a `'sliding-counter'` if it weights the previous window. */
  readonly algorithm: 'token-bucket' | 'fixed-window' | 'sliding-log' | 'sliding-counter';
  /** The number of requests that are allowed in each `per`. */
  readonly limit: number;
  /** The length of the window, or the time in which a bucket gains `limit` tokens. */
  readonly per: DurationText;
  /** How many requests a full bucket admits at once. Required for a token bucket, and only for that. */
  readonly burst?: number;
  /** Whether each `'user'` has a limit, or there is one `'global'` limit. */
  readonly scope: 'user' | 'global';
  /** The nodes share the limit. If `false`, each has all of it. Required if several nodes take requests. */
  readonly shared?: boolean;
  /** The count may be wrong by this many requests, as when nodes borrow tokens in batches. */
  readonly tolerance?: number;
  /** The limiter's time advances in steps of this length, as with a refill timer or timestamps in whole seconds. */
  readonly tick?: DurationText;
  /** Rejected requests do not count towards a sliding window. With the other algorithms they never do. */
  readonly ignoresRejected?: boolean;
  /** A used limit stays used when the nodes that take requests are killed. */
  readonly survivesRestart?: boolean;
  /** The limit holds while the nodes that take no requests, such as Redis, are down. */
  readonly failsClosed?: boolean;
  /** The limit is not affected when the wall clock jumps. */
  readonly toleratesClockJumps?: boolean;
  readonly client: RateLimitClient | HttpClient;
}

interface RateLimitClient {
  /** Sends one request as the user `key`. It was rejected if it gets HTTP 429 or returns false. */
  request(call: ContractCall): Promise<unknown>;
}

export const promises = z.object({
  algorithm: oneOf('token-bucket', 'fixed-window', 'sliding-log', 'sliding-counter'),
  limit: count,
  per: duration,
  burst: count.optional(),
  scope: oneOf('user', 'global'),
  shared: flag.optional(),
  tolerance: count.optional(),
  tick: duration.optional(),
  ignoresRejected: flag.optional(),
  survivesRestart: flag.optional(),
  failsClosed: flag.optional(),
  toleratesClockJumps: flag.optional(),
});

export type Promises = z.output<typeof promises>;
