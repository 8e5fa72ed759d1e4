// The step that lists and registers share: adds process and real-time edges to the dependencies, finds cycles, and
// explains the shortest. Only committed transactions are nodes, so nodes and transactions are numbered differently.
import { int32s } from './arrays.ts';
import { cycleName, G2, GSingle } from './classify.ts';
import { type Explainer, explainCycle } from './explain.ts';
import { type Edges, through, toGraph } from './graph.ts';
import { addProcessOrder, addRealtimeOrder } from './orders.ts';
import type { Findings } from './result.ts';
import { type FoundCycle, findCycles } from './search.ts';
import type { Transaction } from './types.ts';

export interface Nodes {
  /** By transaction: its node, or -1. */
  readonly nodeOf: Int32Array;
  /** By node: its transaction. */
  readonly transactionOf: Int32Array;
}

/** Numbers the committed transactions in history order. */
export function numberNodes(committed: Uint8Array): Nodes {
  const nodeOf = int32s(committed.length).fill(-1);
  const transactionOf = int32s(committed.length);
  let count = 0;
  for (let t = 0; t < committed.length; t++) {
    if (committed[t] === 0) continue;
    nodeOf[t] = count;
    transactionOf[count++] = t;
  }
  return { nodeOf, transactionOf: transactionOf.subarray(0, count) };
}

/**
 * Adds all cycles to `found`, the shortest of each type first, and returns the number of edges in the graph. It overwrites `edges`.
 *
 * @param writes By transaction: 1 if it writes.
 */
export function addCycles(
  edges: Edges,
  { nodeOf, transactionOf }: Nodes,
  transactions: readonly Transaction<unknown>[],
  explainer: Explainer,
  writes: Uint8Array,
  found: Findings,
): number {
  addProcessOrder(edges, transactions, nodeOf);
  addRealtimeOrder(edges, transactions, nodeOf);
  let edgeCount = 0;
  for (let e = 0; e < edges.count; e++) if (edges.type[e] !== through) edgeCount++;
  const cycles = findCycles(toGraph(edges, transactionOf.length), [edges.from, edges.to]);
  cycles.sort((a, b) => a.type - b.type || a.nodes.length - b.nodes.length);
  for (const cycle of cycles) {
    const also = isUpdateCycle(cycle, transactionOf, writes) ? ['G-update'] : [];
    found.add(cycleName(cycle.type), () => explainCycle(cycle, transactionOf, transactions, explainer, also), also);
  }
  return edgeCount;
}

/**
 * Adya's G-update, which update serializability forbids: a cycle with anti-dependencies and at most one read-only
 * transaction.
 */
function isUpdateCycle({ nodes, type }: FoundCycle, transactionOf: Int32Array, writes: Uint8Array): boolean {
  if (type < GSingle || type > G2) return false;
  return nodes.filter((node) => writes[transactionOf[node]!] === 0).length <= 1;
}
