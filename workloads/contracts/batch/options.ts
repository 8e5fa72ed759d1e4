/** What a user says about a batcher. */
import { z } from 'zod';
import type { DurationText } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall } from '../parts/client.ts';
import { dependency } from '../parts/dependency.ts';
import { count, duration, flag, oneOf } from '../parts/promises.ts';

/** The promises and the operation of `batch`. */
export interface BatchOptions {
  /** The stub that receives the batches, such as `'sink'`, or one of its routes: `'sink POST /bulk'`. */
  readonly dependency: string;
  /** The longest time that an item waits for its batch to be sent, while the sink is fast. An excess of up to 250 ms goes unnoticed. */
  readonly maxWait: DurationText;
  /** The most items in one batch. Leave it out if your size only triggers a flush. */
  readonly maxSize?: number;
  /** What a successful `submit` means: the item is `'buffered'` in memory, `'persisted'` so that it survives `kill -9`, or `'delivered'` to the sink. */
  readonly acknowledges: 'buffered' | 'persisted' | 'delivered';
  /** After a batch has failed once, or after a restart, acknowledged items are sent again within this time. Required for `'persisted'`. */
  readonly redeliversWithin?: DurationText;
  /** If the sink answers HTTP 400 to every batch with a certain item, the other items are still delivered. */
  readonly isolatesBadItems?: boolean;
  /** A batch whose answer was lost is not sent again, or only with the same `idempotencyKey` of the stub. */
  readonly atMostOnce?: boolean;
  /** `submit` returns the sink's result for its own item. Have the stub put each item's key into its result. */
  readonly returnsResults?: boolean;
  readonly client: BatchClient | HttpClient;
}

interface BatchClient {
  /** Submits one item that contains the text `key`. Return false for an answer that is no acknowledgement, such as a fallback. */
  submit(call: ContractCall): Promise<unknown>;
}

export const promises = z.object({
  dependency,
  maxWait: duration,
  maxSize: count.optional(),
  acknowledges: oneOf('buffered', 'persisted', 'delivered'),
  redeliversWithin: duration.optional(),
  isolatesBadItems: flag.optional(),
  atMostOnce: flag.optional(),
  returnsResults: flag.optional(),
});

export type Promises = z.output<typeof promises>;
