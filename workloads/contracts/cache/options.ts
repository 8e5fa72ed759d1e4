/** What a user says about a cache. */
import { z } from 'zod';
import { type DurationText, parseDuration } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall } from '../parts/client.ts';
import { dependency } from '../parts/dependency.ts';
import { count, duration, flag } from '../parts/promises.ts';

/** The promises and operations of `cache`. */
export interface CacheOptions {
  /** The stub behind the cache, such as `'db'`, or one of its routes: `'db GET /items/:id'`. */
  readonly dependency: string;
  /** The longest time for which a value or an error is served after it was loaded, while the store works. Include all tiers, jitter, stale-while-revalidate and delayed writes. */
  readonly ttl?: DurationText;
  /** The most loads of one key that all nodes together have open at once, if a load takes up to 1 s. */
  readonly loadsPerMiss?: number;
  /** How long after a write any node may still return the old value. Give `'0s'` if none may. */
  readonly invalidatesWithin?: DurationText;
  /** `invalidatesWithin` also holds if the write overtakes a load. Deleting the key after the write is not enough for that. */
  readonly refusesLateFills?: boolean;
  /** The number of values that fit. It sets the size of a scan, and is not checked. */
  readonly capacity?: number;
  /** Keys that are read only once evict at most half of the popular ones, as with TinyLFU, but not with LRU. */
  readonly resistsScans?: boolean;
  readonly client: CacheClient | HttpClient;
}

interface CacheClient {
  /** Reads `key`, which may never have been written. Returns the value, or any JSON that contains it. */
  read(call: ContractCall): Promise<unknown>;
  /** Creates or replaces `key`, with the text `input` as its value. Without it, the stub must have a value for every key. */
  write?(call: ContractCall<string>): Promise<unknown>;
}

export const promises = z.object({
  dependency,
  ttl: duration.optional(),
  loadsPerMiss: count.optional(),
  invalidatesWithin: z
    .string()
    .transform(parseDuration)
    .pipe(z.number().nonnegative())
    .describe("a duration with a unit, such as '0s'")
    .optional(),
  refusesLateFills: flag.optional(),
  capacity: count.optional(),
  resistsScans: flag.optional(),
});

export type Promises = z.output<typeof promises>;
