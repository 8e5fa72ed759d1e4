/** What a user says about a load balancer. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithSession } from '../parts/client.ts';
import { dependency } from '../parts/dependency/dependency.ts';
import { count, duration, flag, type Stated } from '../parts/promises.ts';

/** The promises and the operation of `proxy`. */
export interface ProxyOptions extends Stated<typeof fields> {
  readonly client: ProxyClient | Pick<HttpClient, 'actions'>;
}

interface ProxyClient extends WithSession {
  /** Sends one request through the proxy, with `key` in its path, query or body. */
  call(call: ContractCall): Promise<unknown>;
}

const fields = {
  /** The name of a stub with at least two `replicas`. */
  backends: dependency,
  /** A backend that works again gets its share of the calls within this time. Include the longest ejection after repeated failures, slow start and any circuit breaker. */
  recovery: duration,
  /** The path of the active health checks, such as `/health`. Needs `checkInterval`, `fall` and `rise`. */
  checkPath: z
    .string()
    .regex(/^\/[^\s?]*$/)
    .describe("a path without a query, such as '/health'")
    .optional(),
  /** The longest pause between two checks of a backend. */
  checkInterval: duration.optional(),
  /** A check without an answer fails after this time. */
  checkTimeout: duration.optional(),
  /** This many failed checks in a row remove a backend. Above 1, a single failure does not. */
  fall: count.optional(),
  /** A removed backend gets no call until this many checks in a row have passed. */
  rise: count.optional(),
  /** Passive checks: this many closed connections in a row eject a backend. Needs `ejectFor`. */
  maxFails: count.optional(),
  /** The shortest ejection, or the window in which failures are counted if that is shorter. */
  ejectFor: duration.optional(),
  /** A call goes to another backend if the first one closes the connection. A retry budget is allowed for. */
  retriesElsewhere: flag.optional(),
  /** Calls are still forwarded when every backend fails its checks. */
  failsOpen: flag.optional(),
  /** The most requests that one backend has open at once. */
  maxRequests: count.optional(),
  /** Each call is answered within this time, including queueing and retries, even if all backends hang. */
  deadline: duration.optional(),
  /** One call is sent to the backends at most this often, including retries. */
  maxAttempts: count.optional(),
  /** The weight of each backend, such as `[1, 1, 1]`, with 0 for a standby. Calls that come one after another are shared like this, as far as chance allows in 600 calls. */
  weights: z
    .array(z.number().nonnegative())
    .refine((weights) => weights.some((weight) => weight > 0))
    .describe('a number for each backend, such as [2, 1, 1]')
    .optional(),
  /** Calls with the same `key` go to the same backend as long as that works, even while another one fails. Consistent hashing does that. */
  sticky: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
