// Pairs the insertion and the removal of each unique value. This detects two violations without looking at times:
// removing a value that was never inserted, and removing a value twice.
import { byValue, isOrdinary } from '../decide/by-value.ts';
import type { Decision, Operation } from '../types.ts';

export type CollectionOperation = Operation<{ readonly action: string; readonly value?: unknown }>;

/** The two operations of a value. A removal that found nothing is an item without an insertion. */
export interface Item {
  readonly insertion: number;
  /** NONE if no removal of the value was observed. */
  readonly removal: number;
}

export const NONE = -1;
export const foundNothing = (removal: number): Item => ({ insertion: NONE, removal });
export const isEmpty = ({ insertion }: Item): boolean => insertion === NONE;

interface ValueIndex {
  readonly items: readonly Item[];
  readonly removals: readonly number[];
  /** Removals whose output is unknown. */
  readonly unobserved: readonly number[];
  /** Whether every inserted value has an observed removal. */
  readonly isAllRemoved: boolean;
}

/** Returns `undefined` if the values are not unique. */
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
  const unobserved: number[] = [];
  for (const op of removals) {
    const { output, return: returned } = operations[op] as Operation;
    if (returned === undefined || output === undefined) unobserved.push(op);
    else if (output === null) empties.push(foundNothing(op));
    else {
      const item = values.of(output);
      if (item.insertion === NONE) return { verdict: 'invalid', core: [op] };
      if (item.removal !== NONE) return { verdict: 'invalid', core: [item.removal, op] };
      item.removal = op;
    }
  }
  // Omit lost insertions whose value has no observed removal: they could only block other operations.
  const kept = values.all.filter((item) => item.removal !== NONE || operations[item.insertion]?.return !== undefined);
  const isAllRemoved = values.all.every(({ removal }) => removal !== NONE);
  return { items: kept.concat(empties), removals, unobserved, isAllRemoved };
}
