import { expect, test } from 'vitest';
import type { Json } from '../../harness/core/model/types.ts';
import { historyOf, ok } from '../lib/history.fixture.ts';
import { transactional } from './transactional.ts';

const read = (key: string, ...values: number[]): Json => ['r', key, values];
const append = (key: string, value: number): Json => ['append', key, value];

/** The transactions overlap, unless each begins `gapMs` after the one before. */
function explanationsOf(transactions: readonly Json[], gapMs = 0): string {
  const operations = transactions.map((steps, process) =>
    ok('txn', steps, steps, process * gapMs, process * gapMs + 5, { process }),
  );
  return transactional()
    .check(historyOf({ operations }))
    .anomalies.map(({ because }) => because)
    .join('\n');
}

test.each([
  ['Lost update (G-single-item)', [[append('x', 1)], [read('x'), append('x', 2)], [read('x', 1, 2)]]],
  ['Read skew (G-single-item)', [[append('x', 1), append('y', 1)], [read('x'), read('y', 1)], [read('x', 1)]]],
  [
    'Write skew (G2-item)',
    [
      [read('x'), append('y', 1)],
      [read('y'), append('x', 1)],
      [read('x', 1), read('y', 1)],
    ],
  ],
  ['it should be [2]', [[append('x', 1)], [read('x'), append('x', 2), read('x', 1, 2)]]],
  ['it should end with 1', [[append('x', 1), read('x')]]],
])('an explanation says "%s"', (text, transactions) => {
  expect(explanationsOf(transactions)).toContain(text);
});

test('a stale read is called so, and says how late it was', () => {
  const text = explanationsOf([[append('x', 1)], [read('x')], [read('x', 1)]], 20);
  expect(text).toMatch(/Stale read \(G-single-item-realtime\): .*T0 completed 15 ms before T1 began/);
});
