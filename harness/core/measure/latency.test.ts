import { expect, it } from 'vitest';
import { latencyOf, percentile } from './latency.ts';

const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => count - index);

it('uses the nearest rank', () => {
  expect(percentile([...Array(99).fill(10), 1000], 0.99)).toBe(10);
  expect(percentile([...Array(98).fill(10), 1000, 1000], 0.99)).toBe(1000);
  expect([0, 0.25, 0.5, 0.51, 1].map((share) => percentile(upTo(4), share))).toEqual([1, 1, 2, 3, 4]);
});

it('is not thrown off by floating-point error', () => {
  for (let rank = 1; rank <= 100; rank++) expect(percentile(upTo(100), rank / 100)).toBe(rank);
});

it('is undefined without values', () => {
  expect(percentile([], 0.5)).toBeUndefined();
});

it('counts the wait for a free client as latency', () => {
  expect(latencyOf({ calledAt: 5, returnedAt: 7 })).toBe(2);
  expect(latencyOf({ dueAt: 1, calledAt: 5, returnedAt: 7 })).toBe(6);
});
