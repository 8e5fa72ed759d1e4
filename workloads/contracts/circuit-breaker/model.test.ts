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

const usual: Promises = {
  dependency: { target: 'db' },
  opensOn: ['5xx'],
  failures: 3,
  resetTimeout: 1e9,
  trials: 1,
  ignoresLateSuccess: true,
};
const found = (parts: Parts): string[] => problemsOf(model(givenOf(usual)), { ...parts, faults: [stubFault(0, 1e6)] });

test('reports a rejection after one failure', () => {
  const operations = [fail('call', null, 0, 2), fail('call', null, 3, 4)];
  expect(found({ operations, events: request('', 1, 1, { outcome: 503 }) })).toEqual(['false-positive']);
});

function breaker(random: Random, hasFallback: boolean, { threshold = 3, openFor = 1000 } = {}): Parts {
  const events: NodeEvent[] = [];
  let [now, failures, openUntil] = [0, 0, 0];
  const operations = Array.from({ length: 120 }, (_, position) => {
    const from = now;
    now += 1 + delayOf(random, 300);
    const [isOpen, fails] = [now < openUntil, position % 60 >= 10];
    if (!isOpen) {
      events.push(...request('', now, now, { outcome: fails ? 503 : 200 }));
      failures = fails ? failures + 1 : 0;
      if (failures >= threshold) openUntil = now + openFor;
    }
    now += 1 + delayOf(random, 300);
    if (position > 20 && random.chance(0.02)) return info('call', null, from, now);
    return (isOpen || fails) && !hasFallback ? fail('call', null, from, now) : ok('call', null, null, from, now);
  });
  return { operations, events };
}

test.each([false, true])(
  'accepts a breaker under any delay, but not with other settings (fallback: %s)',
  (hasFallback) =>
    seeded((random) => {
      expect(found(breaker(random, hasFallback))).toEqual([]);
      expect(found(breaker(random, hasFallback, { threshold: 5 }))).toContain('stuck-closed');
      expect(found(breaker(random, hasFallback, { openFor: 300 }))).toContain('early-trial');
      expect(found(breaker(random, hasFallback, { openFor: 3000 }))).toContain('stuck-open');
    }),
);
