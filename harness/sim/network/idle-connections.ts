/**
 * Connection exhaustion: idle connections take the places that clients would need. The connections look at how many are taken.
 *
 * In the simulator each request is a connection of its own, so a node that is full serves nobody any
 * more, where a real client goes on with the connection that it has.
 */
import type { FaultTable } from '../../core/faults/faults.ts';
import { mostConnections } from '../../core/model/node.ts';
import type { NodeId } from '../../core/model/types.ts';
import type { Injector } from '../injector.ts';

/** How many idle connections each node holds; a node that holds none is not in it. */
export type IdleConnections = Map<NodeId, number>;

export const connectionFaults = (
  { injureEach }: Injector,
  idleCounts: IdleConnections,
): Required<Pick<FaultTable, 'connections'>> => ({
  connections({ nodes, count }) {
    const change = (id: NodeId, by: number): string => {
      const held = (idleCounts.get(id) ?? 0) + by;
      if (held > 0) idleCounts.set(id, held);
      else idleCounts.delete(id);
      return `${Math.min(held, mostConnections)} of ${mostConnections} connections are taken by idle ones`;
    };
    return injureEach(
      `occupy ${count}`,
      nodes,
      ({ id }) => ({ took: count > 0, how: change(id, count) }),
      ({ id }) => ({ took: true, how: change(id, -count) }),
    );
  },
});
