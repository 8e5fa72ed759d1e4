/** What a user says about a load balancer. */
import { z } from 'zod';
import type { DurationText } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall } from '../parts/client.ts';
import { dependency } from '../parts/dependency.ts';
import { count, duration, flag } from '../parts/promises.ts';

/** The promises and the operation of `proxy`. */
export interface ProxyOptions {
  /** The name of a stub with at least two `replicas`. */
  readonly backends: string;
  /** A backend that works again gets its share of the calls within this time. Include the longest ejection after repeated failures, slow start and any circuit breaker. */
  readonly recovery: DurationText;
  /** The path of the active health checks, such as `/health`. Needs `checkInterval`, `fall` and `rise`. */
  readonly checkPath?: string;
  /** The longest pause between two checks of a backend. */
  readonly checkInterval?: DurationText;
  /** A check without an answer fails after this time. */
  readonly checkTimeout?: DurationText;
  /** This many failed checks in a row remove a backend. Above 1, a single failure does not. */
  readonly fall?: number;
  /** A removed backend gets no call until this many checks in a row have passed. */
  readonly rise?: number;
  /** Passive checks: this many closed connections in a row eject a backend. Needs `ejectFor`. */
  readonly maxFails?: number;
  /** The shortest ejection, or the window in which failures are counted if that is shorter. */
  readonly ejectFor?: DurationText;
  /** A call goes to another backend if the first one closes the connection. A retry budget is allowed for. */
  readonly retriesElsewhere?: boolean;
  /** Calls are still forwarded when every backend fails its checks. */
  readonly failsOpen?: boolean;
  /** The most requests that one backend has open at once. */
  readonly maxRequests?: number;
  /** Each call is answered within this time, including queueing and retries, even if all backends hang. */
  readonly deadline?: DurationText;
  /** One call is sent to the backends at most this often, including retries. */
  readonly maxAttempts?: number;
  /** The weight of each backend, such as `[1, 1, 1]`, with 0 for a standby. Calls that come one after another are shared like this, as far as chance allows in 600 calls. */
  readonly weights?: readonly number[];
  /** Calls with the same `key` go to the same backend as long as that works, even while another one fails. Consistent hashing does that. */
  readonly sticky?: boolean;
  readonly client: ProxyClient | Pick<HttpClient, 'actions'>;
}

interface ProxyClient {
  /** Sends one request through the proxy, with `key` in its path, query or body. */
  call(call: ContractCall): Promise<unknown>;
}

export const promises = z.object({
  backends: dependency,
  recovery: duration,
  checkPath: z
    .string()
    .regex(/^\/[^\s?]*$/)
    .describe("a path without a query, such as '/health'")
    .optional(),
  checkInterval: duration.optional(),
  checkTimeout: duration.optional(),
  fall: count.optional(),
  rise: count.optional(),
  maxFails: count.optional(),
  ejectFor: duration.optional(),
  retriesElsewhere: flag.optional(),
  failsOpen: flag.optional(),
  maxRequests: count.optional(),
  deadline: duration.optional(),
  maxAttempts: count.optional(),
  weights: z
    .array(z.number().nonnegative())
    .refine((weights) => weights.some((weight) => weight > 0))
    .describe('a number for each backend, such as [2, 1, 1]')
    .optional(),
  sticky: flag.optional(),
});

export type Promises = z.output<typeof promises>;
