// If n transactions read a version and m overwrite it, each reader precedes every writer except itself. Two chains of
// auxiliary nodes encode these n·m edges in O(n + m). It takes two because a reader that is also a writer must skip
// itself: it enters one chain just above its own position and the other just below.
import { addEdge, type Edges, rw, through } from './graph.ts';

/**
 * Node `up + i` leads to the writers from i on, and `down + i` to those up to i. Both are -1 if few writers get direct
 * edges.
 */
export interface Hub {
  readonly writers: readonly number[];
  readonly up: number;
  readonly down: number;
}

const fewWriters = 4;

/** @param writers Distinct nodes in ascending order. */
export function makeHub(edges: Edges, writers: readonly number[]): Hub {
  if (writers.length <= fewWriters) return { writers, up: -1, down: -1 };
  const up = edges.nodes;
  const down = up + writers.length;
  edges.nodes += 2 * writers.length;
  for (let i = 0; i < writers.length; i++) {
    addEdge(edges, up + i, writers[i]!, through);
    addEdge(edges, down + i, writers[i]!, through);
    if (i > 0) {
      addEdge(edges, up + i - 1, up + i, through);
      addEdge(edges, down + i, down + i - 1, through);
    }
  }
  return { writers, up, down };
}

/** Adds rw edges from `node` to all of the hub's writers except itself. */
export function overwriteByAll(edges: Edges, node: number, { writers, up, down }: Hub): void {
  if (up < 0) {
    for (const writer of writers) if (writer !== node) addEdge(edges, node, writer, rw);
    return;
  }
  const at = placeIn(writers, node);
  if (writers[at] !== node) {
    addEdge(edges, node, up, rw);
    return;
  }
  if (at > 0) addEdge(edges, node, down + at - 1, rw);
  if (at + 1 < writers.length) addEdge(edges, node, up + at + 1, rw);
}

function placeIn(ascending: readonly number[], node: number): number {
  let low = 0;
  let high = ascending.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (ascending[middle]! < node) low = middle + 1;
    else high = middle;
  }
  return low;
}
