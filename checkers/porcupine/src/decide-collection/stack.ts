// The stack. Any two lifetimes must be nested or disjoint. In an interval during which the stack is certainly non-empty
// (a *piece*), one value must be at the bottom throughout, and any value that can be will do. Removing it splits the
// rest into independent pieces. (Decrease and conquer is from Lee and Mathur 2025; the method of finding pieces
// differs.)

import { countWhile } from '../util/lists.ts';
import { sortBy } from '../util/sort.ts';
import type { Discipline } from './collection.ts';
import type { Lifetime } from './lifetimes.ts';
import { makeBest, makeOverlaps } from './segment-tree.ts';
import { findEmptyMoments } from './waiting.ts';

export const lastInFirstOut: Discipline = {
  insertion: 'push',
  waiting: ({ insertTo }) => -insertTo,
  awaited: ({ insertFrom }) => -insertFrom,
  place: (lifetimes, end, put) => findEmptyMoments(lifetimes, end) ?? nest(lifetimes, end, put),
};

interface Piece {
  readonly first: Lifetime;
  readonly to: number;
  readonly lifetimes: Lifetime[];
}

/**
 * Whether the value is certainly on the stack at some time. If not, its push and pop can be adjacent and affect
 * nothing.
 */
const isResident = ({ insertTo, removeFrom }: Lifetime): boolean => insertTo < removeFrom;

/**
 * Always handles the earliest piece, so a value whose push is called before one piece is also called before all later
 * ones.
 */
const nest: Discipline['place'] = (lifetimes, end, put) => {
  const resident = sortBy(lifetimes.filter(isResident), ({ insertTo }) => insertTo);
  const overlaps = makeOverlaps(end + 1);
  for (const { insertTo, removeFrom } of resident) overlaps.add(insertTo, removeFrom, 1);
  const uncalled = sortBy(resident, ({ insertFrom }) => insertFrom).reverse();
  const called = makeBest<Lifetime>(end, ({ removeTo }) => removeTo); // by `insertTo`
  const pops: [op: number, at: number][] = [];
  let failed: Piece | undefined; // the last piece without a bottom value
  for (const first of resident) {
    const from = first.insertTo;
    while ((uncalled.at(-1)?.insertFrom ?? end) <= from) {
      const lifetime = uncalled.pop() as Lifetime;
      called.set(lifetime.insertTo, lifetime);
    }
    while (!first.isPlaced) {
      const to = overlaps.firstEnd();
      const bottom = called.bestIn(from, to) as Lifetime;
      if (failed && from < failed.to) failed.lifetimes.push(bottom);
      else if (bottom.removeTo < to) failed = { first, to, lifetimes: [bottom] };
      bottom.isPlaced = true;
      called.set(bottom.insertTo, undefined);
      overlaps.add(bottom.insertTo, bottom.removeFrom, -1);
      put(bottom.insertion, from);
      pops.push([bottom.removal, to]);
    }
  }
  if (failed) return chain(resident, failed);
  for (const [op, at] of pops.reverse()) put(op, at);
  for (const { insertion, removal, leaves } of lifetimes.filter((lifetime) => !isResident(lifetime))) {
    put(insertion, leaves);
    put(removal, leaves);
  }
  return undefined;
};

/** A chain of overlapping lifetimes that spans the piece. It suffices to show that the piece has no bottom value. */
function chain(resident: readonly Lifetime[], { first, to, lifetimes }: Piece): Lifetime[] {
  const before = (at: number): number => countWhile(resident, ({ insertTo }) => insertTo < at);
  const longest = makeBest<Lifetime>(resident.length, ({ removeFrom }) => removeFrom);
  for (const lifetime of lifetimes) longest.set(before(lifetime.insertTo), lifetime);
  const links = [first];
  for (const { removeFrom } of links) {
    if (removeFrom < to) links.push(longest.bestIn(before(first.insertTo), before(removeFrom)) as Lifetime);
  }
  return links;
}
