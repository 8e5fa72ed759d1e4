/** Lookups that only a bug in pitchpole can make fail. Unlike a cast, they fail at once. */

import { assert } from './errors.ts';

/** @param assumption why there is a value */
export function asserted<Value>(value: Value | undefined, assumption: string): Value {
  assert(value !== undefined, assumption);
  return value;
}

export function itemAt<Item>(items: readonly Item[], index: number): Item {
  const item = items[index];
  assert(item !== undefined, () => `a list of ${items.length} has an item at ${index}`);
  return item;
}

export const lastItem = <Item>(items: readonly Item[]): Item => itemAt(items, items.length - 1);
