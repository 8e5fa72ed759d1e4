import { expect, test } from 'vitest';
import { historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import type { Operation } from '../../harness/core/model/types.ts';
import { outcomeText } from './results.ts';

test.each([
  [[50], '→ 40 values, without 50'],
  [[50, 55], '→ 40 values, without 50 and 55'],
  [[50, 51, 55], '→ 40 values, without 50 and 2 others'],
])('a long read that lacks %j is shown as %s', (subjects, text) => {
  const values = Array.from({ length: 40 }, (_, number) => number);
  const [read] = historyOf({ operations: [ok('read', null, values, 0, 1)] }).operations;
  expect(outcomeText(read as Operation, subjects)).toBe(text);
});
