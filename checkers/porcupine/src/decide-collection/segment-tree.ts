// Two segment trees over positions. Node 1 is the root, node n has the children 2n and 2n + 1, and the leaves are the
// second half of the array.

const halfFor = (size: number): number => 1 << (32 - Math.clz32(size));

/** Stores at most one item per position, and finds the highest-scoring item in a range. */
export function makeBest<T>(size: number, score: (item: T) => number) {
  const half = halfFor(size);
  const tree = new Array<T | undefined>(2 * half);
  const better = (a?: T, b?: T) => (a === undefined || (b !== undefined && score(b) > score(a)) ? b : a);
  return {
    set(at: number, item: T | undefined): void {
      tree[half + at] = item;
      for (let node = (half + at) >> 1; node > 0; node >>= 1) tree[node] = better(tree[2 * node], tree[2 * node + 1]);
    },
    /** `first` is inclusive and `last` is exclusive. */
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

const NO_END = 2 ** 30;

/** A set of intervals, stored as +1 at each start and -1 at each end. No interval may start where another ends. */
export function makeOverlaps(size: number) {
  const half = halfFor(size);
  const sum = new Int32Array(2 * half);
  /** By node: the minimum prefix sum within its range, taken at the ends of intervals. */
  const minPrefix = new Int32Array(2 * half).fill(NO_END);

  function change(leaf: number, by: number): void {
    sum[leaf] = (sum[leaf] as number) + by;
    minPrefix[leaf] = (sum[leaf] as number) < 0 ? (sum[leaf] as number) : NO_END;
    for (let node = leaf >> 1; node > 0; node >>= 1) {
      sum[node] = (sum[node] as number) + by;
      minPrefix[node] = Math.min(
        minPrefix[2 * node] as number,
        (sum[2 * node] as number) + (minPrefix[2 * node + 1] as number),
      );
    }
  }
  return {
    add(from: number, to: number, times: 1 | -1): void {
      change(half + from, times);
      change(half + to, -times);
    },
    /** The first position at which an interval ends and no other is open. */
    firstEnd(): number {
      let node = 1;
      for (let open = 0; node < half;) {
        node *= 2;
        if (open + (minPrefix[node] as number) > 0) open += sum[node++] as number;
      }
      return node - half;
    },
  };
}
