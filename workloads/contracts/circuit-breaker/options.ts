/** What a user says about a circuit breaker. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithSession } from '../parts/client.ts';
import { dependency } from '../parts/dependency/dependency.ts';
import { failureKinds } from '../parts/guarded/scenario.ts';
import { count, duration, flag, type Stated } from '../parts/promises.ts';

/** The promises and the operations of `circuitBreaker`. */
export interface CircuitBreakerOptions extends Stated<typeof fields> {
  readonly client: CircuitBreakerClient | Pick<HttpClient, 'actions'>;
}

interface CircuitBreakerClient extends WithSession {
  /** Makes the service send one request to the dependency, and waits for the result. `key` is new each time. */
  call(call: ContractCall): Promise<unknown>;
  /** The same, but the service cancels the call after `input` milliseconds, as with an abort signal or a context. */
  callAndCancel?(call: ContractCall<number>): Promise<unknown>;
  /** Calls an endpoint that must work while this circuit is open, such as one with another dependency. */
  callOther?(call: ContractCall): Promise<unknown>;
}

const fields = {
  /** The stub behind the breaker, such as `'pay.example'`, or one route: `'pay.example POST /charges'`. */
  dependency,
  /** What counts as a failure: any of `'5xx'`, `'disconnect'` and `'timeout'`. `'5xx'` is short for `'500'`, `'502'`, `'503'` and `'504'`. */
  opensOn: failureKinds,
  /** The circuit opens after this many failures in a row, or within `window` if that is given. Give this or `failureRate`. */
  failures: count.optional(),
  /** The circuit opens when this share of the calls in `window` has failed, such as 0.5. */
  failureRate: z.number().gt(0).lt(1).describe('a share above 0 and below 1, such as 0.5').optional(),
  /** `failureRate` applies only if the window has this many calls. */
  minimumCalls: count.optional(),
  /** What the breaker remembers: a time, or a number of calls. */
  window: z
    .union([
      duration.transform((time) => ({ time, calls: undefined })),
      count.transform((calls) => ({ time: undefined, calls })),
    ])
    .describe("a duration such as '2s', or a number of calls")
    .optional(),
  /** How long the circuit stays open before a trial call. */
  resetTimeout: duration,
  /** The upper limit, if that time grows after a failed trial, has jitter or is rounded. */
  maxResetTimeout: duration.optional(),
  /** The most calls that a half-open circuit admits before one has succeeded. */
  trials: count.optional(),
  /** After this many successful trials, the circuit is closed and has forgotten its failures. Not with `rampsUp`. */
  closesAfter: count.optional(),
  /** A call that began before the circuit opened does not close it by succeeding. Calls must be able to overlap. */
  ignoresLateSuccess: flag.optional(),
  /** One failed trial opens the circuit again, even if there are more `trials`, or some of `closesAfter` have succeeded. */
  reopensAtOnce: flag.optional(),
  /** After a successful trial, some calls may still be rejected for a few seconds. */
  rampsUp: flag.optional(),
  /** HTTP 400, 403, 404 and 422 do not count as failures. */
  ignoresClientErrors: flag.optional(),
  /** There is no fallback: a call fails if it is rejected, or if each of its requests gets a server error or no answer. */
  reportsFailures: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
