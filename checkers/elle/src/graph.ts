// The dependency graph in compressed sparse row form. Nodes are numbers, and each edge has one type bit. Auxiliary
// nodes follow the transactions. Each stands for a set of successors, which reduces n·m edges to n + m. The edge into
// an auxiliary node carries the type, and the `through` edges out of it continue the same step.
import { int32s, uint8s } from './arrays.ts';

export const ww = 1;
export const wr = 2;
export const rw = 4;
export const process = 8;
export const realtime = 16;
/** An edge out of an auxiliary node. It does not count as a step. */
export const through = 32;

export interface Graph {
  /** Nodes below this number are transactions. The rest, up to `size - 1`, are auxiliary. */
  readonly transactions: number;
  readonly size: number;
  /** The edges of node v are at `start[v]` to `start[v + 1] - 1`. */
  readonly start: Int32Array;
  readonly to: Int32Array;
  readonly type: Uint8Array;
}

/** A growable edge list. `from`, `to` and `type` are replaced when they are full. */
export interface Edges {
  count: number;
  /** The number of nodes. Increment it to allocate an auxiliary node. */
  nodes: number;
  from: Int32Array;
  to: Int32Array;
  type: Uint8Array;
}

export function collectEdges(nodes: number, capacity: number): Edges {
  const length = Math.max(16, capacity);
  return { count: 0, nodes, from: int32s(length), to: int32s(length), type: uint8s(length) };
}

export function addEdge(edges: Edges, from: number, to: number, type: number): void {
  if (edges.count === edges.from.length) grow(edges);
  const at = edges.count++;
  edges.from[at] = from;
  edges.to[at] = to;
  edges.type[at] = type;
}

/** Builds the graph with a stable counting sort by source node. */
export function toGraph(edges: Edges, transactions: number): Graph {
  const { count, nodes: size, from } = edges;
  const start = int32s(size + 1);
  for (let e = 0; e < count; e++) start[from[e]! + 1]!++;
  for (let v = 0; v < size; v++) start[v + 1]! += start[v]!;
  const next = start.slice(0, size);
  const to = int32s(count);
  const type = uint8s(count);
  for (let e = 0; e < count; e++) {
    const at = next[from[e]!]!++;
    to[at] = edges.to[e]!;
    type[at] = edges.type[e]!;
  }
  return { transactions, size, start, to, type };
}

/**
 * The subgraph induced by `nodes` (transactions first, then auxiliary nodes), restricted to the edge types in `mask`.
 * Node i of the result is `nodes[i]`. `local` is scratch space: at least `graph.size` long, and filled with -1.
 */
export function subgraph(graph: Graph, nodes: Int32Array, mask: number, local: Int32Array): Graph {
  let transactions = 0;
  for (let i = 0; i < nodes.length; i++) {
    local[nodes[i]!] = i;
    if (nodes[i]! < graph.transactions) transactions++;
  }
  const start = int32s(nodes.length + 1);
  let count = 0;
  for (let i = 0; i < nodes.length; i++) {
    const end = graph.start[nodes[i]! + 1]!;
    for (let e = graph.start[nodes[i]!]!; e < end; e++) {
      if ((graph.type[e]! & mask) !== 0 && local[graph.to[e]!]! >= 0) count++;
    }
    start[i + 1] = count;
  }
  const to = int32s(count);
  const type = uint8s(count);
  let at = 0;
  for (let i = 0; i < nodes.length; i++) {
    const end = graph.start[nodes[i]! + 1]!;
    for (let e = graph.start[nodes[i]!]!; e < end; e++) {
      if ((graph.type[e]! & mask) === 0 || local[graph.to[e]!]! < 0) continue;
      to[at] = local[graph.to[e]!]!;
      type[at++] = graph.type[e]!;
    }
  }
  for (let i = 0; i < nodes.length; i++) local[nodes[i]!] = -1;
  return { transactions, size: nodes.length, start, to, type };
}

function grow(edges: Edges): void {
  const length = edges.from.length * 2;
  const from = int32s(length);
  const to = int32s(length);
  const type = uint8s(length);
  from.set(edges.from);
  to.set(edges.to);
  type.set(edges.type);
  edges.from = from;
  edges.to = to;
  edges.type = type;
}
