/** What a user says about a sampler. */
import { z } from 'zod';
import type { DurationText } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall } from '../parts/client.ts';
import { duration, flag } from '../parts/promises.ts';

/** The promises and operations of `sampling`. Give either `share` or `size`. */
export interface SamplingOptions {
  /** The chance that an event is kept. Configure 0.05 or more for the test: a smaller share needs more events. */
  readonly share?: number;
  /** Each client node keeps a reservoir of this many of its events, from 100 to 2,000. For a shared reservoir, list only one client node. */
  readonly size?: number;
  /** The time until a kept event shows in `sample`, such as the interval of the exporter. The sample is read after it. */
  readonly visibleWithin: DurationText;
  /** Every error is kept, and `share` applies to the other events. */
  readonly keepsErrors?: boolean;
  /** Periodic traffic cannot bias the sample, as it does if every tenth event or ID is kept. */
  readonly random?: boolean;
  /** Events with the same `traceId` are all kept or all dropped, on every node and after a restart. */
  readonly consistent?: boolean;
  readonly client: SamplingClient | HttpClient;
}

interface SamplingClient {
  /** Sends one event. `id` counts up, and `traceId` has 32 random hexadecimal digits. It must also succeed for an error. */
  emit(call: ContractCall<{ id: number; traceId: string; isError: boolean }>): Promise<unknown>;
  /** Returns the `id` of each event that `node` has kept. It may include those of other nodes. */
  sample(call: ContractCall): Promise<readonly number[]>;
  /** Returns the estimated share of errors among the events of all nodes, from 0 to 1. */
  estimate?(call: ContractCall): Promise<number>;
}

export const promises = z.object({
  share: z
    .number()
    .min(0.05)
    .lt(1)
    .describe('a number from 0.05 to below 1, and configure that share for the test')
    .optional(),
  size: z
    .int()
    .min(100)
    .max(2000)
    .describe('a whole number from 100 to 2,000, and configure that size for the test')
    .optional(),
  visibleWithin: duration,
  keepsErrors: flag.optional(),
  random: flag.optional(),
  consistent: flag.optional(),
});

export type Promises = z.output<typeof promises>;
