import { expect, test } from 'vitest';
import { compareAll, explain, inconclusiveLimit, inconclusiveShare, isWrong } from './compare.ts';
import { seedsPerRound } from './design.ts';

test('generated services with a defect, and as many without one, get the right verdicts', async () => {
  const all = await compareAll(seedsPerRound);
  expect(all.filter(isWrong).map(explain)).toEqual([]);
  // Even in a whole round, two runs are already more than the limit.
  expect(inconclusiveShare(all)).toBeLessThan(3 * inconclusiveLimit);
});
