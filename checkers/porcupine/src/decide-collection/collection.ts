// The shared checker for queues, stacks and priority queues, in which each value is inserted once and removed at most
// once. They differ only in how the lifetimes of values may nest.
//
// Removals with an unobserved output are the hard case. The history is invalid if it fails even when these may remove
// any number of values, or if there are too few of them. It is valid if a guess at what they removed is linearizable.
import { makeSchedule, type Schedule } from '../decide/schedule.ts';
import type { Decision } from '../types.ts';
import { sortBy } from '../util/sort.ts';
import { type Lifetime, lifetimeOf, positionsOf } from './lifetimes.ts';
import { guessRemovals, type Precedence } from './unobserved.ts';
import { type CollectionOperation, foundNothing, type Item, NONE, readValues } from './value-index.ts';

export interface Discipline extends Precedence {
  /** The action that inserts. Every other action removes, and returns null if the collection is empty. */
  readonly insertion: string;
  /** Assigns a position to every insertion and removal, or returns conflicting lifetimes. Must be exact. */
  place(lifetimes: readonly Lifetime[], end: number, put: Schedule['put']): Lifetime[] | undefined;
}

export type Placement = { readonly schedule: Schedule } | { readonly conflict: readonly Lifetime[] };

/**
 * Decides in O(n log n) if the inserted values are unique. Operations may be lost, and removals may find the collection
 * empty. If a removal's output is unknown and no guess at it works, the result may be `undefined`.
 */
export function decideCollection(operations: readonly CollectionOperation[], kind: Discipline): Decision | undefined {
  const index = readValues(operations, kind.insertion);
  if (index === undefined || 'verdict' in index) return index;
  const positions = positionsOf(operations);
  const unobserved = sortBy(index.unobserved, positions.from);
  // If every value has an observed removal, the unobserved removals found the collection empty.
  const lifetimes = lifetimesOf(index.items, index.isAllRemoved ? unobserved : [], unobserved[0]);
  let placement: Placement | undefined = place(lifetimes);
  if ('schedule' in placement && unobserved.length > 0 && !index.isAllRemoved) {
    placement = guessRemovals(lifetimes, kind, unobserved, positions, (items, empties) =>
      place(lifetimesOf(items, empties)),
    );
  }
  if (placement === undefined) return undefined;
  if ('schedule' in placement) return { verdict: 'valid', order: placement.schedule.order() };
  const { conflict } = placement;
  const core = [...conflict.map(({ insertion }) => insertion), ...conflict.map(({ removal }) => removal)];
  // It takes all removals to show that a value was never removed, or that nothing else could be removed.
  const others = conflict.some(({ removal }) => operations[removal]?.output === undefined) ? index.removals : [];
  return { verdict: 'invalid', core: [...new Set([...core, ...others])].filter((op) => op !== NONE) };

  function lifetimesOf(items: readonly Item[], empties: readonly number[], free?: number): Lifetime[] {
    const returned = empties.filter((op) => positions.to(op) < positions.end);
    return items.concat(returned.map(foundNothing)).map((item) => lifetimeOf(positions, item, free));
  }

  function place(all: readonly Lifetime[]): Placement {
    const backwards = all.find(({ insertFrom, removeTo }) => removeTo < insertFrom);
    if (backwards) return { conflict: [backwards] };
    const schedule = makeSchedule();
    const conflict = kind.place(all, positions.end, (op, at) => {
      if (op !== NONE && at < positions.end) schedule.put(op, at);
    });
    return conflict ? { conflict } : { schedule };
  }
}
