/**
 * Spreads a suite over machines. Every shard runs some seeds of each test. The search of a buggy variant stops at its
 * first failure, so it belongs to one shard, the test's home.
 */

import type { Shard } from '../../harness/core/model/finding.ts';
import type { Share } from '../../harness/loop/job.ts';

/** A test of points has one seed, and the shards divide its points. They also divide the trials of a search. */
export const onEveryShard: Share = { isHome: true, from: 0, to: 1 };

/**
 * The returned function is called once per test, in the same order on every machine.
 *
 * @param indivisible the seeds depend on each other, as in a guided search, and must stay on one shard
 */
export function createShares(
  { index, of }: Shard = { index: 1, of: 1 },
  indivisible = false,
): (seeds: number) => Share {
  let tests = 0;
  return (seeds) => {
    const position = (((index - 1 - tests++) % of) + of) % of;
    const isHome = position === 0;
    if (indivisible) return { isHome, from: 0, to: isHome ? seeds : 0 };
    const begin = (part: number): number => Math.ceil((part * seeds) / of);
    return { isHome, from: begin(position), to: begin(position + 1) };
  };
}
