import { expect, test } from 'vitest';
import { type Draft, fail, fault, historyOf, info, names, ok, open } from '../lib/history.fixture.ts';
import { overtaking } from './overtaking.ts';

const acquire = (process: number, from: number, to: number, key = 'k') =>
  ok('acquire', 1, null, from, to, { process, key });
/** Requests of `process` that each take a millisecond. */
const quick = (process: number, from: number, count: number, key = 'k') =>
  Array.from({ length: count }, (_, i) => acquire(process, from + 2 * i, from + 2 * i + 1, key));
/** Shows that the service is up. */
const firstGrant = acquire(9, -2, -1);
const check = (operations: readonly Draft[], faults: Parameters<typeof historyOf>[0]['faults'] = []) =>
  overtaking({ most: 3 }).check(historyOf({ operations: [firstGrant, ...operations], faults }));

test('passes grants in order, and overtaking up to the limit', () => {
  expect(check([acquire(1, 0, 10), acquire(2, 1, 20), acquire(3, 2, 30)]).valid).toBe('valid');
  const verdict = check([acquire(1, 0, 50), ...quick(2, 1, 3)]);
  expect(verdict).toMatchObject({ valid: 'valid', details: { worst: 3 } });
});

test('detects overtaking above the limit, whether or not the request is granted later', () => {
  const waiting = { process: 1, key: 'k' };
  for (const late of [acquire(1, 0, 50), info('acquire', 1, 0, 50, waiting), open('acquire', 1, 0, waiting)]) {
    const verdict = check([late, ...quick(2, 1, 4)]);
    expect(names(verdict)).toEqual(['starvation']);
    expect(verdict.anomalies[0]).toMatchObject({ operations: [1, 2, 3, 4, 5], keys: ['k'], at: 0 });
    expect(verdict.anomalies[0]?.because).toContain('was overtaken by 4 later requests within 8 ms');
  }
});

test('does not count earlier requests or requests for another lock', () => {
  expect(check([acquire(1, 0, 50), ...quick(2, 1, 9, 'other')]).valid).toBe('valid');
  expect(check([...quick(2, 0, 9), acquire(1, 30, 50)]).valid).toBe('valid');
});

test('ignores a request that overlaps a fault', () => {
  const starved = [acquire(1, 0, 50), ...quick(2, 1, 9)];
  expect(check(starved, [fault('partition', ['n1'], 20, 25)]).valid).toBe('valid');
  expect(check(starved, [fault('partition', ['n1'], 60, 65)]).valid).toBe('invalid');
});

test('ignores a request sent before the first grant, when the service may have been down', () => {
  const operations = [acquire(1, 0, 50), ...quick(2, 1, 9)];
  expect(overtaking({ most: 3 }).check(historyOf({ operations })).valid).toBe('valid');
});

test('is skipped if no request waited', () => {
  expect(overtaking().check(historyOf({ operations: [fail('acquire', 1, 0, 1)] })).abstained).toBe(true);
  expect(check([]).abstained).toBe(true);
});
