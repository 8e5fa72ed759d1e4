import { expect, test } from 'vitest';
import { fail, info, ok } from '../../../checkers/lib/history.fixture.ts';
import type { NodeEvent } from '../../../harness/core/model/types.ts';
import type { Random } from '../../../harness/core/util/random.ts';
import {
  delayOf,
  givenOf,
  type Parts,
  problemsOf,
  request,
  seeded,
  stubFault,
} from '../parts/guarded/model.fixture.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';

const usual: Promises = { dependency: { target: 'db' }, attempts: 2 };
const found = (parts: Parts, changes: Partial<Promises> = {}): string[] =>
  problemsOf(model(givenOf({ ...usual, ...changes })), { ...parts, faults: [stubFault(0, 1e6)] });

test('reports a third attempt', () => {
  const events = [1, 2, 3].flatMap((at) => request('', at, at, { outcome: 503 }));
  expect(found({ operations: [fail('call', null, 0, 4)], events })).toEqual(['retry-storm']);
});

/** Every other call fails. */
function retrier(random: Random, growth: number, bug = ''): Parts {
  const events: NodeEvent[] = [];
  const attempts = { 'retry-storm': 4, 'missing-retry': 1 }[bug] ?? 3;
  let now = 0;
  const operations = Array.from({ length: 12 }, (_, position) => {
    const [from, fails] = [now, position % 2 === 1];
    for (let attempt = 0; attempt < (fails ? attempts : 1); attempt++) {
      now += bug === 'early-retry' ? 1 : 100 * growth ** attempt + delayOf(random, 2000);
      events.push(
        ...request('', now, now, { outcome: fails ? 503 : 200, key: bug === 'reused-key' ? position % 4 : position }),
      );
    }
    now += 1 + delayOf(random, 2000);
    return fails ? (random.chance(0.1) ? info : fail)('call', null, from, now) : ok('call', null, null, from, now);
  });
  return { operations, events };
}

test.each([1, 2])('accepts a backoff that grows by a factor of %d under any delay, and names each bug', (growth) =>
  seeded((random) => {
    const promises: Partial<Promises> = { attempts: 3, backoff: 1e8, retriesOn: ['5xx'], idempotent: true };
    expect(found(retrier(random, growth), promises)).toEqual([]);
    for (const bug of ['retry-storm', 'missing-retry', 'early-retry', 'reused-key'])
      expect(found(retrier(random, growth, bug), promises)).toEqual([bug]);
  }),
);
