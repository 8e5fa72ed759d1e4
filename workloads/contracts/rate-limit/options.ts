/** What a user says about a rate limiter. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithSession } from '../parts/client.ts';
import { count, duration, flag, oneOf, type Stated } from '../parts/promises.ts';

/** The promises and the operations of `rateLimit`. */
export interface RateLimitOptions extends Stated<typeof fields> {
  readonly client: RateLimitClient | HttpClient;
}

interface RateLimitClient extends WithSession {
  /** Sends one request as the user `key`. It was rejected if it gets HTTP 429 or returns false. */
  request(call: ContractCall): Promise<unknown>;
  /** The same with a cost: it counts as `input` requests. A cost may exceed the limit. */
  consume?(call: ContractCall<number>): Promise<unknown>;
  /** Like `request`, but the service cancels it after `input` milliseconds. Unless it is admitted, it may or may not count. */
  requestAndCancel?(call: ContractCall<number>): Promise<unknown>;
  /** Returns how many requests of `key` would be admitted now, and uses up none. */
  remaining?(call: ContractCall): Promise<number>;
  /** Returns the seconds that `key` must wait, as in `Retry-After`, or null if there is no wait. It may send a request to find out. */
  retryAfter?(call: ContractCall): Promise<number | null>;
  /** Makes the limiter forget the requests of `key`. */
  reset?(call: ContractCall): Promise<unknown>;
}

const fields = {
  /** GCRA and a leaky bucket count as `'token-bucket'`. A sliding window is a `'sliding-log'` if it is exact, and a `'sliding-counter'` if it weights the previous window. */
  algorithm: oneOf('token-bucket', 'fixed-window', 'sliding-log', 'sliding-counter'),
  /** The number of requests that are allowed in each `per`. */
  limit: count,
  /** The length of the window, or the time in which a bucket gains `limit` tokens. */
  per: duration,
  /** How many requests a full bucket admits at once. Required for a token bucket, and only for that. */
  burst: count.optional(),
  /** Whether each `'user'` has a limit, or there is one `'global'` limit. */
  scope: oneOf('user', 'global'),
  /** The nodes share the limit. If `false`, each has all of it. Required if several nodes take requests. */
  shared: flag.optional(),
  /** The count may be wrong by this many requests, as when nodes borrow tokens in batches. */
  tolerance: count.optional(),
  /** The limiter's time advances in steps of this length, as with a refill timer or timestamps in whole seconds. */
  tick: duration.optional(),
  /** Rejected requests use up nothing. Without this, they may count towards a sliding window, and their cost towards a fixed one. */
  ignoresRejected: flag.optional(),
  /** A new token bucket is full. Without this, it may start empty. */
  startsFull: flag.optional(),
  /** A fixed window starts with the first request after the last window, and not by the clock. Each window is then held to `limit`. */
  startsAtFirstRequest: flag.optional(),
  /** A used limit stays used when the nodes that take requests are killed. */
  survivesRestart: flag.optional(),
  /** The limit holds while the nodes that take no requests, such as Redis, are down. */
  failsClosed: flag.optional(),
  /** The limit is not affected when the wall clock jumps. */
  toleratesClockJumps: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
