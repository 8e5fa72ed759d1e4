// Strongly connected components (Tarjan 1972), computed iteratively over selected edge types. Components are numbered
// in reverse topological order: an edge between two components leads to the lower number.
import { int32s } from './arrays.ts';
import { type Graph, through } from './graph.ts';

export interface Components {
  readonly count: number;
  /** By node: its component. A node reaches only components with an equal or lower number. */
  readonly of: Int32Array;
  /** The nodes, sorted by component and then by number. Component c occupies `start[c]` to `start[c + 1] - 1`. */
  readonly nodes: Int32Array;
  readonly start: Int32Array;
}

/** Reusable working memory for graphs up to a given size. */
export interface TarjanMemory {
  /** By node: its discovery index, starting at 1, or 0 if it is unvisited. */
  readonly order: Int32Array;
  /** By node: the lowest discovery index known to be reachable. */
  readonly low: Int32Array;
  readonly cursor: Int32Array;
  readonly path: Int32Array;
  readonly open: Int32Array;
}

/** @param spare Arrays that are no longer needed, and are used before any new memory. */
export function tarjanMemory(size: number, spare: readonly Int32Array[] = []): TarjanMemory {
  const parts = spare.flatMap((array) =>
    Array.from({ length: size === 0 ? 0 : Math.min(5, Math.floor(array.length / size)) }, (_, i) =>
      array.subarray(i * size, (i + 1) * size),
    ),
  );
  const next = (): Int32Array => parts.shift() ?? int32s(size);
  return { order: next(), low: next(), cursor: next(), path: next(), open: next() };
}

/** The components of `graph` over the edge types in `mask`. `through` edges are always followed. */
export function stronglyConnected(graph: Graph, mask: number, memory = tarjanMemory(graph.size)): Components {
  const { of, count } = numberComponents(graph, mask, memory);
  return { count, of, ...byComponent(of, count) };
}

/** Like `cyclic(stronglyConnected(graph, mask))`, with less work and memory if there is no cycle. */
export function cyclicComponents(graph: Graph, mask: number, memory: TarjanMemory): Int32Array[] {
  const { of, count } = numberComponents(graph, mask, memory);
  const sizes = memory.low.fill(0);
  for (let v = 0; v < of.length; v++) sizes[of[v]!]!++;
  // The nodes of the larger components, in the order of `Components.nodes`.
  const members = new Map<number, number[]>();
  for (let c = 0; c < count; c++) if (sizes[c]! > 1) members.set(c, []);
  for (let v = 0; v < of.length; v++) if (sizes[of[v]!]! > 1) members.get(of[v]!)!.push(v);
  return [...members.values()].map((nodes) => Int32Array.from(nodes));
}

function numberComponents(graph: Graph, mask: number, memory: TarjanMemory): Pick<Components, 'of' | 'count'> {
  const { size, start, to, type } = graph;
  const { order, low, cursor, path, open } = memory;
  const follow = mask | through;
  const of = int32s(size).fill(-1);
  for (let v = 0; v < size; v++) order[v] = 0;
  let seen = 0;
  let count = 0;
  for (let root = 0; root < size; root++) {
    if (order[root] !== 0) continue;
    let depth = 0;
    let opened = 0;
    path[0] = root;
    open[opened++] = root;
    order[root] = low[root] = ++seen;
    cursor[root] = start[root]!;
    while (depth >= 0) {
      const v = path[depth]!;
      const end = start[v + 1]!;
      let e = cursor[v]!;
      let child = -1;
      let lowest = low[v]!;
      for (; e < end; e++) {
        if ((type[e]! & follow) === 0) continue;
        const w = to[e]!;
        if (order[w] === 0) {
          child = w;
          e++;
          break;
        }
        if (of[w] === -1 && order[w]! < lowest) lowest = order[w]!;
      }
      low[v] = lowest;
      cursor[v] = e;
      if (child >= 0) {
        path[++depth] = child;
        open[opened++] = child;
        order[child] = low[child] = ++seen;
        cursor[child] = start[child]!;
        continue;
      }
      if (lowest === order[v]) {
        let w: number;
        do {
          w = open[--opened]!;
          of[w] = count;
        } while (w !== v);
        count++;
      }
      depth--;
      if (depth >= 0 && lowest < low[path[depth]!]!) low[path[depth]!] = lowest;
    }
  }
  return { count, of };
}

/** The components with more than one node. The graph has no self-loops, so only these contain cycles. */
export function cyclic({ count, nodes, start }: Components): Int32Array[] {
  const found: Int32Array[] = [];
  for (let c = 0; c < count; c++) {
    if (start[c + 1]! - start[c]! > 1) found.push(nodes.subarray(start[c], start[c + 1]));
  }
  return found;
}

function byComponent(of: Int32Array, count: number): { nodes: Int32Array; start: Int32Array } {
  const start = int32s(count + 1);
  for (let v = 0; v < of.length; v++) start[of[v]! + 1]!++;
  for (let c = 0; c < count; c++) start[c + 1]! += start[c]!;
  const next = start.slice(0, count);
  const nodes = int32s(of.length);
  for (let v = 0; v < of.length; v++) nodes[next[of[v]!]!++] = v;
  return { nodes, start };
}
