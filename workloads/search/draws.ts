/** The random choices that all generated histories make. */
import type { Nanos } from '../../harness/core/model/types.ts';
import type { Random } from '../../harness/core/util/random.ts';

/** The chance that one kind of fault, one hook or one feature is turned on. */
const keptShare = 0.75;

/** Whether to turn on a feature, such as deletes. Ask once for each. */
export const turnsOn = (random: Random): boolean => random.chance(keptShare);

/**
 * Turns on some of the items, and at least one if there is any. One fault can hide the bug that another would show (swarm testing,
 * Groce et al. 2012).
 */
export function someOf<Item>(random: Random, all: readonly Item[]): Item[] {
  const kept = all.filter(() => turnsOn(random));
  return kept.length > 0 || all.length === 0 ? kept : [random.pick(all)];
}

const zeroShare = 0.15;
const ordersOfMagnitude = 2;

/** Zero, or a time from a logarithmic scale. Nobody knows whether the window of a bug is short or long. */
export function timeUpTo(random: Random, longest: Nanos): Nanos {
  if (random.chance(zeroShare)) return 0;
  return Math.round(longest / 10 ** (ordersOfMagnitude * random.unit()));
}
