/** What a user says about a sampler. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithSession } from '../parts/client.ts';
import { duration, flag, type Stated } from '../parts/promises.ts';

/** The promises and operations of `sampling`. Give either `share` or `size`. */
export interface SamplingOptions extends Stated<typeof fields> {
  readonly client: SamplingClient | HttpClient;
}

interface SamplingClient extends WithSession {
  /** Sends one event. `id` counts up, and `traceId` has 32 random hexadecimal digits. It must also succeed for an error. With `followsParent`, some events have the decision of their caller as `parentSampled`. */
  emit(
    call: ContractCall<{ id: number; traceId: string; isError: boolean; parentSampled?: boolean }>,
  ): Promise<unknown>;
  /** Returns the `id` of each event that `node` has kept. It may include those of other nodes. */
  sample(call: ContractCall): Promise<readonly number[]>;
  /** Returns the estimated share of errors among the events of all nodes, from 0 to 1. */
  estimate?(call: ContractCall): Promise<number>;
}

const fields = {
  /** The chance that an event is kept. From 0 to 1. Below 0.05, a run has 20,000 events: it finds a share of 0.01 that is halved, and one of 0.001 that is tripled or rounded to 0. Below that, it finds only a share that is too large. */
  share: z.number().min(0).max(1).describe('a number from 0 to 1').optional(),
  /** Each client node keeps a reservoir of this many of its events, from 100 to 2,000. For a shared reservoir, list only one client node. */
  size: z
    .int()
    .min(100)
    .max(2000)
    .describe('a whole number from 100 to 2,000, and configure that size for the test')
    .optional(),
  /** The time until a kept event shows in `sample`, such as the interval of the exporter. The sample is read after it. */
  visibleWithin: duration,
  /** Every error is kept, and `share` applies to the other events. */
  keepsErrors: flag.optional(),
  /** Periodic traffic cannot bias the sample, as it does if every tenth event or ID is kept. */
  random: flag.optional(),
  /** Events with the same `traceId` are all kept or all dropped, on every node and after a restart. */
  consistent: flag.optional(),
  /** An event with `parentSampled` is kept if that is true, and dropped if it is false. `share` applies to the events without it. */
  followsParent: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
