/** The topologies that Maelstrom suggests to broadcast nodes (src/maelstrom/workload/broadcast.clj). */
import type { NodeId } from '../../harness/core/model/types.ts';

export type Topology = Readonly<Record<NodeId, readonly NodeId[]>>;

/** @param areNeighbors takes two node indices, the lower one first, and the number of nodes */
const linked =
  (areNeighbors: (low: number, high: number, count: number) => boolean) =>
  (nodes: readonly NodeId[]): Topology =>
    Object.fromEntries(
      nodes.map((node, index) => [
        node,
        nodes.filter(
          (_, other) => other !== index && areNeighbors(Math.min(index, other), Math.max(index, other), nodes.length),
        ),
      ]),
    );

/** A tree with `width` children per node, filled level by level. */
const tree = (width: number) => linked((low, high) => Math.floor((high - 1) / width) === low);

export const topologies = {
  /** Roughly square. */
  grid: linked((low, high, count) => {
    const side = Math.ceil(Math.sqrt(count));
    return high - low === side || (high - low === 1 && high % side !== 0);
  }),
  line: linked((low, high) => high - low === 1),
  total: linked(() => true),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
} as const;
