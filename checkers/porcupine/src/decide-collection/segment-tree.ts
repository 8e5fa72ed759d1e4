// Two binary trees over a row of positions. Node 1 is the root, the children of n are 2n and 2n + 1, and the row is the second half.

const halfFor = (size: number): number => 1 << (32 - Math.clz32(size));

/** At most one item at each position, and the one with the highest score in a stretch. */
export function makeBest<T>(size: number, score: (item: T) => number) {
  const half = halfFor(size);
  const tree = new Array<T | undefined>(2 * half);
  const better = (a?: T, b?: T) => (a === undefined || (b !== undefined && score(b) > score(a)) ? b : a);
  return {
    set(at: number, item: T | undefined): void {
      tree[half + at] = item;
      for (let node = (half + at) >> 1; node > 0; node >>= 1) tree[node] = better(tree[2 * node], tree[2 * node + 1]);
    },
    /** From `first` up to but not including `last`. */
    bestIn(first: number, last: number): T | undefined {
      let best: T | undefined;
      for (let from = half + first, to = half + last; from < to; from >>= 1, to >>= 1) {
        if (from & 1) best = better(best, tree[from++]);
        if (to & 1) best = better(best, tree[--to]);
      }
      return best;
    },
  };
}

const NOTHING_ENDS = 2 ** 30;

/** Intervals, each as +1 where it begins and -1 where it ends. None may begin where another ends. */
export function makeOverlaps(size: number) {
  const half = halfFor(size);
  const sum = new Int32Array(2 * half);
  /** By node: the least sum from the beginning of its stretch up to the end of an interval. */
  const least = new Int32Array(2 * half).fill(NOTHING_ENDS);

  function change(leaf: number, by: number): void {
    sum[leaf] = (sum[leaf] as number) + by;
    least[leaf] = (sum[leaf] as number) < 0 ? (sum[leaf] as number) : NOTHING_ENDS;
    for (let node = leaf >> 1; node > 0; node >>= 1) {
      sum[node] = (sum[node] as number) + by;
      least[node] = Math.min(least[2 * node] as number, (sum[2 * node] as number) + (least[2 * node + 1] as number));
    }
  }
  return {
    add(from: number, to: number, times: 1 | -1): void {
      change(half + from, times);
      change(half + to, -times);
    },
    /** The first position at which an interval ends and no other goes on. */
    firstEnd(): number {
      let node = 1;
      for (let open = 0; node < half; ) {
        node *= 2;
        if (open + (least[node] as number) > 0) open += sum[node++] as number;
      }
      return node - half;
    },
  };
}
