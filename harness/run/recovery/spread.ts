/** Spreads the clients of a resumed load over the nodes. */
import type { Nanos, NodeId } from '../../core/model/types.ts';

const firstTurn: Nanos = 100_000_000;

/**
 * The node of a thread, `elapsed` after the load resumed. If there are fewer threads than nodes, they take turns. The turns
 * get longer, because a move ends the client's session, which may be holding a lock.
 */
export function evenlySpreadNode(nodes: readonly NodeId[], thread: number, threads: number, elapsed: Nanos): NodeId {
  const turn = threads < nodes.length ? Math.floor(Math.sqrt(elapsed / firstTurn)) : 0;
  return nodes[(thread + turn * threads) % nodes.length] as NodeId;
}
