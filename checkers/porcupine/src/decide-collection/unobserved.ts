// Guesses which values the unobserved removals took. A removal that had to wait for a value to leave gives that value a
// deadline, and the earliest deadlines are matched with the earliest unobserved removals.
import { sortBy } from '../util/sort.ts';
import type { Placement } from './collection.ts';
import type { Lifetime, Positions } from './lifetimes.ts';
import { makeBest } from './segment-tree.ts';
import { type Item, isEmpty, NONE } from './value-index.ts';

/** A removal of `v` that comes after the insertion of `u` must also come after the removal of `u`, if `waiting(v) > awaited(u)`. */
export interface Precedence {
  waiting(lifetime: Lifetime): number;
  awaited(lifetime: Lifetime): number;
}

/**
 * With 1% of operations lost, none of 120 histories of 1,000 operations needed a second attempt. With 20%, 3 of 40
 * stack histories did.
 */
const ATTEMPTS = 8;

/**
 * Assigns values to the `unobserved` removals, which are in call order. Returns a schedule if a guess works, a conflict
 * if too few removals were called in time, and otherwise `undefined`.
 *
 * @param place Tries to schedule `items`, assuming that the removals in `empties` found nothing.
 */
export function guessRemovals(
  lifetimes: readonly Lifetime[],
  precedence: Precedence,
  unobserved: readonly number[],
  { from, end }: Positions,
  place: (items: readonly Item[], empties: readonly number[]) => Placement,
): Placement | undefined {
  const seen = lifetimes.filter(({ removal }) => removal !== NONE);
  const remaining = deadlines(lifetimes, seen, precedence, end).sort(
    (a, b) => a.due - b.due || a.lifetime.insertion - b.lifetime.insertion,
  );
  const called = (i: number): number => from(unobserved[i] ?? NONE);
  const overdue = remaining.findIndex(({ due }, i) => due < called(i));
  if (overdue >= 0)
    return {
      conflict: remaining.slice(0, overdue + 1).flatMap(({ lifetime, waiter }) => [lifetime, waiter as Lifetime]),
    };

  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const guessed = remaining.map(({ lifetime }, i) => ({
      insertion: lifetime.insertion,
      removal: unobserved[i] ?? NONE,
    }));
    const placement = place([...seen, ...guessed], unobserved.slice(remaining.length));
    if ('schedule' in placement) return placement;
    // The blocking values must have been removed earlier than guessed.
    const blocking = new Set(placement.conflict.map(({ insertion }) => insertion));
    const late = [...remaining.entries()].filter(
      ([i, { lifetime, due }]) => blocking.has(lifetime.insertion) && due >= called(i),
    );
    if (late.length === 0) break;
    for (const [i, entry] of late) entry.due = called(i) - 1;
    remaining.sort((a, b) => a.due - b.due);
  }
  const placement = place(lifetimes, unobserved); // assume that all of them found nothing
  return 'schedule' in placement ? placement : undefined;
}

/** For each value without an observed removal: its deadline, and the waiting removal that imposes it. */
function deadlines(
  lifetimes: readonly Lifetime[],
  seen: readonly Lifetime[],
  { waiting, awaited }: Precedence,
  end: number,
) {
  const rank = (lifetime: Lifetime): number => (isEmpty(lifetime) ? Number.POSITIVE_INFINITY : waiting(lifetime));
  const others = sortBy(seen, rank);
  const waiters = makeBest<Lifetime>(end, ({ removeTo }) => -removeTo); // by `removeFrom`
  const remaining = lifetimes.filter(({ removal }) => removal === NONE);
  return sortBy(remaining, (lifetime) => -awaited(lifetime)).map((lifetime) => {
    while (others.length > 0 && rank(others.at(-1) as Lifetime) > awaited(lifetime)) {
      const other = others.pop() as Lifetime;
      waiters.set(other.removeFrom, other);
    }
    const waiter = waiters.bestIn(lifetime.insertTo + 1, end);
    return { lifetime, waiter, due: waiter?.removeTo ?? end };
  });
}
