import { expect, test } from 'vitest';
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
    .failures.map(({ change }) => change)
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
  ['F.F', 'intermittent'],
  ['F.F.', 'intermittent'],
  ['r.', 'intermittent'],
  ['r??.', 'intermittent'],
  ['r...', 'fixed'],
  ['r..r...', 'intermittent'],
  ['1.', 'intermittent'],
  ['11.', 'fixed'],
  ['F.......F', 'new'],
  ['F.FFFFFFFF', 'still-failing'],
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

test('a finding is the same at any point, and is fixed only if its point was tried', () => {
  const at = (point: string) => failing({ finding: 'race/buy', point });
  expect(marks(at('p'), at('q'))).toBe('still-failing');
  expect(marks(at('p'), { passed: false, passedParts: ['q'] })).toBe('not-retested');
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
