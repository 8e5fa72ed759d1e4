// lru-cache 11.6.2: with `get` and `set`, every concurrent miss queries the store. With `fetch`, one does.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { LRUCache } from 'lru-cache';

async function queriesOf100(read) {
  let queries = 0;
  const query = () => sleep(20, ++queries);
  const cache = new LRUCache({ max: 10, fetchMethod: query });
  await Promise.all(Array.from({ length: 100 }, () => read(cache, query)));
  return queries;
}

assert.equal(await queriesOf100(async (cache, query) => cache.get('key') ?? cache.set('key', await query())), 100);
assert.equal(await queriesOf100((cache) => cache.fetch('key')), 1);
console.log('100 concurrent reads of a missing key made 100 queries with get and set, and 1 with fetch.');
