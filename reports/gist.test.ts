import { expect, it } from 'vitest';
import { historyOf, ok } from '../checkers/lib/history.fixture.ts';
import type { Operation } from '../harness/core/model/types.ts';
import { membershipText, stepsText } from './gist.ts';

it.each([
  [[1, 2, 3, 4, 5, 6, 7], '→ 7 values, without 9'],
  [[1, 2, 3, 4, 5, 6, 9], '→ 7 values, with 9'],
  [[1, 2, 3, 4, 9, 6, 9], '→ 7 values, with 9 (2 times)'],
  [[1, 2], undefined],
])('a read of %j beside the write of 9 is told as %s', (values, text) => {
  const { operations } = historyOf({ operations: [ok('add', 9, null, 0, 1), ok('read', null, values, 2, 3)] });
  expect(membershipText(operations[1] as Operation, operations, 'n1 acknowledged 9')).toBe(text);
  expect(membershipText(operations[1] as Operation, operations, 'of something else')).toBeUndefined();
});

it('a transaction shows its steps on the keys of the anomaly, and the ends of long lists', () => {
  const steps = [
    ['append', 'k1', 5],
    ['r', 'k2', [1, 2, 3]],
    ['append', 'k2', 4],
  ];
  const [transaction] = historyOf({ operations: [ok('txn', steps, steps, 0, 1)] }).operations;
  expect(stepsText(transaction as Operation, 'T0 saw "k2"')).toBe('txn read k2 […,2,3]; append k2 4 (and others)');
});

it('effects are told by whether the published event is among them', () => {
  const done = [null, 1, 2, 3, 4, 5, 6].map((value) => ['k0', value]);
  const { operations } = historyOf({ operations: [ok('publish', 9, null, 0, 1), ok('effects', null, done, 2, 3)] });
  expect(membershipText(operations[1] as Operation, operations, 'Event 9')).toBe('→ 7 values, without 9');
});
