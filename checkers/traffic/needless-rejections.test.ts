import { expect, test } from 'vitest';
import { fail, historyOf, ok } from '../lib/history.fixture.ts';
import { needlessRejections } from './needless-rejections.ts';

test.each([
  { second: 'is pending', other: ok('call', 2, null, 0, 100), expected: 'valid' },
  { second: 'has returned', other: ok('call', 2, null, 0, 40), expected: 'invalid' },
  { second: 'is at another node', other: ok('call', 2, null, 0, 100, { node: 'n2' }), expected: 'invalid' },
])('a rejection with room for two calls is $expected if the second $second', ({ other, expected }) => {
  const operations = [ok('call', 1, null, 0, 100), other, fail('call', 3, 50, 51, {}, 'full')];
  expect(needlessRejections({ capacity: 2, error: 'full' }).check(historyOf({ operations })).valid).toBe(expected);
});
