import { expect, test } from 'vitest';
import { isSample, sampled } from '../../testing/sample.ts';
import { compareAll, explain, inconclusiveLimit, inconclusiveShare, isWrong } from './compare.ts';
import { seedsPerRound } from './design.ts';

test('generated services with a defect, and as many without one, get the right verdicts', async () => {
  const all = await compareAll(sampled(seedsPerRound, 6));
  expect(all.filter(isWrong).map(explain)).toEqual([]);
  expect(inconclusiveShare(all)).toBeLessThan(0.5);
  // Even in a whole round, two runs are already more than the limit.
  if (!isSample) expect(inconclusiveShare(all)).toBeLessThan(3 * inconclusiveLimit);
});
