import { expect, test } from 'vitest';
import { fail, historyOf, info, ok } from '../lib/history.fixture.ts';
import { transfers } from './transfers.ts';

const moved = ok('transfer', ['a', 'b', 5], null, 0, 1);
const last = (a: number, b: number) => ok('read', null, { a, b }, 100, 101, { phase: 'final' });

test.each([
  ['valid', [moved, last(5, 15)]],
  ['invalid', [moved, last(10, 10)]],
  ['invalid', [moved, last(0, 20)]],
  ['valid', [moved, info('transfer', ['a', 'b', 2], 2, 3, { process: 1 }), last(3, 17)]],
  ['valid', [moved, info('transfer', ['a', 'b', 2], 2, 3, { process: 1 }), last(5, 15)]],
  ['invalid', [moved, info('transfer', ['a', 'b', 2], 2, 3, { process: 1 }), last(10, 10)]],
  ['invalid', [moved, fail('transfer', ['a', 'b', 2], 2, 3), last(3, 17)]],
  ['invalid', [moved, ok('read', null, null, 100, 101, { phase: 'final' })]],
  ['unknown', [moved]],
] as const)('%s for %j', (verdict, operations) => {
  expect(transfers({ initial: 10 }).check(historyOf({ operations })).valid).toBe(verdict);
});
