import { expect, test } from 'vitest';
import { ok } from '../../../checkers/lib/history.fixture.ts';
import { outcomeOf } from '../testing/outcome.ts';
import { deadLetters } from './checkers/dead-letters.ts';

test('just those events are put aside that cannot be handled', () => {
  const of = (id: number, isAside: boolean) =>
    outcomeOf(deadLetters, {
      operations: [ok('effects', null, [['k', id, isAside]], 0, 1)],
      header: { variant: { poisonEvery: 5 } },
    });
  expect([of(5, true), of(6, false), of(5, false), of(6, true)]).toEqual([
    'valid',
    'valid',
    'wrong-dead-letter',
    'wrong-dead-letter',
  ]);
});
