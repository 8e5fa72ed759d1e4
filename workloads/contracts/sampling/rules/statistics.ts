/** What chance can do to a correct sample, and how many events it takes to tell a bias from that. */
import { sumBy } from 'es-toolkit';
import { atLeastProbability, atMostProbability } from '#checkers/lib/binomial';
import type { Promises } from '../options.ts';

/** The chance that one check fails a correct sampler. */
export const falseAlarmRate = 1e-6;

/**
 * The numbers of kept events that pass. Each tail has a probability of at most half of `alpha`. This also holds for a reservoir,
 * because drawing without replacement varies less (Hoeffding 1956).
 */
export function rangeOf(events: number, chance: number, alpha: number): readonly [least: number, most: number] {
  let [least, most] = [Math.floor(events * chance), Math.ceil(events * chance)];
  while (atMostProbability(least - 1, events, chance) > alpha / 2) least--;
  while (atLeastProbability(most + 1, events, chance) > alpha / 2) most++;
  return [least, most];
}

/** Such a share would need too many events for the usual power, so it gets a fixed number. */
export const isSmall = (share: number | undefined): boolean => share !== undefined && share < 0.05;
const eventsForSmallShare = 20_000;

/** Enough for the groups of 25 nodes. */
const mostGroups = 32;

/**
 * With `share`: enough that a quarter of the traffic fails in 99% of runs if it is kept half as often as promised.
 * A reservoir does not grow with the traffic, so it only has to be replaced several times.
 */
export function eventsFor({ share, size = 0, keepsErrors }: Promises): number {
  if (share === undefined) return 6 * size;
  if (isSmall(share)) return eventsForSmallShare;
  let quarter = 250;
  while (atLeastProbability(rangeOf(quarter, share, falseAlarmRate / mostGroups)[0], quarter, share / 2) > 0.01)
    quarter += 50;
  return (keepsErrors ? 8 : 4) * quarter;
}

/** Hoeffding's bound for a share that is estimated from one sample for each node. */
export function toleranceOf(
  nodes: readonly { readonly weight: number; readonly kept: number }[],
  alpha: number,
): number {
  const spread = sumBy(nodes, ({ weight, kept }) => weight ** 2 / kept);
  return Math.sqrt((spread * Math.log(2 / alpha)) / 2);
}
