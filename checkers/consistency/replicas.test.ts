/** Tests the staleness, agreement and conservation checkers. */
import { expect, test } from 'vitest';
import { historyOf, names, ok } from '../lib/history.fixture.ts';
import { conservation } from '../transactions/conservation.ts';
import { agreement } from './agreement.ts';
import { staleness } from './staleness.ts';

const write = (value: number, at: number) => ok('write', value, null, at, at + 1, { key: 'k' });
const read = (value: number | null, at: number) => ok('read', null, value, at, at + 1, { key: 'k', process: 1 });

test('a replica may lag by its bound, and no more', () => {
  const lagging = historyOf({ operations: [write(1, 0), write(2, 100), read(1, 150)] });
  expect(staleness({ withinMs: 100 }).check(lagging).valid).toBe('valid');
  expect(names(staleness({ withinMs: 20 }).check(lagging))).toEqual(['too-stale']);
});

test('staleness is unknown without a successful read, or with other actions', () => {
  expect(staleness({ withinMs: 1 }).check(historyOf({ operations: [write(1, 0)] })).valid).toBe('unknown');
  const swap = ok('cas', [1, 2], true, 0, 1);
  expect(staleness({ withinMs: 1 }).check(historyOf({ operations: [swap] })).valid).toBe('unknown');
});

const last = (node: string, value: readonly number[] | number) =>
  ok('read', null, value, 0, 1, { key: 'k', node, phase: 'final' });

test('nodes agree if their final reads have the same siblings in any order', () => {
  expect(agreement().check(historyOf({ operations: [last('n1', [1, 2]), last('n2', [2, 1])] })).valid).toBe('valid');
  const verdict = agreement().check(historyOf({ operations: [last('n1', 1), last('n2', 2)] }));
  expect(names(verdict)).toEqual(['not-converged']);
});

test('a difference that a pending write explains is unknown', () => {
  const late = ok('write', 2, null, 0, 50, { key: 'k', process: 5 });
  const check = (...values: readonly number[]) =>
    agreement().check(historyOf({ operations: [late, ...values.map((value, node) => last(`n${node}`, value))] })).valid;
  expect([check(1, 2, 1), check(2, 2), check(1, 3, 2)]).toEqual(['unknown', 'valid', 'invalid']);
});

test('a key that is empty everywhere although it was written is a lost write', () => {
  const operations = [
    ok('write', 1, null, 0, 1, { key: 'k' }),
    ...['n1', 'n2'].map((node) => ok('read', null, null, 5, 6, { key: 'k', node, phase: 'final' })),
  ];
  expect(names(agreement().check(historyOf({ operations })))).toEqual(['lost-write']);
});

test('a key that was read from only one node is unknown', () => {
  expect(agreement().check(historyOf({ operations: [last('n1', 1)] })).valid).toBe('unknown');
});

const balances = (...amounts: readonly number[]) => ok('read', null, amounts, 0, 1);

test('a read that sees half of a transfer has the wrong total', () => {
  expect(conservation().check(historyOf({ operations: [balances(60, 40), balances(50, 50)] })).valid).toBe('valid');
  const half = conservation({ total: 100 }).check(historyOf({ operations: [balances(50, 40)] }));
  expect(names(half)).toEqual(['wrong-total']);
});

test('a negative balance is wrong only if overdrafts are forbidden', () => {
  const history = historyOf({ operations: [balances(110, -10)] });
  expect(conservation().check(history).valid).toBe('valid');
  expect(names(conservation({ mayBeNegative: false }).check(history))).toEqual(['negative-balance']);
  expect(conservation().check(historyOf({})).valid).toBe('unknown');
});
