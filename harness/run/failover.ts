/**
 * Steers the load away from a node that refuses connections, as a load balancer with passive health checks does.
 *
 * No client changes its node, because checkers of sessions and workloads that hold locks rely on that. Instead, the clients of
 * such a node rest while the others take the load. The first request after each rest is the health check. If all nodes are
 * down, the load pauses.
 */
import { hasErrorKind } from '../core/measure/outcomes.ts';
import type { Completion, Nanos, NodeId } from '../core/model/types.ts';

export interface Failover {
  /** The node of a thread. It stays the same when the thread's process is retired, so that no node loses its clients. */
  nodeOf(thread: number): NodeId;
  /** Those of `threads` whose node is not resting. */
  available(threads: readonly number[]): readonly number[];
  /** Whether every node is resting. */
  isAllDown(): boolean;
  /** When the next rest ends, or undefined if no node is resting. */
  nextRetryAt(): Nanos | undefined;
  completed(node: NodeId, completion: Completion): void;
}

/** The rest doubles with each failure in a row, so one broken connection barely affects a live node. */
const shortestRest: Nanos = 25_000_000;
const longestRest: Nanos = 400_000_000;

export function createFailover(nodes: readonly NodeId[], now: () => Nanos): Failover {
  const rests = new Map<NodeId, { readonly length: Nanos; readonly until: Nanos }>();
  const nodeOf = (thread: number): NodeId => nodes[thread % nodes.length] as NodeId;
  const isResting = (node: NodeId): boolean => (rests.get(node)?.until ?? 0) > now();
  return {
    nodeOf,
    available: (threads) => (rests.size === 0 ? threads : threads.filter((thread) => !isResting(nodeOf(thread)))),
    isAllDown: () => nodes.every(isResting),
    nextRetryAt() {
      const ends = [...rests.values()].map(({ until }) => until).filter((until) => until > now());
      return ends.length === 0 ? undefined : Math.min(...ends);
    },
    completed(node, completion) {
      if (!isConnectionError(completion)) rests.delete(node);
      else if (!isResting(node)) {
        const length = Math.min(longestRest, Math.max(shortestRest, 2 * (rests.get(node)?.length ?? 0)));
        rests.set(node, { length, until: now() + length });
      }
    },
  };
}

/**
 * A node that answers with an error or times out keeps its clients: it may be cut off from its peers and return stale data.
 * An HTTP response is an answer even if it quotes the node's own `ECONNREFUSED`.
 */
function isConnectionError(completion: Completion): boolean {
  if (completion.type === 'ok' || /^HTTP \d/.test(completion.error)) return false;
  return hasErrorKind(completion, 'unreachable') || /UND_ERR_SOCKET| is down$/.test(completion.error);
}
