/** What a user says about a cache. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithSession } from '../parts/client.ts';
import { dependency } from '../parts/dependency/dependency.ts';
import { count, duration, durationOrZero, flag, type Stated } from '../parts/promises.ts';

/** The promises and operations of `cache`. */
export interface CacheOptions extends Stated<typeof fields> {
  readonly client: CacheClient | HttpClient;
}

interface CacheClient extends WithSession {
  /** Reads `key`, which may never have been written. Returns the value, or any JSON that contains it. */
  read(call: ContractCall): Promise<unknown>;
  /** The same, but the service cancels the read after `input` milliseconds. That may also fail the reads that share its load, and drop the value. */
  readAndCancel?(call: ContractCall<number>): Promise<unknown>;
  /** Creates or replaces `key`, with the text `input` as its value. Without it, the stub must have a value for every key. */
  write?(call: ContractCall<string>): Promise<unknown>;
  /** Removes `key` from the cache of `node`, but not from the store. */
  invalidate?(call: ContractCall): Promise<unknown>;
  /** Has `node` load `key` again, even if its value is fresh. */
  refresh?(call: ContractCall): Promise<unknown>;
  /** Removes all keys from the cache of `node`. */
  clear?(call: ContractCall): Promise<unknown>;
}

const fields = {
  /** The stub behind the cache, such as `'db'`, or one of its routes: `'db GET /items/:id'`. */
  dependency,
  /** The longest time for which a value or an error is served after it was loaded, while the store works. Include all tiers, jitter, stale-while-revalidate and delayed writes. */
  ttl: duration.optional(),
  /** The shortest time for which a node keeps a value that it has loaded, unless the key changes. Subtract jitter and the resolution of the cache's clock. It is checked until half of `capacity`, or else 200 keys, are in use. */
  keepsFor: duration.optional(),
  /** A write puts its value into the cache, and starts `keepsFor` again. */
  keepsWrites: flag.optional(),
  /** `keepsFor` also holds for the answer that a key has no value. */
  keepsNotFound: flag.optional(),
  /** Each hit starts `ttl` and `keepsFor` again (sliding expiration). */
  extendsOnRead: flag.optional(),
  /** A read of a value that is older than this starts a load, at least in the background. */
  refreshesAfter: duration.optional(),
  /** For this long after `keepsFor`, no read waits for a refresh: not even the one that starts it. */
  staleWhileRevalidate: duration.optional(),
  /** For this long after `keepsFor`, reads get the old value if its refresh fails. */
  staleIfError: duration.optional(),
  /** While loads succeed within 1 s, every read succeeds, and returns a value if its key has one. */
  readsThrough: flag.optional(),
  /** The error of a load is not cached: a later read gets a value, or asks the store again. */
  forgetsFailures: flag.optional(),
  /** The most loads of one key that all nodes together have open at once, if a load takes up to 1 s. Refreshes in the background are counted separately. */
  loadsPerMiss: count.optional(),
  /** How long after a write any node may still return the old value. Give `'0s'` for no delay. A load that overlaps the write counts only with `refusesLateFills`. */
  invalidatesWithin: durationOrZero.describe("a duration with a unit, such as '0s'").optional(),
  /** `invalidatesWithin` also holds if the write overtakes a load. Deleting the key after the write is not enough for that. */
  refusesLateFills: flag.optional(),
  /** The number of values that fit. It sets the size of a scan, and is checked only with the next two promises. */
  capacity: count.optional(),
  /** No more than `capacity` keys stay cached for longer than a moment. */
  staysWithinCapacity: flag.optional(),
  /** The `capacity` keys that were used last are not evicted within `keepsFor`, as with an exact LRU. */
  evictsLeastRecent: flag.optional(),
  /** Keys that are read only once evict at most half of the popular ones, as with TinyLFU, but not with LRU. */
  resistsScans: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
