import { expect, test } from 'vitest';
import { type Draft, fault, historyOf, info, note, ok } from '#checkers/lib/history.fixture';
import type { Json } from '#harness/core/model/types';
import { delayOf, givenOf, problemsOf, seeded } from '../parts/guarded/model.fixture.ts';
import { pausesNote } from '../parts/sequences/part.ts';
import { triesCandidates } from '../parts/unpromised.ts';
import { answer } from './answer.ts';
import { definition } from './contract.ts';
import { type Design, flawedDesigns, play, soundDesigns } from './designs.fixture.ts';
import { model } from './model.ts';
import { promises } from './options.ts';
import { expiry } from './rules/expiry.ts';
import { holdsOf } from './rules/holds.ts';

const promised = promises.parse({ lease: '1s', freedWithin: '2s', survives: 'nothing', tokens: true });
const on = { key: 'k' };
const acquire = (owner: string, output: Json, from: number, to = from + 1) =>
  ok('acquire', { owner }, output, from, to, on);
const release = (owner: string, at: number) => ok('release', { owner }, null, at, at + 1, on);
const write = (token: number, at: number) => ok('write', { token }, null, at, at + 1, on);
const rules = model(givenOf(promised));
const found = (operations: readonly Draft[]): string[] => problemsOf(rules, { operations });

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
  [
    'such a write in the nanosecond in which the newer one returned',
    [write(2, 1100), write(1, 1101)],
    ['stale-token-write'],
  ],
  ['a second lease that never ends', [acquire('b', true, 1000), acquire('c', false, 4000)], ['stuck-lock']],
  ['a lease that never ends', [acquire('b', false, 3000)], ['stuck-lock']],
  [
    'a refusal that a lost grant explains',
    [info('acquire', { owner: 'b' }, 2500, 2600, on), acquire('c', false, 3000)],
    [],
  ],
])('checks %s', (_, later, anomalies) => {
  expect(found([acquire('a', { token: 1 }, 0), ...later])).toEqual(anomalies);
});

test('a late grant fails if renewals cover all of its wait', () => {
  const renew = (at: number) => ok('renew', { owner: 'a' }, null, at, at + 1, on);
  const waited = [acquire('a', true, 0), acquire('b', true, 10, 2500)];
  expect(found([...waited, ...[700, 1400, 2100].map(renew)])).toEqual(['double-grant']);
  expect(found([...waited, ...[700, 2100].map(renew)])).toEqual([]);
});

const fromGrant = model(givenOf({ ...promised, leaseFromGrant: true }));

test('a grant right after a late one fails only with `leaseFromGrant`', () => {
  const operations = [acquire('a', true, 0), acquire('b', true, 10, 1050), acquire('c', true, 1100)];
  expect(found(operations)).toEqual([]);
  expect(problemsOf(fromGrant, { operations })).toEqual(['double-grant']);
  // Without a holder to wait for, the answer may only have been slow.
  expect(problemsOf(fromGrant, { operations: operations.slice(1) })).toEqual([]);
});

test('an owner must not be confirmed after another has had the lock, unless it has renewed or just resumed', () => {
  const lost = [acquire('a', true, 0), acquire('b', true, 1500), release('b', 1600)];
  const check = ok('isHeld', { owner: 'a' }, true, 2000, 2001, on);
  expect(found([...lost, check])).toEqual(['double-grant']);
  expect(found([...lost, ok('renew', { owner: 'a' }, null, 1800, 1801, on), check])).toEqual([]);
  expect(problemsOf(rules, { operations: [...lost, check], faults: [fault('pause', ['n1'], 100, 1900)] })).toEqual([]);
});

test.each([
  ['was granted right after a refusal', [acquire('c', true, 1050)], true],
  ['was granted only after a silence', [acquire('c', true, 2000)], false],
  ['was released', [release('a', 1000), acquire('c', true, 1050)], false],
  ['stayed taken', [], false],
])('proposes `freedWithin` only after an expiry: the lock %s', (_, later, isProposed) => {
  const operations = [acquire('a', true, 0), acquire('b', false, 950), ...later];
  const { unpromised } = expiry({ ...promised, freedWithin: undefined }).check(historyOf({ operations }));
  expect(unpromised !== undefined).toBe(isProposed);
});

test("shows a former holder's release between two grants", () => {
  const operations = [release('a', 0), acquire('b', true, 10), release('a', 20), acquire('c', true, 30)];
  expect(rules[0]?.check(historyOf({ operations })).anomalies).toMatchObject([{ operations: [1, 3, 2] }]);
});

test('lets a lock be taken from a holder in a deadlock only with `breaksDeadlockWithin`', () => {
  const operations = [acquire('a', true, 0), { ...acquire('a', false, 10), key: 'other' }, acquire('b', true, 20)];
  expect(found(operations)).toEqual(['double-grant']);
  expect(problemsOf(model(givenOf({ ...promised, breaksDeadlockWithin: 1e8 })), { operations })).toEqual([]);
});

test.each<[Json, boolean]>([
  [{ token: 7 }, true],
  [{ id: 'a' }, true],
  [{}, false],
  [{ token: 7, note: 'not granted' }, false],
])('takes the answer %j for a grant: %s', (body, expected) => {
  expect(answer.safeParse(body).success).toBe(expected);
});

test.each(['refuses', 'waits'])('accepts a lock that %s under any delay, but not a second holder', (design) =>
  seeded((random) => {
    const delay = (): number => delayOf(random, 1500);
    const operations: Draft[] = [];
    for (let token = 1, now = 2000, freeAt = 0; token <= 60; token++, now += 1 + delay()) {
      const owner = `o${token}`;
      const calledAt = now - delay();
      if (design === 'waits') now = Math.max(now, freeAt);
      const answeredAt = now + delay();
      const isLost = random.chance(0.05);
      operations.push(
        isLost
          ? info('acquire', { owner }, calledAt, answeredAt, on)
          : acquire(owner, now >= freeAt && { token }, calledAt, answeredAt),
      );
      if (now < freeAt) continue;
      freeAt = now + random.int(1000, 2000);
      if (isLost || random.chance(0.3)) continue;
      const releasedAt = answeredAt + delay();
      operations.push(release(owner, releasedAt));
      freeAt = Math.min(freeAt, releasedAt + 1);
    }
    expect(found(operations)).toEqual([]);
    expect(problemsOf(fromGrant, { operations })).toEqual([]);
    const held = random.pick(holdsOf(historyOf({ operations }), 1e9).filter(({ from, until }) => until - from > 2e6));
    expect(found([...operations, acquire('intruder', true, held.from / 1e6)])).toContain('double-grant');
  }),
);

const twoSided = { ...promised, freedWithin: 1e9, grantsWhenFree: true, handsOverWithin: 4e8 };

test.each(soundDesigns)('accepts a lock that %s under any delay', (design) =>
  seeded(
    (random) => expect(problemsOf(model(givenOf(twoSided)), { operations: play(random, design) })).toEqual([]),
    10,
  ),
);

test.each(Object.entries(flawedDesigns))('reports a lock that %s as %s', (design, anomaly) =>
  seeded((random) => {
    expect(problemsOf(model(givenOf(twoSided)), { operations: play(random, design as Design) })).toContain(anomaly);
  }, 3),
);

test.each<[string, Draft[], string[]]>([
  ['is refused in time', [acquire('b', false, 10, 910)], []],
  ['is refused early', [acquire('b', false, 10, 300)], ['early-refusal']],
  ['is refused late', [acquire('b', false, 10, 1300)], ['late-answer']],
  ['gets the lock at its next poll', [acquire('b', true, 10, 450), release('a', 50)], []],
  ['misses the release', [acquire('b', false, 10, 910), release('a', 50)], ['stuck-lock']],
  ['loses to another', [acquire('b', false, 10, 910), release('a', 50), acquire('c', true, 60)], []],
  [
    'keeps the lock after its refusal',
    [acquire('b', false, 10, 910), release('a', 920), acquire('c', false, 930)],
    ['false-refusal'],
  ],
])('checks a waiter who %s', (_, later, anomalies) => {
  const waiting = model(givenOf({ ...twoSided, minWait: 9e8, maxWait: 9e8 }));
  expect(problemsOf(waiting, { operations: [acquire('a', true, 0), ...later] })).toEqual(anomalies);
});

test('a promise that is broken only among pauses would fail', () => {
  const history = historyOf({
    operations: [acquire('a', true, 10), acquire('b', true, 20, 1100), acquire('c', true, 30, 1101)],
    events: [note('n1', pausesNote, null, 5)],
  });
  const { unpromised } = triesCandidates({ ...definition, validate() {} }, givenOf(promised)).check(history);
  expect(unpromised).toContainEqual(expect.objectContaining({ promise: 'leaseFromGrant', isKept: false }));
});
