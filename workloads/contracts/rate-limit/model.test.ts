import { expect, test } from 'vitest';
import { type Draft, fail, fault, info, ok } from '../../../checkers/lib/history.fixture.ts';
import { delayOf, givenOf, type Parts, problemsOf, seeded } from '../parts/guarded/model.fixture.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';

const usual: Promises = { algorithm: 'sliding-log', limit: 1, per: 1e9, scope: 'user' };
const found = (parts: Parts, changes: Partial<Promises> = {}): string[] =>
  problemsOf(model(givenOf({ ...usual, ...changes })), parts);
const admitted = (from: number, to = from): Draft => ok('request', null, null, from, to);
const rejected = (from: number, to = from): Draft => fail('request', null, from, to, {}, 'limited');

test('reports a second request in the window', () => {
  expect(found({ operations: [admitted(0), admitted(500)] })).toEqual(['over-admission']);
});

test('allows rejections after a restart only until the limiter works again', () => {
  const faults = [fault('kill', ['n1'], 0, 100)];
  expect(found({ operations: [rejected(9000)], faults })).toEqual([]);
  expect(found({ operations: [admitted(200), rejected(9000)], faults })).toEqual(['false-limiting']);
});

test.each<[Promises['algorithm'], (earlier: number, now: number) => boolean]>([
  ['sliding-log', (earlier, now) => now - earlier < 1000],
  ['fixed-window', (earlier, now) => Math.floor(earlier / 1000) === Math.floor(now / 1000)],
])('accepts a %s under any delay, but not with another limit', (algorithm, counts) =>
  seeded((random) => {
    const used: number[] = [];
    let now = 1000;
    const operations = Array.from({ length: 80 }, () => {
      now += delayOf(random, 300);
      const isAllowed = used.filter((earlier) => counts(earlier, now)).length < 6;
      if (isAllowed) used.push(now);
      const times = [now - delayOf(random, 900), now + delayOf(random, 900)] as const;
      return random.chance(0.02) ? info('request', null, ...times) : (isAllowed ? admitted : rejected)(...times);
    });
    expect([6, 1, 60].map((limit) => found({ operations }, { algorithm, limit }))).toEqual([
      [],
      ['over-admission'],
      ['false-limiting'],
    ]);
  }),
);
