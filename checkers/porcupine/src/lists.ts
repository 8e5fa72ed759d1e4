// What is done with lists all over the package, and the oldest Node that it runs on has no function for.

/** What the map has for the key; if nothing, it is made and put there. */
export function getOrMake<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  const known = map.get(key);
  if (known !== undefined) return known;
  const made = make();
  map.set(key, made);
  return made;
}

/** In the order in which keys and items come. */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) getOrMake(groups, keyOf(item), (): T[] => []).push(item);
  return groups;
}

/** The number of the key; one that has none yet gets `fresh`. */
export function idOf<K>(ids: Map<K, number>, key: K, fresh = ids.size): number {
  return getOrMake(ids, key, () => fresh);
}

/** For how many at the beginning of the list it holds, found by halving: once it does not, it must never again. */
export function countWhile<T>(sorted: ArrayLike<T>, holds: (item: T) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(sorted[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Puts the item into a short list that is sorted by key, after those of an equal one. */
export function insertBy<T>(sorted: T[], item: T, keyOf: (item: T) => number): void {
  const key = keyOf(item);
  let at = sorted.length;
  for (; at > 0 && keyOf(sorted[at - 1] as T) > key; at--) sorted[at] = sorted[at - 1] as T;
  sorted[at] = item;
}
