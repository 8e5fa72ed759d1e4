/** The npm libraries that can be tested, by name. To add one, write its adapter and list it here. */
import { asyncRetry } from './async-retry.ts';
import { bottleneck } from './bottleneck.ts';
import { cockatiel } from './cockatiel.ts';
import { lruCache } from './lru-cache.ts';
import { opossum } from './opossum.ts';
import { pLimit } from './p-limit.ts';
import { pQueue } from './p-queue.ts';
import { pRetry } from './p-retry.ts';
import { rateLimiterFlexible } from './rate-limiter-flexible.ts';

export const libraries = {
  opossum,
  cockatiel,
  'p-retry': pRetry,
  'async-retry': asyncRetry,
  'rate-limiter-flexible': rateLimiterFlexible,
  bottleneck,
  'p-limit': pLimit,
  'p-queue': pQueue,
  'lru-cache': lruCache,
} as const;
