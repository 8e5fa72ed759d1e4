// A stable merge sort by numbers. It exists although JavaScript sorts, because histories are nearly sorted already, and
// stretches that are in order are only looked at here; nor is there a comparator to call.

/** A copy, by ascending key. */
export function sortBy<T>(items: readonly T[], keyOf: (item: T) => number): T[] {
  return sortedIndices(items.map(keyOf)).map((i) => items[i] as T);
}

export function sortedIndices(keys: readonly number[]): number[] {
  const order = keys.map((_, i) => i);
  const aside: number[] = [];
  for (let width = 1; width < keys.length; width *= 2) {
    for (let middle = width; middle < keys.length; middle += 2 * width) {
      const end = Math.min(middle + width, keys.length);
      // Only what belongs after the first of the right half is moved.
      const first = keys[order[middle] as number] as number;
      let at = middle;
      let left = 0;
      while (left < width && (keys[order[at - 1] as number] as number) > first) aside[left++] = order[--at] as number;
      for (let right = middle; left > 0; at++) {
        const next = keys[aside[left - 1] as number] as number;
        const isRight = right < end && (keys[order[right] as number] as number) < next;
        order[at] = (isRight ? order[right++] : aside[--left]) as number;
      }
    }
  }
  return order;
}
