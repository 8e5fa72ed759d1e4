/** Key distributions. Keys are ranked from 0 (the hottest), and each workload maps ranks to its own keys. */
import type { Random } from '../util/random.ts';

export type Skew =
  | { readonly kind: 'uniform' }
  /** Rank r is drawn in proportion to 1 / (r + 1)^exponent: a few popular keys and a long tail. */
  | { readonly kind: 'zipf'; readonly exponent: number }
  /** Rank 0 gets this share of all draws, and the other ranks divide the rest evenly. */
  | { readonly kind: 'hot'; readonly share: number };

/** Draws a rank below `count`. Without skew, this is exactly one call of `random.int`. */
export function drawRank(skew: Skew | undefined, count: number, random: Random): number {
  if (skew === undefined || skew.kind === 'uniform' || count < 2) return random.int(0, count - 1);
  if (skew.kind === 'hot') return random.chance(skew.share) ? 0 : random.int(1, count - 1);
  const table = zipfTable(skew.exponent, count);
  const drawn = random.unit();
  let [low, high] = [0, count - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((table[middle] as number) > drawn) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The expected share of draws that return rank 0. */
export function hottestShare(skew: Skew, count: number): number {
  if (count < 2) return 1;
  if (skew.kind === 'uniform') return 1 / count;
  return skew.kind === 'hot' ? skew.share : (zipfTable(skew.exponent, count)[0] as number);
}

let cached: { readonly exponent: number; readonly table: Float64Array } | undefined;

/**
 * The cumulative distribution, for sampling by inversion (Devroye, Non-Uniform Random Variate Generation, 1986, III.2). A run
 * needs one table, so one is cached. Rejection-inversion (Hörmann and Derflinger 1996) pays off only for millions of keys.
 */
function zipfTable(exponent: number, count: number): Float64Array {
  if (cached?.exponent === exponent && cached.table.length === count) return cached.table;
  const table = new Float64Array(count);
  let sum = 0;
  for (let rank = 0; rank < count; rank++) {
    sum += (rank + 1) ** -exponent;
    table[rank] = sum;
  }
  for (let rank = 0; rank < count; rank++) table[rank] = (table[rank] as number) / sum;
  cached = { exponent, table };
  return table;
}

/** Describes a distribution: `zipf with exponent 1.2`, `70% on one key`. */
export function skewText(skew: Skew): string {
  if (skew.kind === 'uniform') return 'uniform';
  return skew.kind === 'zipf' ? `zipf with exponent ${skew.exponent}` : `${Math.round(skew.share * 100)}% on one key`;
}
