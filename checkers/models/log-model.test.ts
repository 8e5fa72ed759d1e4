import { expect, test } from 'vitest';
import { linearizable } from '../consistency/linearizable.ts';
import { type Draft, historyOf, ok, open } from '../lib/history.fixture.ts';

const verdict = (operations: readonly Draft[]) => linearizable({ model: 'log' }).check(historyOf({ operations })).valid;

test('a log must keep the offsets that it returned, and end where a read found its end', () => {
  const appends = [ok('append', 'a', 0, 0, 10), ok('append', 'b', 1, 20, 30)];
  expect(verdict([...appends, ok('read', 1, 'b', 40, 50)])).toBe('valid');
  expect(verdict([...appends, ok('read', 1, 'a', 40, 50)])).toBe('invalid');
  expect(verdict([...appends, ok('read', 2, null, 40, 50)])).toBe('valid');
  expect(verdict([...appends, ok('read', 1, null, 40, 50)])).toBe('invalid');
  expect(verdict([ok('append', 'a', 1, 0, 10), ok('append', 'b', 0, 20, 30)])).toBe('invalid');
});

test('an indefinite append may or may not be in the log', () => {
  const lost = open('append', 'a', 0, { process: 1 });
  expect(verdict([lost, ok('append', 'b', 1, 20, 30)])).toBe('valid');
  expect(verdict([lost, ok('append', 'b', 0, 20, 30)])).toBe('valid');
  expect(verdict([ok('append', 'b', 1, 20, 30)])).toBe('invalid');
});
