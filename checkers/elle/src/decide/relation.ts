// A precedence relation as two bit matrices: the direct edges and their transitive closure. Computing the closure also
// drops redundant edges, so each closure is faster than the last.

export interface Relation {
  readonly size: number;
  /** The number of 32-bit words per row. */
  readonly words: number;
  readonly next: Uint32Array;
  readonly reach: Uint32Array;
  /** The number of words processed so far. Callers compare it with their budget. */
  work: number;
}

export function relation(size: number): Relation {
  const words = (size + 31) >>> 5;
  return { size, words, next: new Uint32Array(size * words), reach: new Uint32Array(size * words), work: 0 };
}

export const leads = ({ reach, words }: Relation, from: number, to: number): boolean =>
  ((reach[from * words + (to >>> 5)]! >>> (to & 31)) & 1) === 1;

export function state({ next, reach, words }: Relation, from: number, to: number): void {
  const at = from * words + (to >>> 5);
  const bit = 1 << (to & 31);
  next[at]! |= bit;
  reach[at]! |= bit;
}

/** Computes the transitive closure. Returns a cycle if there is one, in which case `reach` is incomplete. */
export function close(all: Relation): readonly number[] | undefined {
  const { size, words, next } = all;
  const open = new Uint32Array(words);
  const done = new Uint32Array(words);
  const path: number[] = [];
  const enter = (node: number): readonly number[] | undefined => {
    path.push(node);
    open[node >>> 5]! |= 1 << (node & 31);
    const row = node * words;
    for (let w = 0; w < words; w++) {
      const back = next[row + w]! & open[w]!;
      if (back !== 0) return path.slice(path.indexOf(32 * w + lowest(back)));
    }
    return undefined;
  };
  for (let root = 0; root < size; root++) {
    if (((done[root >>> 5]! >>> (root & 31)) & 1) === 1) continue;
    const cycle = enter(root);
    if (cycle) return cycle;
    while (path.length > 0) {
      const node = path.at(-1)!;
      const row = node * words;
      let child = -1;
      for (let w = 0; w < words; w++) {
        const fresh = next[row + w]! & ~done[w]!;
        if (fresh === 0) continue;
        child = 32 * w + lowest(fresh);
        break;
      }
      all.work += words;
      if (child >= 0) {
        const found = enter(child);
        if (found) return found;
        continue;
      }
      leave(all, node);
      path.pop();
      open[node >>> 5]! &= ~(1 << (node & 31));
      done[node >>> 5]! |= 1 << (node & 31);
    }
  }
  return undefined;
}

/** Computes a node's closure from the closures of its successors, which are complete. */
function leave(all: Relation, node: number): void {
  const { words, next, reach } = all;
  const row = node * words;
  reach.fill(0, row, row + words);
  for (let w = 0; w < words; w++) {
    for (let bits = next[row + w]!; bits !== 0; bits &= bits - 1) {
      const bit = bits & -bits;
      if ((reach[row + w]! & bit) !== 0) {
        next[row + w]! &= ~bit;
        continue;
      }
      const other = (32 * w + lowest(bits)) * words;
      for (let i = 0; i < words; i++) reach[row + i]! |= reach[other + i]!;
      reach[row + w]! |= bit;
      all.work += words;
    }
  }
}

const lowest = (bits: number): number => 31 - Math.clz32(bits & -bits);
