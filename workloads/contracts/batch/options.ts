/** What a user says about a batcher. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithSession } from '../parts/client.ts';
import { dependency } from '../parts/dependency/dependency.ts';
import { count, duration, flag, oneOf, type Stated } from '../parts/promises.ts';

/** The promises and the operations of `batch`. */
export interface BatchOptions extends Stated<typeof fields> {
  readonly client: BatchClient | HttpClient;
}

interface BatchClient extends WithSession {
  /** Submits one item that contains the text `key`. Return false for an answer that is no acknowledgement, such as a fallback. With `'delivered'`, one key is submitted repeatedly. */
  submit(call: ContractCall): Promise<unknown>;
  /** Sends all acknowledged items now, and returns when the sink has answered their batches. Leave it out if your flush does not wait, or sends only one batch. */
  flush?(call: ContractCall): Promise<unknown>;
}

export const largestBatch = 1000;

const fields = {
  /** The stub that receives the batches, such as `'sink'`, or one of its routes: `'sink POST /bulk'`. */
  dependency,
  /** The longest time that an item waits for its batch to be sent, while the sink is fast. After a slow batch, it counts from the sink's answer. An excess of up to 250 ms goes unnoticed. */
  maxWait: duration,
  /** The most items in one batch, up to 1,000. Above 100, `maxWait` must leave time to fill it. If your size only triggers a flush, give it as `flushesAt` instead. */
  maxSize: count.optional(),
  /** A batch with this many items is sent without waiting for the timer, once the sink has answered the earlier ones. Configure a `maxWait` of 1 s or more to see the difference. */
  flushesAt: count
    .max(largestBatch)
    .describe('a whole number from 1 to 1,000, and configure that size for the test')
    .optional(),
  /** Items are collected: batches that are not full are at least this far apart, unless `flush` is called. Give the interval or linger time. A batch is full with `flushesAt` items, or else `maxSize`. */
  minInterval: duration.optional(),
  /** The most batches that wait for the sink's answer at once, not counting retries. */
  maxInFlight: count.max(10).describe('a whole number from 1 to 10, and configure that limit for the test').optional(),
  /** An item that was acknowledged before another was submitted is sent before it, not counting retries. Needs `maxInFlight: 1`. */
  ordered: flag.optional(),
  /** What a successful `submit` means: the item is `'buffered'` in memory, `'persisted'` so that it survives `kill -9`, or `'delivered'` to the sink. */
  acknowledges: oneOf('buffered', 'persisted', 'delivered'),
  /** After a batch has failed once, or after a restart, acknowledged items are sent again within this time. Required for `'persisted'`. */
  redeliversWithin: duration.optional(),
  /** If the sink answers HTTP 400 to every batch with a certain item, the other items are still delivered. */
  isolatesBadItems: flag.optional(),
  /** A batch whose answer was lost is not sent again, or only with the same `idempotencyKey` of the stub. */
  atMostOnce: flag.optional(),
  /** `submit` returns the sink's result for its own item. Have the stub put each item's key into its result. */
  returnsResults: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
