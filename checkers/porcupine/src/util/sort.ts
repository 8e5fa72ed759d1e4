// A stable merge sort by numeric key. It beats the built-in sort on histories, which are nearly sorted: sorted runs are
// not moved, and there is no comparator to call.

/** Returns a copy sorted by ascending key. */
export function sortBy<T>(items: readonly T[], keyOf: (item: T) => number): T[] {
  return sortedIndices(items.map(keyOf)).map((i) => items[i] as T);
}

export function sortedIndices(keys: readonly number[]): number[] {
  const order = keys.map((_, i) => i);
  const aside: number[] = [];
  for (let width = 1; width < keys.length; width *= 2) {
    for (let middle = width; middle < keys.length; middle += 2 * width) {
      const end = Math.min(middle + width, keys.length);
      // Move only the items that belong after the first item of the right half.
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
