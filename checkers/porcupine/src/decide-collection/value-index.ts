// Who inserted and who removed which value, where values are distinct. Two wrongs are seen here already,
// without a look at the time: a value that nobody inserted, and one that two removed.
import { byValue, isOrdinary } from '../decide/by-value.ts';
import type { Decision, Operation } from '../types.ts';

export type CollectionOperation = Operation<{ readonly action: string; readonly value?: unknown }>;

/** A value by its two operations. A removal that found nothing is one too, without an insertion. */
export interface Item {
  readonly insertion: number;
  /** NONE if nobody was seen to remove it. */
  readonly removal: number;
}

export const NONE = -1;
export const foundNothing = (removal: number): Item => ({ insertion: NONE, removal });
export const isEmpty = ({ insertion }: Item): boolean => insertion === NONE;

interface ValueIndex {
  readonly items: readonly Item[];
  readonly removals: readonly number[];
  /** Removals of which nobody knows what they found. */
  readonly unseen: readonly number[];
  /** No removal can have found anything but what was seen, for there was no more. */
  readonly isAllRemoved: boolean;
}

/** `undefined` where values are not distinct. */
export function readValues(
  operations: readonly CollectionOperation[],
  action: string,
): ValueIndex | Decision | undefined {
  const values = byValue(operations.length, () => ({ insertion: NONE, removal: NONE }));
  const removals: number[] = [];
  for (const [op, { input }] of operations.entries()) {
    if (input.action !== action) removals.push(op);
    else if (!isOrdinary(input.value) || values.of(input.value).insertion !== NONE) return undefined;
    else values.of(input.value).insertion = op;
  }
  const empties: Item[] = [];
  const unseen: number[] = [];
  for (const op of removals) {
    const { output, return: returned } = operations[op] as Operation;
    if (returned === undefined || output === undefined) unseen.push(op);
    else if (output === null) empties.push(foundNothing(op));
    else {
      const item = values.of(output);
      if (item.insertion === NONE) return { verdict: 'invalid', core: [op] };
      if (item.removal !== NONE) return { verdict: 'invalid', core: [item.removal, op] };
      item.removal = op;
    }
  }
  // Whatever a lost insertion put in, and nobody removed, would only have been in the way: it might as well not have been.
  const kept = values.all.filter((item) => item.removal !== NONE || operations[item.insertion]?.return !== undefined);
  const isAllRemoved = values.all.every(({ removal }) => removal !== NONE);
  return { items: kept.concat(empties), removals, unseen, isAllRemoved };
}
