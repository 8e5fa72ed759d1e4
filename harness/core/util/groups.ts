/** `Map.groupBy`, with a type that says that no group is empty. */
export const groupBy = <Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, [Item, ...Item[]]> =>
  Map.groupBy(items, keyOf) as Map<Key, [Item, ...Item[]]>;

/** Splits items into those with the same key. Groups and their items keep their order. */
export const groupsOf = <Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly [Item, ...Item[]][] => [
  ...groupBy(items, keyOf).values(),
];

/** Removes one item for each equal one among `others`. */
export function without(items: readonly string[], others: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const other of others) counts.set(other, (counts.get(other) ?? 0) + 1);
  return items.filter((item) => {
    const count = counts.get(item) ?? 0;
    counts.set(item, count - 1);
    return count <= 0;
  });
}
