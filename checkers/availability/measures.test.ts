/** The measurements of a Maelstrom program's run, and their limits. */
import { describe, expect, test } from 'vitest';
import type { Message } from '../../harness/core/model/types.ts';
import { spread } from '../consistency/spread.ts';
import { fail, historyOf, info, ok, open } from '../lib/history.fixture.ts';
import { traffic } from '../traffic/traffic.ts';
import { okShare } from './ok-share.ts';

const ms = 1_000_000;
const message = (id: number, sentAt: number): Message => ({
  id,
  from: 'n1',
  to: 'n2',
  kind: 'gossip',
  sentAt: sentAt * ms,
});

describe('traffic', () => {
  const load = [ok('read', null, [], 0, 1), ok('broadcast', 1, null, 2, 3)];
  const last = { ...ok('read', null, [1], 100, 101), phase: 'final' } as const;
  const history = {
    ...historyOf({ operations: [...load, last] }),
    messages: [1, 2, 3, 4, 5, 200].map((at, id) => message(id, at)),
  };

  test('counts the messages sent before the first final read', () => {
    const verdict = traffic().check(history);
    expect(verdict).toMatchObject({ valid: 'valid', measured: true, details: { messagesPerOperation: 2.5 } });
  });

  test.each([
    [2.6, 'valid'],
    [2.5, 'invalid'],
  ])('a limit of %d per operation is %s', (most, expected) => {
    expect(traffic({ most }).check(history).valid).toBe(expected);
  });
});

describe('spread', () => {
  const write = (value: number, at: number) => ok('broadcast', value, null, at, at + 1);
  const read = (values: readonly number[], at: number) => ok('read', null, values, at, at + 1);
  const history = historyOf({
    operations: [
      write(1, 0),
      read([], 41),
      write(2, 50),
      read([1, 2], 60),
      read([1], 151),
      read([1, 2], 160),
      // Never read after it was missed, so it has no latency.
      write(3, 170),
      read([1, 2], 180),
    ],
  });

  test('is the time from the acknowledgement to the last read that missed the value', () => {
    expect(spread().check(history)).toMatchObject({
      valid: 'valid',
      details: { p95Ms: 100, maxMs: 100 },
    });
  });

  test('starts at the first read of the value, if that precedes the acknowledgement', () => {
    const operations = [ok('broadcast', 1, null, 0, 90), read([1], 10), read([], 31), read([1], 100)];
    expect(spread().check(historyOf({ operations }))).toMatchObject({ details: { maxMs: 20 } });
  });

  test.each([
    [101, 'valid'],
    [100, 'invalid'],
  ])('a limit of %d ms on the maximum is %s', (bound, expected) => {
    const verdict = spread({ max: bound * ms }).check(history);
    expect(verdict.valid).toBe(expected);
    expect(verdict.anomalies.map(({ name }) => name)).toEqual(expected === 'valid' ? [] : ['too-slow']);
  });

  test('passes if no value reached all nodes', () => {
    expect(spread().check(historyOf({ operations: [] })).valid).toBe('valid');
  });
});

describe('ok-share', () => {
  const history = historyOf({
    operations: [
      ok('read', null, 1, 0, 1),
      ok('read', null, 1, 2, 3),
      ok('read', null, 1, 4, 5),
      info('write', 1, 6, 7),
    ],
  });

  test.each([
    [1, 'invalid'],
    [0.76, 'invalid'],
    [0.75, 'valid'],
    [0, 'valid'],
  ])('three successes of four, with a minimum of %d, are %s', (least, expected) => {
    expect(okShare({ least }).check(history).valid).toBe(expected);
  });

  test('points to the failed operations', () => {
    expect(okShare().check(history).anomalies).toMatchObject([{ name: 'unavailable', operations: [3] }]);
  });

  test('ignores an operation that was cut off, but not one that hung', () => {
    const operations = [ok('read', null, 1, 0, 400), open('read', null, 1000)];
    expect([1100, 9000].map((endedAt) => okShare().check(historyOf({ operations, endedAt })).valid)).toEqual([
      'valid',
      'invalid',
    ]);
  });

  test('ignores a failed final read only if a retry succeeded', () => {
    const failed = fail('read', null, 0, 1, { phase: 'final' });
    const retry = ok('read', null, 1, 2, 3, { phase: 'final' });
    expect(okShare().check(historyOf({ operations: [failed, retry] })).valid).toBe('valid');
    expect(okShare().check(historyOf({ operations: [failed] })).valid).toBe('invalid');
  });
});
