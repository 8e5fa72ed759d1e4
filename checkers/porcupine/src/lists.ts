// What is done with lists all over the package, and the oldest Node that it runs on has no function for.

/** In the order in which keys and items come. */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
  }
  return groups;
}

/** The number of the key; one that has none yet gets `fresh`. */
export function idOf<K>(ids: Map<K, number>, key: K, fresh = ids.size): number {
  const id = ids.get(key);
  if (id === undefined) ids.set(key, fresh);
  return id ?? fresh;
}

/** For how many at the beginning of the list it holds, found by halving: once it does not, it must never again. */
export function countWhile(sorted: ArrayLike<number>, holds: (item: number) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(sorted[middle] as number)) low = middle + 1;
    else high = middle;
  }
  return low;
}
