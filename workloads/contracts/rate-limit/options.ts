/** What a user says about a rate limiter. */
import { z } from 'zod';
import type { DurationText } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall } from '../parts/client.ts';
import { count, duration, flag, oneOf } from '../parts/promises.ts';

/** The promises and the operations of `rateLimit`. */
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
  /** Rejected requests use up nothing. Without this, they may count towards a sliding window, and their cost towards a fixed one. */
  readonly ignoresRejected?: boolean;
  /** A new token bucket is full. Without this, it may start empty. */
  readonly startsFull?: boolean;
  /** A fixed window starts with the first request after the last window, and not by the clock. Each window is then held to `limit`. */
  readonly startsAtFirstRequest?: boolean;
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
  /** The same with a cost: it counts as `input` requests. A cost may exceed the limit. */
  consume?(call: ContractCall<number>): Promise<unknown>;
  /** Returns how many requests of `key` would be admitted now, and uses up none. */
  remaining?(call: ContractCall): Promise<number>;
  /** Returns the seconds that `key` must wait, as in `Retry-After`, or null if there is no wait. It may send a request to find out. */
  retryAfter?(call: ContractCall): Promise<number | null>;
  /** Makes the limiter forget the requests of `key`. */
  reset?(call: ContractCall): Promise<unknown>;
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
  startsFull: flag.optional(),
  startsAtFirstRequest: flag.optional(),
  survivesRestart: flag.optional(),
  failsClosed: flag.optional(),
  toleratesClockJumps: flag.optional(),
});

export type Promises = z.output<typeof promises>;
