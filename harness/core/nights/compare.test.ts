import { expect, test } from 'vitest';
import { createRandom } from '../util/random.ts';
import { compareNights } from './compare.ts';
import type { Night, NightFailure, NightTest } from './model.ts';

const passing: NightTest = {
  pattern: 'a/b',
  test: 'kill',
  options: '',
  demands: [],
  checkers: ['linearizable', 'billed'],
  runs: 20,
  failures: [],
  passed: true,
  passedParts: [],
  measurements: [],
};
const failing = (failure: Partial<NightFailure> = {}): Partial<NightTest> => ({
  passed: false,
  failures: [{ anomaly: 'stale-read', checker: 'linearizable', runs: 20, ...failure }],
});

function compare(...tests: Partial<NightTest>[]) {
  const nights = tests.map(
    (one, index): Night => ({ id: String(index), baseSeed: index, world: 'sim', tests: [{ ...passing, ...one }] }),
  );
  return compareNights(nights.slice(0, -1), nights.at(-1) as Night, ['a/b']);
}
const marks = (...tests: Partial<NightTest>[]): string =>
  compare(...tests)
    .failures.map(({ change, isRegression }) => (isRegression ? `${change} regression` : change))
    .join();

const kinds: Readonly<Record<string, Partial<NightTest>>> = {
  F: failing(),
  r: failing({ runs: 1 }),
  '1': { ...failing({ runs: 1 }), runs: 1 },
  '.': {},
  '?': { passed: false, runs: 0 },
};

test.each([
  ['F', ''],
  ['.F', 'new'],
  ['F?F', 'still-failing'],
  ['rr', 'still-failing'],
  ['F.', 'fixed'],
  ['F..', ''],
  ['F?', 'not-retested'],
  ['F?.', 'fixed'],
  ['F.F', 'new regression'],
  ['.FF..FFF', 'still-failing regression'],
  ['r..F', 'new regression'],
  ['F.F.', 'fixed'],
  ['F.r', 'intermittent'],
  ['..........r...', 'intermittent'],
  ['..........F.', 'fixed'],
  ['r.', 'intermittent'],
  ['r??.', 'intermittent'],
  ['r...', 'fixed'],
  ['r..r...', 'intermittent'],
  ['1.', 'intermittent'],
  ['11.', 'fixed'],
  ['F.......F', 'new regression'],
  ['F.......r', 'new'],
  ['r.rrrrrrrr', 'still-failing'],
])('the nights %s (F: all seeds fail, r: one of 20, 1: the only one) are "%s"', (nights, mark) => {
  expect(marks(...[...nights].map((letter) => kinds[letter] ?? {}))).toBe(mark);
});

test.each([
  ['anomaly', failing({ anomaly: 'lost-write' })],
  ['checker', failing({ checker: 'billed' })],
  ['scenario', { ...failing(), test: 'pause' }],
  ['finding ID', failing({ finding: 'race/buy' })],
])('a failure with another %s is new, and does not fix the old one', (_, tonight) => {
  expect(marks(failing(), tonight)).toBe('new,not-retested');
});

test('a failure is fixed beside another one if its checker passes', () => {
  expect(marks(failing(), { ...failing({ anomaly: 'slow', checker: 'slo' }), passedParts: ['linearizable'] })).toBe(
    'new,fixed',
  );
});

test('a pass under other options fixes nothing', () => {
  expect(marks(failing(), { options: 'no faults' })).toBe('not-retested');
});

test('a fix that removes the point counts if both of its routes passed at every point', () => {
  const race = failing({
    finding: 'race',
    point: 'suite.POST /pay#1111/api/hold/db:UPDATE a/with/suite.POST /add#2222',
  });
  const pay = 'suite.POST /pay#3333/api/hold/db:COMMIT/with/another-request';
  const add = 'suite.POST /add#2222/api/hold/db:COMMIT/with/another-request';
  expect(marks(race, { passed: true, passedParts: [pay, add] })).toBe('fixed');
  expect(marks(race, { passed: true, passedParts: [pay] })).toBe('not-retested');
  expect(marks(race, { passed: false, passedParts: [pay, add] })).toBe('not-retested');
  expect(marks(race, { passed: false, passedSteps: ['POST /pay', 'POST /add'] })).toBe('fixed');
});

test('a finding is the same at any point, and is fixed only if its point was tried', () => {
  const at = (point: string) => failing({ finding: 'race/buy', point });
  expect(marks(at('p'), at('q'))).toBe('still-failing');
  expect(marks(at('p'), { passed: true, passedParts: ['q'] })).toBe('not-retested');
  expect(marks(at('p'), { passed: false, passedParts: ['p'] })).toBe('fixed');
});

test('a pass without the checker or one of the promises fixes nothing', () => {
  expect(marks(failing(), { checkers: ['billed'] })).toBe('not-retested');
  expect(marks({ ...failing(), demands: ['a'] }, { demands: ['b'] })).toBe('not-retested');
  expect(marks({ ...failing(), demands: ['a'] }, { demands: ['a', 'b'] })).toBe('fixed');
});

test.each([
  [undefined, 'still-failing'],
  ['renamed', 'still-failing'],
  ['billed', 'new,not-retested'],
])('after an earlier release with the checker %s, a failure is %s', (checker, mark) => {
  expect(marks(failing({ checker, isApproximate: true }), failing())).toBe(mark);
});

test.each([
  ['time', [10e9, 5e9, 11e9], false],
  ['time', [10e9, null, 13e9], true],
  ['time', [1.4e6, 4e6], false],
  ['time', [150e6, 300e6], true],
  ['retries', [24, 72], false],
  ['retries', [48, 72, 56, 96], false],
  ['retries', [48, 72, 56, 200], true],
])('whether the last %s of %j is worse: %s', (unit, values, isWorse) => {
  const nights = values.map((value) =>
    value === null ? {} : { measurements: [{ name: 'it', value, unit, seed: 1 }] },
  );
  expect(compare(...nights).measurements).toMatchObject([{ isWorse, earlier: values.slice(0, -1) }]);
});

/** The comparison on each morning, with the 30 nights that are kept. */
const mornings = (nights: readonly Partial<NightTest>[]) =>
  nights.map((_, index) => compare(...nights.slice(Math.max(0, index - 30), index + 1)));

/** @param rates the true failure rate of each night's 20 runs */
function labelsAt(rates: readonly number[], seed: number) {
  const random = createRandom(seed);
  const counts = rates.map((rate) => Array.from({ length: 20 }).filter(() => random.chance(rate)).length);
  const labels = mornings(counts.map((runs) => (runs === 0 ? {} : failing({ runs })))).map(
    ({ failures }) => failures[0],
  );
  return { labels, failingNights: counts.filter((runs) => runs > 0).length };
}

const lasting = (nights: number, rate: number): number[] => Array(nights).fill(rate);

test.each([0.01, 0.03, 0.1])(
  'an unfixed failure of rate %d is seldom fixed, new or a regression in 1,000 nights',
  (rate) => {
    const { labels, failingNights } = labelsAt(lasting(1000, rate), 1);
    const shareOf = (change: string): number =>
      labels.filter((label) => label?.change === change).length / failingNights;
    expect(shareOf('fixed')).toBeLessThan(0.03);
    expect(shareOf('new')).toBeLessThan(0.03);
    expect(labels.filter((label) => label?.isRegression).length / failingNights).toBeLessThan(0.02);
  },
);

test.each([0.6, 1])('a failure of rate %d that is fixed and comes back gets each label in turn', (rate) => {
  for (let seed = 1; seed <= 20; seed++) {
    const { labels } = labelsAt([lasting(10, 0), lasting(3, rate), lasting(4, 0), lasting(3, rate)].flat(), seed);
    expect(labels[10]?.change).toBe('new');
    expect(labels.slice(13, 17).filter((label) => label?.change === 'fixed')).toHaveLength(1);
    expect(labels.slice(17)).toMatchObject(
      ['new', 'still-failing', 'still-failing'].map((change) => ({ change, isRegression: true })),
    );
  }
});

test.each([
  [1, false],
  [1.03, true],
  [1.1, true],
])('a noisy time that grows by the factor %d each night has crept up: %s', (factor, hasCrept) => {
  for (let seed = 1; seed <= 20; seed++) {
    const random = createRandom(seed);
    const values = Array.from({ length: 30 }, (_, night) => factor ** night * random.int(900, 1100) * 1e6);
    const trends = mornings(values.map((value) => ({ measurements: [{ name: 'it', value, unit: 'time', seed }] })));
    expect(trends.some(({ measurements: [trend] }) => trend?.isWorse && trend.creptFrom !== undefined)).toBe(hasCrept);
  }
});
