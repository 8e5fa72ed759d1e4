// Registers, with or without compare-and-set, decided by clusters (Gibbons and Korach, "Testing shared memories", 1997).
// Where a value is made once, its *cluster*, the operation that made it and all that found it, is one stretch of every
// legal order, and a compare-and-set ties its cluster to the one before: they are one *block*. A block must precede
// another if one of its operations returned before one of the other's was called. No longer
// cycle of this relation has to be looked for: if there is any, two blocks precede each other.
import type { Conviction } from '../decide/span.ts';
import { ints } from '../ints.ts';
import { sortBy, sortedIndices } from '../sort.ts';
import { findSources, type Sources } from './sources.ts';

/**
 * What operations do to the cell, with values as numbers (0 is the initial one) and -1 for none. The last entry of each
 * array is the initial write: it makes 0, and its call and return are at minus infinity. (In arrays, since with an object
 * for each operation a million take three times as long.)
 */
export interface Cells {
  readonly call: readonly number[];
  readonly returns: readonly number[];
  /** The value that it found. Lost reads, which say nothing, have found none. */
  readonly finds: Int32Array;
  /** The value that it left, if that was not the one that it found. A lost compare-and-set leaves its new value if it took effect. */
  readonly makes: Int32Array;
  /** The value that it would have left if it were lost, although it is known to have left none (a failed compare-and-set). */
  readonly mightMake: Int32Array;
  readonly values: number;
}

/** A cluster goes by the operation that made its value. -1 is none, and a lost operation that nobody needs has no cluster. */
interface Clusters extends Cells {
  readonly sources: Sources;
  /** The operation that returned first: by then the value was there. */
  readonly first: Int32Array;
  /** The one that was called last: the value was still to come, or still there. */
  readonly last: Int32Array;
  /** The cluster that a compare-and-set made of this one. */
  readonly next: Int32Array;
  /** By operation: the next read of its cluster, by call; after the maker the first. */
  readonly nextRead: Int32Array;
}

/** Its first and its last cluster; `first` and `last` as of clusters. */
export type Block = Record<'head' | 'tail' | 'first' | 'last', number>;
/** The blocks are in an order that is right. */
export type Arrangement = Clusters & { readonly blocks: readonly Block[] };

export const precedes = ({ call, returns }: Cells, a: number, b: number) =>
  (returns[a] as number) < (call[b] as number);

/**
 * `undefined`: a value that was needed may come from several operations.
 * A lost operation whose value nobody needed is left out. One whose value was needed did happen, at any time after its call.
 */
export function arrange(cells: Cells): Arrangement | Conviction | undefined {
  const sources = findSources(cells);
  if (sources === undefined || 'core' in sources) return sources;
  const clusters = formClusters(cells, sources);
  if ('core' in clusters) return clusters;
  const formed = formBlocks(clusters);
  if ('core' in formed) return formed;
  // A block whose first return is before its last call holds the cell from the one to the other. Any other can be thought to
  // take effect all at once, at its last call, and so comes first where both begin at the same moment.
  const { call, returns } = cells;
  const isHolding = ({ first, last }: Block): boolean => precedes(cells, first, last);
  const briefFirst = formed.filter((block) => !isHolding(block)).concat(formed.filter(isHolding));
  const blocks = sortBy(briefFirst, ({ first, last }) => Math.min(returns[first] as number, call[last] as number));
  let latest = blocks[0] as Block;
  for (const block of blocks) {
    if (block !== latest && precedes(cells, block.first, latest.last)) {
      const values = [latest, block].flatMap(({ head }) => valuesFrom(clusters, head));
      return sources.convict([latest.first, latest.last, block.first, block.last], values);
    }
    if ((call[block.last] as number) > (call[latest.last] as number)) latest = block;
  }
  return { ...clusters, blocks };
}

function formClusters(cells: Cells, sources: Sources): Clusters | Conviction {
  const { call, returns, finds, makes } = cells;
  const first = makes.map((value, op) => (value >= 0 && sources.happened(op) ? op : -1));
  const [last, next, nextRead] = [first.slice(), ints(call.length, -1), ints(call.length, -1)];
  for (let op = 0; op < call.length; op++) {
    const value = finds[op] as number;
    if (value < 0) continue;
    const found = sources.maker[value] as number;
    if (makes[op] === -1) {
      if (precedes(cells, op, found)) return sources.convict([op, found], [value]);
      if ((returns[op] as number) < (returns[first[found] as number] as number)) first[found] = op;
      if ((call[op] as number) > (call[last[found] as number] as number)) last[found] = op;
    } else if (first[op] !== -1) {
      if (next[found] !== -1) return sources.convict([next[found] as number, op], [value]);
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

function formBlocks(clusters: Clusters): Block[] | Conviction {
  const { call, returns, finds, first, last, next, sources } = clusters;
  const blocks: Block[] = [];
  const isReached = ints(call.length);
  for (let head = 0; head < call.length; head++) {
    if (first[head] === -1 || finds[head] !== -1) continue;
    const block = { head, tail: head, first: first[head] as number, last: last[head] as number };
    for (let at = next[head] as number; at >= 0; at = next[at] as number) {
      const [early, late] = [first[at] as number, last[at] as number];
      if (precedes(clusters, early, block.last))
        return sources.convict([block.last, early], valuesFrom(clusters, head));
      if ((returns[early] as number) < (returns[block.first] as number)) block.first = early;
      if ((call[late] as number) > (call[block.last] as number)) block.last = late;
      block.tail = at;
      isReached[at] = 1;
    }
    blocks.push(block);
  }
  // Each value of a circle of compare-and-sets comes only from the one before, so that none of them ever was there.
  const circle = finds.findIndex((value, op) => value >= 0 && first[op] !== -1 && !isReached[op]);
  return circle < 0 ? blocks : sources.convict([circle], valuesFrom(clusters, circle));
}

/** Block by block, each cluster its maker first and then the others by call. The initial write is left out. */
export function lineUp({ next, nextRead }: Clusters, blocks: readonly Block[]): number[] {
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
