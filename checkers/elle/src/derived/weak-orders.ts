// Infers the write order that a weak level requires (Biswas & Enea 2019, with the near-linear algorithms of AWDIT,
// Møldrup & Pavlogiannis 2025). If a transaction reads x from T1 and has *observed* T2, which also wrote x, then T2
// precedes T1. Each level defines "observed" differently. The level holds exactly if the resulting graph is acyclic.
import { addEdge, type Edges, process, wr } from '../graph.ts';
import { initial, type WeakHistory } from './weak-history.ts';

/** Adds the session and wr edges, from which all others are inferred. */
export function addVisible({ size, before, readStart, readFrom }: WeakHistory, edges: Edges): void {
  for (let node = 0; node < size; node++) {
    if (before[node] !== initial) addEdge(edges, before[node]!, node, process);
    for (let r = readStart[node]!; r < readStart[node + 1]!; r++) {
      const from = readFrom[r]!;
      if (from !== initial) addEdge(edges, from, node, wr);
    }
  }
}

/** Called for each inferred edge. If `later` is `initial`, the edge alone is a violation. */
export type Infer = (earlier: number, later: number, reader: number, key: number) => void;

/** Observed: the writers of the same transaction's earlier reads. */
export function inferReadCommitted(history: WeakHistory, infer: Infer): void {
  forEachSeenWriter(history, (seen, since, reader, key, reads) => {
    // One edge, to the first later read from another writer, is enough. The rest follow transitively.
    for (const r of reads) {
      if (r <= since || history.readFrom[r] === seen) continue;
      infer(seen, history.readFrom[r]!, reader, key);
      return;
    }
  });
}

/** Observed: the writers of all reads of the same transaction, and all earlier transactions of the session. */
export function inferReadAtomic(history: WeakHistory, infer: Infer): void {
  forEachSeenWriter(history, (seen, _, reader, key, reads) => {
    for (const r of reads) if (history.readFrom[r] !== seen) infer(seen, history.readFrom[r]!, reader, key);
  });
  const { chains, readStart, readKey, readFrom, writeStart, writeKey } = history;
  const last = new Map<number, number>();
  for (const chain of chains) {
    last.clear();
    for (const node of chain) {
      for (let r = readStart[node]!; r < readStart[node + 1]!; r++) {
        const seen = last.get(readKey[r]!);
        // Earlier writers precede the last one in session order, so they need no edge.
        if (seen !== undefined && seen !== readFrom[r]) infer(seen, readFrom[r]!, node, readKey[r]!);
      }
      for (let w = writeStart[node]!; w < writeStart[node + 1]!; w++) last.set(writeKey[w]!, node);
    }
  }
}

/**
 * Observed: all transitive predecessors over session and wr edges. `order` is a topological order of those edges. Only
 * the last observed writer in each session matters, so time and space are proportional to nodes times sessions.
 */
export function inferCausal(history: WeakHistory, order: Int32Array, infer: Infer): void {
  const { size, chains, chain, place, before, readStart, readKey, readFrom } = history;
  const writers = writersByChain(history);
  // Reference counts for the vector clocks, which are recycled at zero.
  const references = new Int32Array(size);
  const eachSource = (node: number, visit: (source: number) => void) => {
    if (before[node] !== initial) visit(before[node]!);
    for (let r = readStart[node]!; r < readStart[node + 1]!; r++) {
      if (readFrom[r] !== initial) visit(readFrom[r]!);
    }
  };
  for (let node = 0; node < size; node++) eachSource(node, (source) => references[source]!++);
  // By node: a vector clock with the number of its predecessors in each chain.
  const clocks: (Int32Array | undefined)[] = new Array(size);
  const free: Int32Array[] = [];
  for (const node of order) {
    const clock = free.pop()?.fill(0) ?? new Int32Array(chains.length);
    eachSource(node, (source) => {
      const own = chain[source]!;
      // The clock already includes the source, and therefore all of its predecessors.
      if (clock[own]! > place[source]!) return;
      const known = clocks[source]!;
      for (let c = 0; c < clock.length; c++) if (known[c]! > clock[c]!) clock[c] = known[c]!;
      clock[own] = place[source]! + 1;
    });
    for (let r = readStart[node]!; r < readStart[node + 1]!; r++) {
      const from = readFrom[r]!;
      const known = from === initial ? undefined : clocks[from];
      const end = writers.start[readKey[r]! + 1]!;
      for (let w = writers.start[readKey[r]!]!; w < end; w++) {
        const other = writers.chain[w]!;
        // Transactions that the writer had observed already precede it.
        const implied = known === undefined ? 0 : known[other]!;
        if (clock[other]! <= implied) continue;
        const seen = lastBefore(writers, w, place, clock[other]!);
        if (seen !== from && seen !== initial && place[seen]! >= implied) infer(seen, from, node, readKey[r]!);
      }
    }
    if (references[node]! > 0) clocks[node] = clock;
    else free.push(clock);
    eachSource(node, (source) => {
      if (--references[source]! > 0) return;
      free.push(clocks[source]!);
      clocks[source] = undefined;
    });
  }
}

/**
 * Calls `visit` for each writer that a reader read from and each key that the one wrote and the other read. `since` is
 * the first read from that writer, and `reads` are all reads of the key. It iterates over the smaller of the two key
 * sets.
 */
function forEachSeenWriter(
  history: WeakHistory,
  visit: (seen: number, since: number, reader: number, key: number, reads: readonly number[]) => void,
): void {
  const { size, readStart, readKey, readFrom, writeStart, writeKey } = history;
  const firstRead = new Map<number, number>();
  const readsOf = new Map<number, number[]>();
  for (let reader = 0; reader < size; reader++) {
    firstRead.clear();
    readsOf.clear();
    for (let r = readStart[reader]!; r < readStart[reader + 1]!; r++) {
      const from = readFrom[r]!;
      if (from !== initial && !firstRead.has(from)) firstRead.set(from, r);
      const known = readsOf.get(readKey[r]!);
      if (known) known.push(r);
      else readsOf.set(readKey[r]!, [r]);
    }
    for (const [seen, since] of firstRead) {
      const start = writeStart[seen]!;
      const end = writeStart[seen + 1]!;
      if (end - start <= readsOf.size) {
        for (let w = start; w < end; w++) {
          const reads = readsOf.get(writeKey[w]!);
          if (reads) visit(seen, since, reader, writeKey[w]!, reads);
        }
      } else {
        for (const [key, reads] of readsOf)
          if (contains(writeKey, start, end, key)) visit(seen, since, reader, key, reads);
      }
    }
  }
}

/**
 * The chains that wrote key k are at `start[k]` to `start[k + 1] - 1`. The writers of entry w are at `first[w]` to
 * `first[w + 1] - 1`.
 */
interface ChainWriters {
  readonly start: Int32Array;
  readonly chain: Int32Array;
  readonly first: Int32Array;
  /** In chain order. */
  readonly nodes: Int32Array;
}

function writersByChain({ chains, keys, writeStart, writeKey }: WeakHistory): ChainWriters {
  const ofKey: { readonly chains: number[]; readonly firsts: number[]; readonly nodes: number[] }[] = keys.map(() => ({
    chains: [],
    firsts: [],
    nodes: [],
  }));
  for (const [chain, members] of chains.entries()) {
    for (const node of members) {
      for (let w = writeStart[node]!; w < writeStart[node + 1]!; w++) {
        const { chains: known, firsts, nodes } = ofKey[writeKey[w]!]!;
        if (known.at(-1) !== chain) {
          known.push(chain);
          firsts.push(nodes.length);
        }
        nodes.push(node);
      }
    }
  }
  const start = new Int32Array(keys.length + 1);
  for (const [key, { chains: known }] of ofKey.entries()) start[key + 1] = start[key]! + known.length;
  const chain = new Int32Array(start[keys.length]!);
  const first = new Int32Array(start[keys.length]! + 1);
  const nodes = new Int32Array(writeKey.length);
  let written = 0;
  for (const [key, { chains: known, firsts, nodes: own }] of ofKey.entries()) {
    chain.set(known, start[key]);
    for (const [i, from] of firsts.entries()) first[start[key]! + i] = written + from;
    nodes.set(own, written);
    written += own.length;
  }
  first[start[keys.length]!] = written;
  return { start, chain, first, nodes };
}

/** The last writer of entry `w` whose place is below `limit`, or `initial`. */
function lastBefore({ first, nodes }: ChainWriters, w: number, place: Int32Array, limit: number): number {
  let low = first[w]!;
  let high = first[w + 1]!;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (place[nodes[middle]!]! < limit) low = middle + 1;
    else high = middle;
  }
  return low === first[w] ? initial : nodes[low - 1]!;
}

function contains(sorted: Int32Array, start: number, end: number, wanted: number): boolean {
  let low = start;
  let high = end;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle]! < wanted) low = middle + 1;
    else high = middle;
  }
  return low < end && sorted[low] === wanted;
}
