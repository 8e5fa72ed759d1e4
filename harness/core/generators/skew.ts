/**
 * How unevenly the keys of a workload are asked for. Keys are ranked from 0, the hottest; which key has which rank is the
 * workload's business.
 */
import type { Random } from '../util/random.ts';

export type Skew =
  | { readonly kind: 'uniform' }
  /** The key of rank r is asked for in proportion to 1 / (r + 1)^exponent: a few celebrities and a long tail. */
  | { readonly kind: 'zipf'; readonly exponent: number }
  /** The first key gets this share of everything, the others share the rest evenly. */
  | { readonly kind: 'hot'; readonly share: number };

/** The rank of the next key of `count`. Where nothing is skewed this is one draw, and the same as ever. */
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

/** Which share of all draws falls on rank 0 in the long run. */
export function hottestShare(skew: Skew, count: number): number {
  if (count < 2) return 1;
  if (skew.kind === 'uniform') return 1 / count;
  return skew.kind === 'hot' ? skew.share : (zipfTable(skew.exponent, count)[0] as number);
}

let kept: { readonly exponent: number; readonly table: Float64Array } | undefined;

/**
 * The cumulative shares, searched by inversion (Devroye, Non-Uniform Random Variate Generation, 1986, III.2). One table is
 * kept, since a run needs one; rejection-inversion (Hörmann and Derflinger 1996) would pay from millions of keys on only.
 */
function zipfTable(exponent: number, count: number): Float64Array {
  if (kept?.exponent === exponent && kept.table.length === count) return kept.table;
  const table = new Float64Array(count);
  let sum = 0;
  for (let rank = 0; rank < count; rank++) {
    sum += (rank + 1) ** -exponent;
    table[rank] = sum;
  }
  for (let rank = 0; rank < count; rank++) table[rank] = (table[rank] as number) / sum;
  kept = { exponent, table };
  return table;
}

/** For evidence: `zipf of exponent 1.2`, `70 % on one key`. */
export function skewText(skew: Skew): string {
  if (skew.kind === 'uniform') return 'uniform';
  return skew.kind === 'zipf' ? `zipf of exponent ${skew.exponent}` : `${Math.round(skew.share * 100)} % on one key`;
}
