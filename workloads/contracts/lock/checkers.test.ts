import { expect, test } from 'vitest';
import { type Draft, historyOf, info, ok } from '../../../checkers/lib/history.fixture.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { createRandom } from '../../../harness/core/util/random.ts';
import { expiry, oneHolder } from './checkers.ts';
import { promises } from './options.ts';

const promised = promises.parse({ lease: '1s', freedWithin: '2s', survives: 'nothing', tokens: true });
const on = { key: 'k' };
const acquire = (owner: string, output: Json, from: number, to = from + 1) =>
  ok('acquire', { owner }, output, from, to, on);
const release = (owner: string, at: number) => ok('release', { owner }, null, at, at + 1, on);
const write = (token: number, at: number) => ok('write', { token }, null, at, at + 1, on);
const found = (operations: readonly Draft[]): string[] =>
  [oneHolder, expiry].flatMap((create) =>
    create(promised)
      .check(historyOf({ operations }))
      .anomalies.map(({ name }) => name),
  );

test.each<[string, Draft[], string[]]>([
  ['a grant after the release', [release('a', 10), acquire('b', true, 20)], []],
  ['a grant after waiting for the lease', [acquire('b', true, 20, 1000)], []],
  ['a lease that ends early', [acquire('b', true, 900)], ['double-grant']],
  [
    'a release by a former holder',
    [acquire('b', true, 1000), release('a', 1010), acquire('c', true, 1020)],
    ['double-grant'],
  ],
  ['a repeated token', [acquire('b', { token: 1 }, 1000)], ['token-regression']],
  ['a write with an old token', [write(2, 1100), write(1, 1200)], ['stale-token-write']],
  ['a lease that never ends', [acquire('b', false, 3000)], ['stuck-lock']],
  [
    'a refusal that a lost grant explains',
    [info('acquire', { owner: 'b' }, 2500, 2600, on), acquire('c', false, 3000)],
    [],
  ],
])('checks %s', (_, later, anomalies) => {
  expect(found([acquire('a', { token: 1 }, 0), ...later])).toEqual(anomalies);
});

test("shows a former holder's release between two grants", () => {
  const operations = [release('a', 0), acquire('b', true, 10), release('a', 20), acquire('c', true, 30)];
  expect(oneHolder(promised).check(historyOf({ operations })).anomalies).toMatchObject([{ operations: [1, 3, 2] }]);
});

test('is inconclusive if no grant arrived within its lease', () => {
  expect(oneHolder(promised).check(historyOf({ operations: [acquire('a', true, 0, 2000)] })).valid).toBe('unknown');
});

test('never fails a correct lock, however long requests and answers take', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = createRandom(seed);
    const delay = (): number => 1 + Math.floor(1500 * random.unit() ** 3);
    const operations: Draft[] = [];
    for (let token = 1, now = 2000, freeAt = 0; token <= 20; token++, now += delay()) {
      const answeredAt = now + delay();
      operations.push(acquire(`o${token}`, now >= freeAt && { token }, now - delay(), answeredAt));
      if (now < freeAt) continue;
      const releasedAt = answeredAt + delay();
      operations.push(release(`o${token}`, releasedAt));
      freeAt = Math.min(now + 1000, releasedAt + 1);
    }
    expect(found(operations), `seed ${seed}`).toEqual([]);
  }
});
