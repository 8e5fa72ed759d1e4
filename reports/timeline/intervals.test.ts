import { expect, test } from 'vitest';
import type { Outcome } from '../../harness/core/measure/series.ts';
import { describeIntervals } from './intervals.ts';

test('an interval without a request is no outage, but one with an open request is', () => {
  const outcomes: Outcome[] = [
    { calledAt: 0, returnedAt: 0.1e9, completion: { type: 'ok' } },
    { calledAt: 1.5e9, returnedAt: 3.5e9, completion: { type: 'info' } },
  ];
  expect(describeIntervals(outcomes, 60e9)).toMatch(/3 had requests but no success, and 56 had no request/);
});
