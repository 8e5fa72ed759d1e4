import { expect, test } from 'vitest';
import type { Promises } from '../options.ts';
import { describeLimit } from './bounds.ts';

test('the margin of time is named by its purpose, because the user may not have promised a tick', () => {
  const promises = { algorithm: 'fixed-window', limit: 5, per: 1e9, tick: 264e6 } as Promises;
  expect(describeLimit(promises)).toBe('a fixed window of 5 per 1 s, plus 264 ms for a late refill');
});
