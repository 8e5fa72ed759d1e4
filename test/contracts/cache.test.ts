import { describe, expect, it } from 'vitest';
import { type Draft, fail, historyOf, info, ok } from '../../checkers/lib/history.fixture.ts';
import type { NodeEvent } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { cache } from '../../targets/mechanisms/cache/patterns.ts';
import { ownValues } from '../../workloads/contracts/cache/model.ts';
import { expires, invalidates } from '../../workloads/contracts/cache/rules/staleness.ts';
import { sharesLoads } from '../../workloads/contracts/cache/rules/stampede.ts';
import { exchange, itFinds, outcomeOf } from './traffic.fixture.ts';

const key = 'key0001';
const promises = { dependency: { target: 'db' }, ttl: 1e9, loadsPerMiss: 1, invalidatesWithin: 0 };
const read = (value: string | null, at: number, to = at + 5) => ok('read', null, value, at, to, { key });
const write = (value: string, at: number) => ok('write', value, null, at, at + 5, { key });
const check = (checker: Checker, operations: Draft[], ...requests: NodeEvent[][]) =>
  outcomeOf(checker.check(historyOf({ operations, events: requests.flat() })));

describe('the contract cache', () => {
  it.each([
    ['cache-stampede', 'a concurrent load', exchange(key, 100, 2000)],
    ['valid', 'a later load', exchange(key, 2001, 2100)],
    ['valid', 'another part of the value', exchange(key, 100, 2000, { path: '/prices' })],
    ['valid', 'a write', exchange(`${key}=value0001`, 100, 2000)],
    ['unknown', 'a load after a lease may have ended', exchange(key, 1500, 2000)],
  ])('says %s for %s', (outcome, _, second) => {
    expect(check(sharesLoads(promises), [], exchange(key, 0, 2000), second)).toBe(outcome);
  });

  it.each([
    ['a missed invalidation', [write('a', 0), write('b', 20), read('a', 50)], ['too-stale', 'valid']],
    ['a cached 404', [read(null, 0), write('b', 20), read(null, 50)], ['too-stale', 'valid']],
    ['a late fill', [write('a', 0), read('a', 10, 40), write('b', 20), read('a', 50)], ['valid', 'too-stale']],
    ['a joined load', [write('a', 0), read('a', 10, 60), write('b', 20), read('a', 50)], ['valid', 'valid']],
    ['an unknown write', [info('write', 'a', 0, 5, { key }), write('b', 20), read('a', 50)], ['valid', 'valid']],
  ])('checks %s against its own promise', (_, operations, outcomes) => {
    const all = (refusesLateFills: boolean) =>
      invalidates({ ...promises, refusesLateFills }).map((one) => check(one, operations));
    expect(all(true)).toEqual(outcomes);
    expect(all(false)).toEqual([outcomes[0], 'valid']);
  });

  it('tells a cached error from another failure', () => {
    const after = (outcome: number) =>
      check(expires(promises), [fail('read', null, 3000, 3001, { key })], exchange(key, 0, 1, { outcome }));
    expect([after(503), after(200)]).toEqual(['too-stale', 'valid']);
  });

  it('reports the value of another key', () => {
    expect(check(ownValues, [write('a', 0), { ...read('a', 10), key: 'key0002' }])).toBe('wrong-value');
  });

  it.each([
    ['valid', false],
    ['too-stale', true],
  ])('says %s if it is %s that hits extend the TTL', (outcome, slides) => {
    for (let seed = 1; seed <= 20; seed++) {
      const random = createRandom(seed);
      const loads: NodeEvent[] = [];
      let [at, expiry] = [0, 0];
      const reads = Array.from({ length: 40 }, () => {
        const from = at + random.int(1, 400);
        const isMiss = from >= expiry;
        at = from + (isMiss ? random.int(1, 2000) : 1);
        if (isMiss) loads.push(...exchange(key, from, at));
        if (isMiss || slides) expiry = at + random.int(500, 1000);
        return read(null, from, at);
      });
      expect(check(expires(promises), reads, loads), `seed ${seed}`).toBe(outcome);
    }
  });

  itFinds(cache, 'late-fill', 'key-rewritten');
});
