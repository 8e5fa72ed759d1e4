import { expect, test } from 'vitest';
import { type Draft, info, ok } from '../../../checkers/lib/history.fixture.ts';
import type { NodeEvent } from '../../../harness/core/model/types.ts';
import type { Random } from '../../../harness/core/util/random.ts';
import { delayOf, givenOf, keyAt, type Parts, problemsOf, request, seeded } from '../parts/guarded/model.fixture.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';

const usual: Promises = {
  dependency: { target: 'db' },
  ttl: 1e9,
  loadsPerMiss: 1,
  invalidatesWithin: 0,
  capacity: 1,
  resistsScans: true,
};
const found = (parts: Parts): string[] => problemsOf(model(givenOf(usual)), parts);
const key = keyAt(0);
const read = (value: string | null, from: number, to = from + 1): Draft => ok('read', null, value, from, to, { key });
const write = (value: string, from: number, to = from + 1): Draft => ok('write', value, null, from, to, { key });

test('reports an old value that is read in the nanosecond in which a write returned', () => {
  expect(found({ operations: [write('a', 0), write('b', 1), read('a', 2)] })).toEqual(['too-stale']);
});

test('allows a second load only after a write', () => {
  const events = [...request(key, 0, 500), ...request(key, 100, 101)];
  expect(found({ events })).toEqual(['cache-stampede']);
  expect(found({ events, operations: [write('a', 50)] })).toEqual([]);
});

test('reports a popular key that a scan has evicted', () => {
  const popular = [0, 1, 2, 3, 4, 5, 6, 7, 20, 100].map((at) => read(null, at));
  const operations = [...popular, ...[10, 11].map((at) => ({ ...read(null, at), key: keyAt(at) }))];
  expect(found({ operations })).toEqual([]);
  expect(found({ operations, events: request(key, 20, 21) })).toEqual(['low-hit-rate']);
});

function cache(random: Random, onWrite: string): Parts {
  const events: NodeEvent[] = [];
  let [now, expiry, stored, cached] = [0, 0, '', ''];
  const operations = Array.from({ length: 60 }, (_, position) => {
    // A write right after a load may overtake its fill.
    const from = position % 5 === 0 ? now + 30 : now;
    const at = from + delayOf(random, 600);
    now = at + 1 + delayOf(random, 600);
    if (position % 5 === 0) {
      stored = `value${position}`;
      if (onWrite === 'deletes') expiry = 0;
      if (onWrite === 'replaces') [cached, expiry] = [stored, at + 1000];
      return random.chance(0.1) ? info('write', stored, from, now, { key }) : write(stored, from, now);
    }
    if (at >= expiry) {
      events.push(...request(key, at, at));
      [cached, expiry] = [stored, at + 1000];
    }
    return read(cached, from, now);
  });
  return { operations, events };
}

test.each([
  ['deletes', []],
  ['replaces', []],
  ['keeps', ['too-stale']],
])('under any delay, a write that %s the cached value gives %j', (onWrite, anomalies) =>
  seeded((random) => expect(found(cache(random, onWrite))).toEqual(anomalies)),
);
