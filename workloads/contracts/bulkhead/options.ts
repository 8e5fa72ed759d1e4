/** What a user says about a bulkhead. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithSession } from '../parts/client.ts';
import { dependency } from '../parts/dependency/dependency.ts';
import { duration, flag, type Stated } from '../parts/promises.ts';

/** The promises and the operations of `bulkhead`. */
export interface BulkheadOptions extends Stated<typeof fields> {
  readonly client: BulkheadClient | Pick<HttpClient, 'actions'>;
}

interface BulkheadClient extends WithSession {
  /** Makes the service send one request to the dependency, and waits for the result. `key` is new each time. */
  call(call: ContractCall): Promise<unknown>;
  /** The same, but the service cancels the call after `input` milliseconds, as with an abort signal or a context. */
  callAndCancel?(call: ContractCall<number>): Promise<unknown>;
  /** Calls an endpoint that must work while this pool is full, such as one with another dependency. */
  callOther?(call: ContractCall): Promise<unknown>;
}

const fields = {
  /** The stub behind the bulkhead, such as `'pay.example'`, or one route: `'pay.example POST /charges'`. */
  dependency,
  /** The size of the pool: how many requests the dependency gets at once from one node. Up to 1,000, but above 200 no promise about waiting times or order is accepted. */
  concurrency: z
    .int()
    .min(1)
    .max(1000)
    .describe('a whole number from 1 to 1,000, and configure that size for the test'),
  /** The most calls that wait for the pool. With 0, a full pool rejects at once. */
  queue: z
    .int()
    .min(0)
    .max(200)
    .describe('a whole number from 0 to 200, and configure that length for the test')
    .optional(),
  /** The longest time for which a call waits for the pool. */
  maxWait: duration.optional(),
  /** A call waits at least this long before it is rejected, unless `queue` calls are already waiting. */
  minWait: duration.optional(),
  /** While a permit is free, no call waits for longer than this. */
  admitsWithin: duration.optional(),
  /** The service's timeout for a request to the dependency. The test waits that long, to check that the permit is then returned. */
  requestTimeout: duration.optional(),
  /** Calls get their permits in the order of their arrival. */
  fifo: flag.optional(),
  /** There is no fallback: a call fails if it is rejected, or if each of its requests gets a server error or no answer. */
  reportsFailures: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
