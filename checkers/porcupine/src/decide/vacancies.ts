// A row of places that are taken one by one, and the first from somewhere on that is still free (union-find with path halving).

/** The place `size`, after the last, is not to be taken. */
export function makeVacancies(size: number) {
  /** By place: at least so many from it on are taken. */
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
