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

/** Draws zero, or a time up to `longest` on a logarithmic scale, because the window of a bug may be short or long. */
export function timeUpTo(random: Random, longest: Nanos): Nanos {
  if (random.chance(zeroShare)) return 0;
  return Math.round(longest / 10 ** (ordersOfMagnitude * random.unit()));
}

export type Weights<Item extends string> = Readonly<Partial<Record<Item, number>>>;

/** Repeats each item as many times as its weight, which is a whole number. */
export const weighted = <Item>(items: readonly Item[], weightOf: (item: Item) => number): Item[] =>
  items.flatMap((item) => Array.from({ length: weightOf(item) }, () => item));

/** The share of draws that take what has been tried least, whatever its weight. */
const leastTriedShare = 0.1;

/**
 * Picks one of the items, or sometimes the one that earlier trials have tried least. It takes equally many random
 * numbers in both cases, so most trials of a search are the same as their seeds alone would give.
 */
export function pickOrLeastTried<Item>(
  random: Random,
  items: readonly Item[],
  triesOf: (item: Item) => number,
  share = leastTriedShare,
): Item {
  const [usual, other] = [random.pick(items), random.pick([...new Set(items)])];
  if (!random.chance(share)) return usual;
  return items.reduce((least, item) => (triesOf(item) < triesOf(least) ? item : least), other);
}

/** Draws a few items by their weights, often only one. An item may come twice. */
export function fewOf<Item extends string>(
  random: Random,
  weights: Weights<Item>,
  isAllowed: (item: Item) => boolean = () => true,
  triesOf?: (item: Item) => number,
): Item[] {
  const all = weighted((Object.keys(weights) as Item[]).filter(isAllowed), (item) => weights[item] ?? 0);
  const pick = (): Item => (triesOf === undefined ? random.pick(all) : pickOrLeastTried(random, all, triesOf));
  return Array.from({ length: random.pick([1, 1, 2, 4]) }, pick);
}
