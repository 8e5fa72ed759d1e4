/** What is measured of a program's run, and the bounds on it. */
import { describe, expect, test } from 'vitest';
import type { Message } from '../../harness/core/model/types.ts';
import { spread } from '../consistency/spread.ts';
import { historyOf, info, ok } from '../lib/history.fixture.ts';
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

  test('counts what was sent for the load, and not what follows the first of the last reads', () => {
    const verdict = traffic().check(history);
    expect(verdict).toMatchObject({ valid: 'valid', measured: true, details: { messagesPerOperation: 2.5 } });
  });

  test.each([
    [2.6, 'valid'],
    [2.5, 'invalid'],
  ])('less than %d an operation is %s', (most, expected) => {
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
      // Never seen after it was missed: it has no time.
      write(3, 170),
      read([1, 2], 180),
    ],
  });

  test('is the time from the acknowledgement to the last read that missed the value', () => {
    expect(spread().check(history)).toMatchObject({
      valid: 'valid',
      details: { medianMs: 100, p95Ms: 100, maxMs: 100 },
      summary: 'everywhere after 100 ms (median), 100 ms (95 %), 100 ms (99 %), 100 ms at most (2 values)',
    });
  });

  test('begins when somebody saw the value, where that was before its acknowledgement', () => {
    const operations = [ok('broadcast', 1, null, 0, 90), read([1], 10), read([], 31), read([1], 100)];
    expect(spread().check(historyOf({ operations }))).toMatchObject({ details: { maxMs: 20 } });
  });

  test.each([
    [101, 'valid'],
    [100, 'invalid'],
  ])('at most below %d ms is %s', (bound, expected) => {
    const verdict = spread({ max: bound * ms }).check(history);
    expect(verdict.valid).toBe(expected);
    expect(verdict.anomalies.map(({ name }) => name)).toEqual(expected === 'valid' ? [] : ['too-slow']);
  });

  test('says so where nothing was seen everywhere', () => {
    expect(spread().check(historyOf({ operations: [] })).summary).toBe('no value was seen everywhere');
  });
});

describe('the share of operations that are ok', () => {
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
  ])('three of four where %d must be: %s', (least, expected) => {
    expect(okShare({ least }).check(history).valid).toBe(expected);
  });

  test('names the first operation that was not', () => {
    expect(okShare().check(history).anomalies[0]?.because).toMatch(
      /^3 of 4 operations were ok, and all must be\. The first that was not: `write` at n1 \(operation 3\)/,
    );
  });
});
