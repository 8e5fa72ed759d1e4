import { expect, test } from 'vitest';
import { measureClaims } from '../testing/claims.ts';
import { provePatterns } from '../testing/prove-patterns.ts';
import { createLruCache } from './lru.ts';
import { cache } from './patterns.ts';

provePatterns(cache, [3, 4]);

test('`get_with_lock` prevents a stampede only if queries take less than its 0.1 s wait', async () => {
  const { 'cache/stampede-lock-code': quick } = await measureClaims(cache, 'get-with-lock-quick');
  expect(quick?.holds).toBe(true);
  const { 'cache/stampede-lock-code': slow } = await measureClaims(cache, 'get-with-lock', 'buggy');
  expect(slow?.holds).toBe(false);
  expect(slow?.measured).toMatch(/^with queries of up to 310 ms .* up to \d\d+ concurrent queries for one key/);
});

test('reports the hit rate per tier', async () => {
  const { 'cache/hit-rate-typical': rate } = await measureClaims(cache, 'three-tiers');
  expect(rate?.holds).toBe(true);
  expect(rate?.measured).toMatch(
    /[1-9]\d(\.\d)?% in L1 \(browser\), [1-9]\d(\.\d)?% in L2 \(edge\), [1-9]\d(\.\d)?% in L3/,
  );
});

test('evicts an entry only for a key that is requested more often', () => {
  const lru = createLruCache({ capacity: 2, weighsNewcomers: true });
  const entry = { value: 1, since: 0, expires: 1 };
  for (const key of ['a', 'a', 'b', 'b', 'b']) lru.get(key);
  expect([lru.put('a', entry), lru.put('b', entry)]).toEqual([0, 0]);
  lru.get('c');
  expect(lru.put('c', entry)).toBe(0);
  expect(lru.get('c')).toBeUndefined();
  lru.get('c');
  expect(lru.put('c', entry)).toBe(1);
  expect([lru.get('a'), lru.get('b'), lru.size()]).toEqual([undefined, entry, 2]);
});
