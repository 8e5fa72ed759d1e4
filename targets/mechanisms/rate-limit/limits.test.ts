import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Algorithm, createLimit } from './limits.ts';

const [rate, burst] = [10, 10];

/** Sends requests separated by `gaps` milliseconds. Returns the admission times in seconds. */
function admittedBy(algorithm: Algorithm, gaps: readonly number[]): readonly number[] {
  const limit = createLimit[algorithm](rate, burst);
  let now = 5;
  return gaps.flatMap((gap) => {
    now += gap / 1000;
    if (limit.left(now) < 1 - 1e-9) return [];
    limit.use(now, 1);
    return [now];
  });
}

/** The largest excess over `rate × t + burst` in any interval. */
const excess = (times: readonly number[]): number =>
  Math.max(0, ...times.flatMap((from, i) => times.slice(i).map((to, n) => n + 1 - (rate * (to - from) + burst))));

const gaps = fc.array(fc.oneof(fc.integer({ min: 0, max: 5 }), fc.integer({ min: 0, max: 900 })), { maxLength: 120 });

test.each(['token-bucket', 'gcra', 'sliding-log', 'sliding-counter'] as const)(
  '%s never admits more than its limit',
  async (name) => {
    await fc.assert(
      fc.property(gaps, (delays) => excess(admittedBy(name, delays)) <= 1e-6),
      { seed: 15, numRuns: 300 },
    );
  },
);

test.each(['token-bucket', 'gcra', 'sliding-log'] as const)('%s admits every request below the limit', async (name) => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 110, max: 500 }), { maxLength: 60 }), (delays) => {
      expect(admittedBy(name, delays)).toHaveLength(delays.length);
    }),
    { seed: 15, numRuns: 100 },
  );
});

test('a fixed window admits twice its limit around a window boundary', () => {
  expect(excess(admittedBy('fixed-window', [900, ...Array(9).fill(1), 150, ...Array(9).fill(1)]))).toBeGreaterThan(7);
});
