// A row of positions that are taken one by one, with a query for the next free one (union-find with path halving).

/** Position `size` is a sentinel and must not be taken. */
export function makeFreeList(size: number) {
  /** By position: a lower bound on the number of consecutive taken positions that start there. */
  const skip = new Int32Array(size + 1);
  return {
    take(place: number): void {
      skip[place] = 1;
    },
    firstFrom(place: number): number {
      let at = place;
      for (let by = skip[at] as number; by > 0; by = skip[at] as number) {
        skip[at] = by + (skip[at + by] as number);
        at += skip[at] as number;
      }
      return at;
    },
  };
}
