import { expect, test } from 'vitest';
import { findingsIn, flowDesignOf, rightFindings } from './flows.ts';

test('48 generated services get exactly their findings, and few are inconclusive', { timeout: 1_500_000 }, async () => {
  const doubted: string[][] = [];
  for (let seed = 0; seed < 48; seed++) {
    const design = flowDesignOf(seed);
    const { found, doubts } = await findingsIn(design);
    expect.soft({ design, ...found }).toEqual({ design, ...rightFindings(design) });
    if (doubts.length > 0) doubted.push(doubts);
  }
  expect(doubted.length, doubted.join('\n')).toBeLessThan(5);
});
