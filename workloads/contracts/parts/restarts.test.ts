import { expect, it } from 'vitest';
import { fault, historyOf } from '#checkers/lib/history.fixture';
import type { Evidence } from '#harness/core/model/types';
import { countTornWrites } from './restarts.ts';

it('counts by the field, whatever the words are', () => {
  const count = (struck: Evidence[]) =>
    countTornWrites(historyOf({ faults: [fault('power', ['n1'], 0, 1, { struck })] }));
  expect(count([{ took: true, how: 'half a write', torn: true }])).toBe(1);
  expect(count([{ took: true, how: 'the file `2 torn` was synced' }])).toBe(0);
});
