// Which value a removal took that nobody saw: a guess, but a good one. It is good because whoever had to
// wait for a value to be gone says by when it was, and the first to be gone were taken by the first who were called.
import { sortBy } from '../sort.ts';
import type { Placement } from './collection.ts';
import { makeBest } from './segment-tree.ts';
import type { Positions, Stay } from './stays.ts';
import { type Item, isEmpty, NONE } from './value-index.ts';

/** A removal of `v` that comes after the insertion of `u` must also come after the removal of `u`, if `waiting(v) > awaited(u)`. */
export interface Precedence {
  waiting(stay: Stay): number;
  awaited(stay: Stay): number;
}

/** With 1% lost, none of 120 histories of 1000 operations needed a second; with 20%, 3 of 40 stacks did. */
const ATTEMPTS = 8;

/**
 * Gives some of the `unseen` removals, which are in the order of their calls, a value each. Answers with an order if it finds
 * one, with a conflict if fewer of them were called than values had to go, or not at all.
 *
 * @param place tries whether the items can be right if the removals `empties` found nothing
 */
export function guessRemovals(
  stays: readonly Stay[],
  precedence: Precedence,
  unseen: readonly number[],
  { from, end }: Positions,
  place: (items: readonly Item[], empties: readonly number[]) => Placement,
): Placement | undefined {
  const seen = stays.filter(({ removal }) => removal !== NONE);
  const left = deadlines(stays, seen, precedence, end).sort(
    (a, b) => a.due - b.due || a.stay.insertion - b.stay.insertion,
  );
  const called = (i: number): number => from(unseen[i] ?? NONE);
  const overdue = left.findIndex(({ due }, i) => due < called(i));
  if (overdue >= 0)
    return { conflict: left.slice(0, overdue + 1).flatMap(({ stay, waiter }) => [stay, waiter as Stay]) };

  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const guessed = left.map(({ stay }, i) => ({ insertion: stay.insertion, removal: unseen[i] ?? NONE }));
    const placement = place([...seen, ...guessed], unseen.slice(left.length));
    if ('schedule' in placement) return placement;
    // Those that are in the way must have been taken earlier than guessed.
    const inTheWay = new Set(placement.conflict.map(({ insertion }) => insertion));
    const late = [...left.entries()].filter(([i, { stay, due }]) => inTheWay.has(stay.insertion) && due >= called(i));
    if (late.length === 0) break;
    for (const [i, one] of late) one.due = called(i) - 1;
    left.sort((a, b) => a.due - b.due);
  }
  const placement = place(stays, unseen); // as if all had found nothing
  return 'schedule' in placement ? placement : undefined;
}

/** The values that nobody was seen to remove: when each must be gone for the removals that waited for it, and the first of these. */
function deadlines(stays: readonly Stay[], seen: readonly Stay[], { waiting, awaited }: Precedence, end: number) {
  const rank = (stay: Stay): number => (isEmpty(stay) ? Number.POSITIVE_INFINITY : waiting(stay));
  const others = sortBy(seen, rank);
  const waiters = makeBest<Stay>(end, ({ removeTo }) => -removeTo); // by `removeFrom`
  const left = stays.filter(({ removal }) => removal === NONE);
  return sortBy(left, (stay) => -awaited(stay)).map((stay) => {
    while (others.length > 0 && rank(others.at(-1) as Stay) > awaited(stay)) {
      const other = others.pop() as Stay;
      waiters.set(other.removeFrom, other);
    }
    const waiter = waiters.bestIn(stay.insertTo + 1, end);
    return { stay, waiter, due: waiter?.removeTo ?? end };
  });
}
