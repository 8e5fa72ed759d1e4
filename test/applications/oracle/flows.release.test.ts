import { expect, test } from 'vitest';
import { tryPoints } from '../serial/try-points.ts';
import { accountDesignOf, accountsOf, kinds } from './accounts.ts';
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

const designs = Array.from({ length: 2 * Object.keys(kinds).length }, (_, seed) => accountDesignOf(seed));

test.each(designs)(
  '$kind with $column from $start fails only if it is buggy: $isBuggy',
  { timeout: 300_000 },
  async (design) => {
    const { test: name, ifBuggy } = kinds[design.kind];
    const run = await tryPoints(accountsOf(design), name, 'sim');
    expect([...run.ids, ...run.doubts].join(), JSON.stringify([run.anomalies[0]?.because, run.sweep.notes])).toMatch(
      design.isBuggy ? ifBuggy : /^$/,
    );
    expect(JSON.stringify(run).match(/.{0,80}canary/)?.[0]).toBeUndefined();
  },
);
