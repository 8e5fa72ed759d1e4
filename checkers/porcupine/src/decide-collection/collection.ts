// What the queue, the stack and the priority queue have in common: values that come in once and leave once. Only which stays may
// lie inside which differs.
// Removals that nobody saw are the difficulty. If the stays have no order even where each of those may remove all that it
// likes, or if there are too few of them, there is none; if a guess at what they removed has an order, that is one.
import { makeSchedule, type Schedule } from '../decide/schedule.ts';
import { sortBy } from '../sort.ts';
import type { Decision } from '../types.ts';
import { positionsOf, type Stay, stayOf } from './stays.ts';
import { guessRemovals, type Precedence } from './unseen.ts';
import { type CollectionOperation, foundNothing, type Item, NONE, readValues } from './value-index.ts';

export interface Discipline extends Precedence {
  /** The action that inserts; all others remove, with null for nothing. */
  readonly insertion: string;
  /** Puts every insertion and removal at a position, or returns some stays that have no order. Must be exact. */
  place(stays: readonly Stay[], end: number, put: Schedule['put']): Stay[] | undefined;
}

export type Placement = { readonly schedule: Schedule } | { readonly conflict: readonly Stay[] };

/**
 * Decides in O(n log n) where no two inserted values are equal. Any operation may be lost, and a removal may have found nothing;
 * but if what a removal returned is not known, the answer may be `undefined`: no guess at it has an order, yet there may be one.
 */
export function decideCollection(operations: readonly CollectionOperation[], kind: Discipline): Decision | undefined {
  const index = readValues(operations, kind.insertion);
  if (index === undefined || 'verdict' in index) return index;
  const positions = positionsOf(operations);
  const unseen = sortBy(index.unseen, positions.from);
  // With nothing left to remove, a removal that returned unseen found nothing.
  const stays = staysOf(index.items, index.isAllRemoved ? unseen : [], unseen[0]);
  let placement: Placement | undefined = place(stays);
  if ('schedule' in placement && unseen.length > 0 && !index.isAllRemoved) {
    placement = guessRemovals(stays, kind, unseen, positions, (items, empties) => place(staysOf(items, empties)));
  }
  if (placement === undefined) return undefined;
  if ('schedule' in placement) return { verdict: 'valid', order: placement.schedule.order() };
  const { conflict } = placement;
  const core = [...conflict.map(({ insertion }) => insertion), ...conflict.map(({ removal }) => removal)];
  // That nobody removed a value, or that there was nothing else to remove, is known from all removals together.
  const others = conflict.some(({ removal }) => operations[removal]?.output === undefined) ? index.removals : [];
  return { verdict: 'invalid', core: [...new Set([...core, ...others])].filter((op) => op !== NONE) };

  function staysOf(items: readonly Item[], empties: readonly number[], free?: number): Stay[] {
    const returned = empties.filter((op) => positions.to(op) < positions.end);
    return items.concat(returned.map(foundNothing)).map((item) => stayOf(positions, item, free));
  }

  function place(all: readonly Stay[]): Placement {
    const backwards = all.find(({ insertFrom, removeTo }) => removeTo < insertFrom);
    if (backwards) return { conflict: [backwards] };
    const schedule = makeSchedule();
    const conflict = kind.place(all, positions.end, (op, at) => {
      if (op !== NONE && at < positions.end) schedule.put(op, at);
    });
    return conflict ? { conflict } : { schedule };
  }
}
