import { expect, it } from 'vitest';
import { historyOf, ok } from '../checkers/lib/history.fixture.ts';
import type { Json, Operation } from '../harness/core/model/types.ts';
import type { Anomaly } from '../harness/core/model/verdict.ts';
import { focusOf, membershipText, rowsText, stepsText } from './gist.ts';

const focus = (operations: readonly Operation[], fields: Partial<Anomaly>) =>
  focusOf({ name: 'anomaly', because: '', operations: [], ...fields }, operations);

it.each([
  [[1, 2, 3, 4, 5, 6, 7], '→ 7 values, without 9'],
  [[1, 2, 3, 4, 5, 6, 9], '→ 7 values, with 9'],
  [[1, 2, 3, 4, 9, 6, 9], '→ 7 values, with 9 (2 times)'],
  [[1, 2], undefined],
])('shows a read of %j next to the write of 9 as %s', (values, text) => {
  const { operations } = historyOf({ operations: [ok('add', 9, null, 0, 1), ok('read', null, values, 2, 3)] });
  const shown = (fields: Partial<Anomaly>) =>
    membershipText(operations[1] as Operation, operations, focus(operations, fields));
  expect(shown({ values: [9] })).toBe(text);
  expect(shown({ operations: [0, 1] })).toBe(text);
  expect(shown({ operations: [0, 1], values: [4] })).toBeUndefined();
  expect(shown({ because: 'n1 acknowledged 9' })).toBeUndefined();
});

it("shows a transaction's steps on the anomaly's keys, or else on the keys that its transactions share", () => {
  const steps: Json = [
    ['append', 'k1', 5],
    ['r', 'k2', [1, 2, 3]],
    ['append', 'k2', 4],
  ];
  const other: Json = [['r', 'k1', []]];
  const { operations } = historyOf({ operations: [ok('txn', steps, steps, 0, 1), ok('txn', other, other, 2, 3)] });
  const shown = (fields: Partial<Anomaly>) => stepsText(operations[0] as Operation, focus(operations, fields));
  expect(shown({ operations: [0, 1], keys: ['k2'] })).toBe('txn read k2 […,2,3]; append k2 4 (and others)');
  expect(shown({ operations: [0, 1], because: 'T0 saw k2' })).toBe('txn append k1 5 (and others)');
  expect(shown({ operations: [0] })).toBeUndefined();
});

it('shows whether the published event is among the effects', () => {
  const handled = [null, 1, 2, 3, 4, 5, 6].map((value) => ['k0', value]);
  const { operations } = historyOf({
    operations: [ok('publish', 9, null, 0, 1), ok('effects', null, handled, 2, 3)],
  });
  const text = membershipText(operations[1] as Operation, operations, focus(operations, { operations: [0] }));
  expect(text).toBe('→ 7 values, without 9');
});

it("shows the rows that match the anomaly's keys and values", () => {
  const rows = [['j', 2], ...[1, 2, 2, 3].map((value) => ['k', value])];
  const read = ok('effects', null, rows, 0, 1);
  expect(rowsText(read, focus([], { keys: ['k'], values: [2] }))).toBe('→ […,["k",2],["k",2],…]');
  expect(rowsText(read, focus([], { because: 'Event 2 of k was handled twice.' }))).toBeUndefined();
});

it.each<[string, string, Json, string | undefined]>([
  ['duplicate-effect', 'o2', ['o1', 'o2', 'o3', 'o2'], '→ 4 values, with o2 (2 times)'],
  ['lost-effect', 'o9', ['o1', 'o2', 'o3'], '→ 3 values, without o9'],
  ['out-of-bounds', 'c', { a: 1, b: 0, c: -1 }, '→ c=-1 (and 2 others)'],
  // The read lists IDs, so the absence of a key says nothing.
  ['invariant-violated', 'o9', [1, 2, 3], undefined],
])("shows the part of an invariant's read that proves %s", (name, subject, output, text) => {
  const { operations } = historyOf({ operations: [ok('order', 1, null, 0, 1), ok('books', null, output, 2, 3)] });
  const anomaly = { name, because: '', operations: [0, 1], values: [subject] };
  expect(focusOf(anomaly, operations, ['books']).read).toEqual({ index: 1, text });
  expect(focusOf(anomaly, operations, ['linearizable']).read).toBeUndefined();
});
