/** How the history of a service differs from that of a mechanism, whose nodes record whatever a checker wants to know. */
import { refusingFollowers } from '../../harness/core/measure/followers.ts';
import type { History, Json, NodeId, Operation } from '../../harness/core/model/types.ts';

/** Whether real programs ran, on containers or in the simulator. Only such a run lists its checkers. */
export const isOfService = ({ header }: Pick<History, 'header'>): boolean => header.checkers !== undefined;

/** The nodes that can be read. A service may have others behind them, such as a database. */
export function clientNodesOf({ header, operations }: History): readonly NodeId[] {
  const asked = new Set(operations.map(({ node }) => node));
  return isOfService({ header }) && asked.size > 0 ? header.nodes.filter((node) => asked.has(node)) : header.nodes;
}

/** Lists the nodes that lack a final read. Followers may refuse that read, as long as some node has answered it. */
export function unreadNodes(history: History, finalReads: ReadonlyMap<NodeId, unknown>): NodeId[] {
  const mayRefuse = isOfService(history) && finalReads.size > 0;
  const final = history.operations.filter(({ phase }) => phase === 'final');
  const refusing = mayRefuse ? refusingFollowers(history, final) : [];
  return clientNodesOf(history).filter((node) => !finalReads.has(node) && !refusing.includes(node));
}

/**
 * A service answers 404 for a list or counter that does not exist, which `get` turns into null. Such reads count as `empty`.
 * If all reads are null, the client probably asks for the wrong thing, so they are left out.
 */
export function withEmptyReads(history: History, empty: Json): readonly Operation[] {
  const { operations } = history;
  if (!isOfService(history)) return operations;
  const readBy = ({ action, completion }: Operation): Json | undefined =>
    action === 'read' && completion.type === 'ok' ? completion.output : undefined;
  const hasData = operations.some((operation) => (readBy(operation) ?? null) !== null);
  return operations.flatMap((operation): Operation[] => {
    if (readBy(operation) !== null) return [operation];
    return hasData ? [{ ...operation, completion: { type: 'ok', output: empty } }] : [];
  });
}
