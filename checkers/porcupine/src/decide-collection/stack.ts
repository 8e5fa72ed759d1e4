// Last in, first out: of two stays one lies inside the other, or they do not meet. Where a stretch is covered by values that
// are certainly inside, one value must lie below all of it, from before its beginning until after its end; any that can may.
// What is left once that value is taken away falls apart at every moment that nothing covers any more, and the
// pieces never meet again (decrease and conquer is from Lee and Mathur 2025; how the pieces are found here is our own).

import { countWhile } from '../lists.ts';
import { sortBy } from '../sort.ts';
import type { Discipline } from './collection.ts';
import { makeBest, makeOverlaps } from './segment-tree.ts';
import type { Stay } from './stays.ts';
import { findEmptyMoments } from './waiting.ts';

export const lastInFirstOut: Discipline = {
  insertion: 'push',
  waiting: ({ insertTo }) => -insertTo,
  awaited: ({ insertFrom }) => -insertFrom,
  place: (stays, end, put) => findEmptyMoments(stays, end) ?? nest(stays, end, put),
};

interface Piece {
  readonly first: Stay;
  readonly to: number;
  readonly stays: Stay[];
}

/** Not so: push and pop can follow each other immediately, and then nothing else matters to the value, nor it to anything. */
const isFirm = ({ insertTo, removeFrom }: Stay): boolean => insertTo < removeFrom;

/** Always takes the earliest piece, so that a value that can be pushed at the beginning of one can at that of all later ones. */
const nest: Discipline['place'] = (stays, end, put) => {
  const firm = sortBy(stays.filter(isFirm), ({ insertTo }) => insertTo);
  const overlaps = makeOverlaps(end + 1);
  for (const { insertTo, removeFrom } of firm) overlaps.add(insertTo, removeFrom, 1);
  const uncalled = sortBy(firm, ({ insertFrom }) => insertFrom).reverse();
  const called = makeBest<Stay>(end, ({ removeTo }) => removeTo); // by `insertTo`
  const pops: [op: number, at: number][] = [];
  let wrong: Piece | undefined; // the last that has no value below all
  for (const first of firm) {
    const from = first.insertTo;
    while ((uncalled.at(-1)?.insertFrom ?? end) <= from) {
      const stay = uncalled.pop() as Stay;
      called.set(stay.insertTo, stay);
    }
    while (!first.isPlaced) {
      const to = overlaps.firstEnd();
      const lowest = called.bestIn(from, to) as Stay;
      if (wrong && from < wrong.to) wrong.stays.push(lowest);
      else if (lowest.removeTo < to) wrong = { first, to, stays: [lowest] };
      lowest.isPlaced = true;
      called.set(lowest.insertTo, undefined);
      overlaps.add(lowest.insertTo, lowest.removeFrom, -1);
      put(lowest.insertion, from);
      pops.push([lowest.removal, to]);
    }
  }
  if (wrong) return chain(firm, wrong);
  for (const [op, at] of pops.reverse()) put(op, at);
  for (const { insertion, removal, leaves } of stays.filter((stay) => !isFirm(stay))) {
    put(insertion, leaves);
    put(removal, leaves);
  }
  return undefined;
};

/** Values that overlap, from the one that starts a piece to one that ends it: they alone cannot have one below all. */
function chain(firm: readonly Stay[], { first, to, stays }: Piece): Stay[] {
  const before = (at: number): number => countWhile(firm, ({ insertTo }) => insertTo < at);
  const longest = makeBest<Stay>(firm.length, ({ removeFrom }) => removeFrom);
  for (const stay of stays) longest.set(before(stay.insertTo), stay);
  const links = [first];
  for (const { removeFrom } of links) {
    if (removeFrom < to) links.push(longest.bestIn(before(first.insertTo), before(removeFrom)) as Stay);
  }
  return links;
}
