// Checks registers by clustering (Gibbons and Korach, "Testing shared memories", 1997). The *cluster* of a unique value
// is its producer and all operations that observed it, and is contiguous in every linearization. A compare-and-set
// joins its cluster to the previous one, forming a *block*. A block precedes another if one of its operations returned
// before one of the other's was called. If this relation has a cycle, it has one of length two.
import type { Refutation } from '../decide/span.ts';
import { ints } from '../util/ints.ts';
import { sortBy, sortedIndices } from '../util/sort.ts';
import { findSources, type Sources } from './sources.ts';

/**
 * The operations on a register, as parallel arrays (three times as fast as objects for a million operations). Values
 * are numbered, with 0 for the initial value and -1 for none. The last entry of each array is the initial write, which
 * produces 0 at time minus infinity.
 */
export interface Cells {
  readonly call: readonly number[];
  readonly returns: readonly number[];
  /** The value that the operation observed. None for a lost read. */
  readonly finds: Int32Array;
  /** The value that it produced, if different from the one observed. For a lost compare-and-set, its new value. */
  readonly makes: Int32Array;
  /** For a failed compare-and-set: the value that it could produce if it were forgotten. */
  readonly mightMake: Int32Array;
  readonly values: number;
}

/**
 * Clusters are indexed by their producer, with -1 for none. A lost operation whose value is not needed has no cluster.
 */
interface Clusters extends Cells {
  readonly sources: Sources;
  /** The operation that returned first. The value was written before that return. */
  readonly first: Int32Array;
  /** The operation that was called last. The value was not yet overwritten at that call. */
  readonly last: Int32Array;
  /** The cluster of the compare-and-set that replaced this value. */
  readonly next: Int32Array;
  /** By operation: the next read of its cluster in call order. For the producer, the first read. */
  readonly nextRead: Int32Array;
}

/** `head` and `tail` are the first and last cluster. `first` and `last` are as in `Clusters`. */
export type Block = Record<'head' | 'tail' | 'first' | 'last', number>;
/** The clusters, with their blocks in linearization order. */
export type Arrangement = Clusters & { readonly blocks: readonly Block[] };

export const precedes = ({ call, returns }: Cells, a: number, b: number) =>
  (returns[a] as number) < (call[b] as number);

/**
 * Orders the blocks. Returns `undefined` if a needed value has several possible producers. A lost operation is included
 * only if its value is needed.
 */
export function arrange(cells: Cells): Arrangement | Refutation | undefined {
  const sources = findSources(cells);
  if (sources === undefined || 'core' in sources) return sources;
  const clusters = formClusters(cells, sources);
  if ('core' in clusters) return clusters;
  const formed = formBlocks(clusters);
  if ('core' in formed) return formed;
  // A block whose first return precedes its last call (a forward zone) occupies the register between the two. Any other
  // block can take effect atomically at its last call, so it goes first on a tie.
  const { call, returns } = cells;
  const isForwardZone = ({ first, last }: Block): boolean => precedes(cells, first, last);
  const backwardFirst = formed.filter((block) => !isForwardZone(block)).concat(formed.filter(isForwardZone));
  const blocks = sortBy(backwardFirst, ({ first, last }) => Math.min(returns[first] as number, call[last] as number));
  let latest = blocks[0] as Block;
  for (const block of blocks) {
    if (block !== latest && precedes(cells, block.first, latest.last)) {
      const values = [latest, block].flatMap(({ head }) => valuesFrom(clusters, head));
      return sources.refute([latest.first, latest.last, block.first, block.last], values);
    }
    if ((call[block.last] as number) > (call[latest.last] as number)) latest = block;
  }
  return { ...clusters, blocks };
}

function formClusters(cells: Cells, sources: Sources): Clusters | Refutation {
  const { call, returns, finds, makes } = cells;
  const first = makes.map((value, op) => (value >= 0 && sources.happened(op) ? op : -1));
  const [last, next, nextRead] = [first.slice(), ints(call.length, -1), ints(call.length, -1)];
  for (let op = 0; op < call.length; op++) {
    const value = finds[op] as number;
    if (value < 0) continue;
    const found = sources.maker[value] as number;
    if (makes[op] === -1) {
      if (precedes(cells, op, found)) return sources.refute([op, found], [value]);
      if ((returns[op] as number) < (returns[first[found] as number] as number)) first[found] = op;
      if ((call[op] as number) > (call[last[found] as number] as number)) last[found] = op;
    } else if (first[op] !== -1) {
      if (next[found] !== -1) return sources.refute([next[found] as number, op], [value]);
      next[found] = op;
    }
  }
  for (const op of sortedIndices(call.slice(0, -1)).reverse()) {
    if (finds[op] === -1 || makes[op] !== -1) continue;
    const found = sources.maker[finds[op] as number] as number;
    nextRead[op] = nextRead[found] as number;
    nextRead[found] = op;
  }
  return { ...cells, sources, first, last, next, nextRead };
}

function formBlocks(clusters: Clusters): Block[] | Refutation {
  const { call, returns, finds, first, last, next, sources } = clusters;
  const blocks: Block[] = [];
  const isReached = ints(call.length);
  for (let head = 0; head < call.length; head++) {
    if (first[head] === -1 || finds[head] !== -1) continue;
    const block = { head, tail: head, first: first[head] as number, last: last[head] as number };
    for (let at = next[head] as number; at >= 0; at = next[at] as number) {
      const [early, late] = [first[at] as number, last[at] as number];
      if (precedes(clusters, early, block.last)) return sources.refute([block.last, early], valuesFrom(clusters, head));
      if ((returns[early] as number) < (returns[block.first] as number)) block.first = early;
      if ((call[late] as number) > (call[block.last] as number)) block.last = late;
      block.tail = at;
      isReached[at] = 1;
    }
    blocks.push(block);
  }
  // In a cycle of compare-and-sets, each value comes only from the previous one, so none of them can ever be written.
  const cycle = finds.findIndex((value, op) => value >= 0 && first[op] !== -1 && !isReached[op]);
  return cycle < 0 ? blocks : sources.refute([cycle], valuesFrom(clusters, cycle));
}

/**
 * Lists the operations block by block: each cluster's producer, then its reads in call order. Omits the initial write.
 */
export function linearize({ next, nextRead }: Clusters, blocks: readonly Block[]): number[] {
  const order: number[] = [];
  for (const { head } of blocks) {
    for (let at = head; at >= 0; at = next[at] as number) {
      for (let op = at; op >= 0; op = nextRead[op] as number) if (op < next.length - 1) order.push(op);
    }
  }
  return order;
}

function valuesFrom({ makes, next }: Clusters, head: number): number[] {
  const values = [makes[head] as number];
  for (let at = next[head] as number; at >= 0 && at !== head; at = next[at] as number) values.push(makes[at] as number);
  return values;
}
