/** Look-ups in sorted lists, which keep the rules of a long history linear. */

/** The number of items that pass the test, by binary search. They must all come before those that fail it. */
export function countWhile<Item>(sorted: readonly Item[], test: (item: Item) => boolean): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (test(sorted[middle] as Item)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** `Math.max` for a list of any length. */
export const maxOf = (values: readonly number[]): number =>
  values.reduce((most, value) => Math.max(most, value), Number.NEGATIVE_INFINITY);

/** Returns a function that gives the largest value among the items that pass a test, as for `countWhile`. */
export function runningMax<Item>(
  sorted: readonly Item[],
  measure: (item: Item) => number,
): (test: (item: Item) => boolean) => number {
  const maxima = [Number.NEGATIVE_INFINITY];
  for (const item of sorted) maxima.push(Math.max(maxima.at(-1) as number, measure(item)));
  return (test) => maxima[countWhile(sorted, test)] as number;
}

/** Like `runningMax`, for the smallest value. */
export function runningMin<Item>(
  sorted: readonly Item[],
  measure: (item: Item) => number,
): (test: (item: Item) => boolean) => number {
  const largestNegated = runningMax(sorted, (item) => -measure(item));
  return (test) => -largestNegated(test);
}

/** For each position, the item with the largest measure up to there. Of equal ones, that is the later. */
export function largestSoFar<Item>(items: readonly Item[], measure: (item: Item) => number): Item[] {
  const largest: Item[] = [];
  for (const item of items) {
    const last = largest.at(-1);
    largest.push(last !== undefined && measure(last) > measure(item) ? last : item);
  }
  return largest;
}

/** The last item that passes a test, as for `countWhile`. */
export const lastWhile = <Item>(sorted: readonly Item[], test: (item: Item) => boolean): Item | undefined =>
  sorted[countWhile(sorted, test) - 1];

/** The first item that fails a test, as for `countWhile`. */
export const firstAfter = <Item>(sorted: readonly Item[], test: (item: Item) => boolean): Item | undefined =>
  sorted[countWhile(sorted, test)];

export const ascending = (values: readonly number[]): number[] => values.toSorted((a, b) => a - b);
