import { expect, test } from 'vitest';
import { fail, ok } from '../../../checkers/lib/history.fixture.ts';
import { outcomeOf } from '../testing/outcome.ts';
import { backPressure } from './checkers/back-pressure.ts';

test('a front keeps no more items than its buffer holds, and turns the others away', () => {
  const waits = ok('submit', 1, null, 0, 1000);
  expect(outcomeOf(backPressure(2), { operations: [waits, waits, fail('submit', 1, 0, 1000)] })).toBe('valid');
  expect(outcomeOf(backPressure(2), { operations: [waits, waits, waits] })).toBe('buffer-overflow');
});
