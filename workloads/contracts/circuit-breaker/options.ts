/** What a user says about a circuit breaker. */
import { z } from 'zod';
import type { DurationText } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall } from '../parts/client.ts';
import { dependency } from '../parts/dependency.ts';
import { failureKinds } from '../parts/guarded/scenario.ts';
import { count, duration, flag } from '../parts/promises.ts';

/** The promises and the operations of `circuitBreaker`. */
export interface CircuitBreakerOptions {
  /** The stub behind the breaker, such as `'pay.example'`, or one route: `'pay.example POST /charges'`. */
  readonly dependency: string;
  /** What counts as a failure: any of `'5xx'` (tried with HTTP 503), `'disconnect'` and `'timeout'`. */
  readonly opensOn: readonly ('5xx' | 'disconnect' | 'timeout')[];
  /** The circuit opens after this many failures in a row, or within `window` if that is given. Give this or `failureRate`. */
  readonly failures?: number;
  /** The circuit opens when this share of the calls in `window` has failed, such as 0.5. */
  readonly failureRate?: number;
  /** `failureRate` applies only if the window has this many calls. */
  readonly minimumCalls?: number;
  /** What the breaker remembers: a time, or a number of calls. */
  readonly window?: DurationText | number;
  /** How long the circuit stays open before a trial call. */
  readonly resetTimeout: DurationText;
  /** The upper limit, if that time grows after a failed trial, has jitter or is rounded. */
  readonly maxResetTimeout?: DurationText;
  /** The most calls that a half-open circuit admits before one has succeeded. */
  readonly trials?: number;
  /** After this many successful trials, the circuit is closed and has forgotten its failures. Not with `rampsUp`. */
  readonly closesAfter?: number;
  /** One failed trial opens the circuit again, even if there are more `trials`, or some of `closesAfter` have succeeded. */
  readonly reopensAtOnce?: boolean;
  /** A call that began before the circuit opened does not close it by succeeding. Calls must be able to overlap. */
  readonly ignoresLateSuccess?: boolean;
  /** After a successful trial, some calls may still be rejected for a few seconds. */
  readonly rampsUp?: boolean;
  /** HTTP 400 does not count as a failure. */
  readonly ignoresClientErrors?: boolean;
  readonly client: CircuitBreakerClient | Pick<HttpClient, 'actions'>;
}

interface CircuitBreakerClient {
  /** Makes the service send one request to the dependency, and waits for the result. `key` is new each time. */
  call(call: ContractCall): Promise<unknown>;
  /** The same, but the service cancels the call after `input` milliseconds, as with an abort signal or a context. */
  callAndCancel?(call: ContractCall<number>): Promise<unknown>;
  /** Calls an endpoint that must work while this circuit is open, such as one with another dependency. */
  callOther?(call: ContractCall): Promise<unknown>;
}

export const promises = z.object({
  dependency,
  opensOn: failureKinds,
  failures: count.optional(),
  failureRate: z.number().gt(0).lt(1).describe('a share above 0 and below 1, such as 0.5').optional(),
  minimumCalls: count.optional(),
  window: z
    .union([
      duration.transform((time) => ({ time, calls: undefined })),
      count.transform((calls) => ({ time: undefined, calls })),
    ])
    .describe("a duration such as '2s', or a number of calls")
    .optional(),
  resetTimeout: duration,
  maxResetTimeout: duration.optional(),
  trials: count.optional(),
  closesAfter: count.optional(),
  ignoresLateSuccess: flag.optional(),
  reopensAtOnce: flag.optional(),
  rampsUp: flag.optional(),
  ignoresClientErrors: flag.optional(),
});

export type Promises = z.output<typeof promises>;
