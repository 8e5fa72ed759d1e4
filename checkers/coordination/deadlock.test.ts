import { expect, test } from 'vitest';
import { fail, fault, historyOf, names, ok } from '../lib/history.fixture.ts';
import { deadlock } from './deadlock.ts';

const acquired = (process: number, key: string, at: number) =>
  ok('acquire', 600, { token: 1, ttlMs: 600, waitedMs: 0 }, at, at + 10, { process, key });
const waited = (process: number, key: string, from: number, to: number) =>
  fail('acquire', 600, from, to, { process, key });
const check = (rest: Partial<Parameters<typeof historyOf>[0]>) => deadlock().check(historyOf(rest));

test('detects two clients that wait for each other, unless the wait is short or a fault intervenes', () => {
  const both = (until: number) => [
    acquired(1, 'a', 0),
    acquired(2, 'b', 0),
    waited(1, 'b', 100, until),
    waited(2, 'a', 110, until),
  ];
  const verdict = check({ operations: both(500) });
  expect(names(verdict)).toEqual(['deadlock']);
  expect(verdict.anomalies[0]).toMatchObject({
    keys: ['b', 'a'],
    because:
      'Deadlock: client 1 waited for b (held by client 2) and client 2 waited for a (held by client 1) for 390 ms (limit: 250 ms).',
  });
  expect(check({ operations: both(300) }).valid).toBe('valid');
  expect(check({ operations: both(500), faults: [fault('loss', ['n1'], 50, 60)] }).valid).toBe('valid');
  expect(check({ operations: both(500), faults: [fault('loss', ['n1'], 200, 210)] }).valid).toBe('valid');
});

test('reports a cycle of three once, and passes a chain of three', () => {
  const three = (last: string) => [
    ...[acquired(1, 'a', 0), acquired(2, 'b', 0), acquired(3, 'c', 0)],
    ...[waited(1, 'b', 100, 500), waited(2, 'c', 100, 500), waited(3, last, 100, 500)],
  ];
  expect(names(check({ operations: three('a') }))).toEqual(['deadlock']);
  expect(check({ operations: three('d') }).valid).toBe('valid');
});

test('a released lock is not part of a cycle', () => {
  const others = [acquired(2, 'b', 0), waited(1, 'b', 100, 900), waited(2, 'a', 100, 900)];
  const released = ok('release', null, null, 50, 60, { process: 1, key: 'a' });
  expect(check({ operations: [acquired(1, 'a', 0), ...others, released] }).valid).toBe('valid');
  expect(names(check({ operations: [acquired(1, 'a', 0), ...others] }))).toEqual(['deadlock']);
});
