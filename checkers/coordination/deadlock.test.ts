/** Who waits in a circle, and who only waits: one case convicts, its nearest neighbour does not. */
import { expect, test } from 'vitest';
import { fail, fault, historyOf, names, ok } from '../lib/history.fixture.ts';
import { deadlock } from './deadlock.ts';

const took = (process: number, key: string, at: number) =>
  ok('acquire', 600, { token: 1, ttlMs: 600, waitedMs: 0 }, at, at + 10, { process, key });
const waited = (process: number, key: string, from: number, to: number) =>
  fail('acquire', 600, from, to, { process, key });
const judge = (rest: Partial<Parameters<typeof historyOf>[0]>) => deadlock().check(historyOf(rest));

test('two that hold what the other waits for, for longer than it takes to notice', () => {
  const both = (until: number) => [
    took(1, 'a', 0),
    took(2, 'b', 0),
    waited(1, 'b', 100, until),
    waited(2, 'a', 110, until),
  ];
  const verdict = judge({ operations: both(500) });
  expect(names(verdict)).toEqual(['deadlock']);
  expect(verdict.anomalies[0]?.because).toBe(
    'For 390 ms process 1 waited for b, which process 2 held, and process 2 waited for a, which process 1 held.',
  );
  expect(judge({ operations: both(300) }).valid).toBe('valid');
  expect(judge({ operations: both(500), faults: [fault('loss', ['n1'], 50, 60)] }).valid).toBe('valid');
  expect(judge({ operations: both(500), faults: [fault('loss', ['n1'], 200, 210)] }).valid).toBe('valid');
});

test('a circle of three is one, and a line of three is none', () => {
  const three = (last: string) => [
    ...[took(1, 'a', 0), took(2, 'b', 0), took(3, 'c', 0)],
    ...[waited(1, 'b', 100, 500), waited(2, 'c', 100, 500), waited(3, last, 100, 500)],
  ];
  expect(names(judge({ operations: three('a') }))).toEqual(['deadlock']);
  expect(judge({ operations: three('d') }).valid).toBe('valid');
});

test('what was given back, or has run out, is held no more', () => {
  const others = [took(2, 'b', 0), waited(1, 'b', 100, 900), waited(2, 'a', 100, 900)];
  const released = ok('release', null, null, 50, 60, { process: 1, key: 'a' });
  expect(judge({ operations: [took(1, 'a', 0), ...others, released] }).valid).toBe('valid');
  expect(names(judge({ operations: [took(1, 'a', 0), ...others] }))).toEqual(['deadlock']);
});
