// Collection helpers that the oldest supported Node version lacks.

/** Returns the value for `key`, creating and storing it first if it is absent. */
export function getOrCreate<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  const known = map.get(key);
  if (known !== undefined) return known;
  const created = make();
  map.set(key, created);
  return created;
}

/** Groups items by key, preserving the order of both keys and items. */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) getOrCreate(groups, keyOf(item), (): T[] => []).push(item);
  return groups;
}

/** Returns the id of `key`, assigning `fresh` if it has none. */
export function idOf<K>(ids: Map<K, number>, key: K, fresh = ids.size): number {
  return getOrCreate(ids, key, () => fresh);
}

/** Counts the leading items that satisfy `predicate`, by binary search. These items must all precede the others. */
export function countWhile<T>(sorted: ArrayLike<T>, predicate: (item: T) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (predicate(sorted[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Inserts an item into a short sorted list, after any items with an equal key. */
export function insertBy<T>(sorted: T[], item: T, keyOf: (item: T) => number): void {
  const key = keyOf(item);
  let at = sorted.length;
  for (; at > 0 && keyOf(sorted[at - 1] as T) > key; at--) sorted[at] = sorted[at - 1] as T;
  sorted[at] = item;
}
