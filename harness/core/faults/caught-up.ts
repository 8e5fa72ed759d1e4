/** Builds `Cluster.hasCaughtUp`: inspects every node and lets the target compare their states. */

import type { Target } from '../model/target.ts';
import type { NodeId } from '../model/types.ts';
import type { Cluster } from './cluster.ts';

export function caughtUp(
  { hasCaughtUp }: Pick<Target, 'hasCaughtUp'>,
  nodes: readonly NodeId[],
  inspect: Cluster['inspect'],
): Pick<Cluster, 'hasCaughtUp'> {
  if (hasCaughtUp === undefined) return {};
  return {
    async hasCaughtUp(node) {
      const own = await inspect(node);
      const others = await Promise.all(nodes.filter((other) => other !== node).map(inspect));
      return (
        own !== undefined &&
        hasCaughtUp(
          own.state,
          others.flatMap((other) => (other ? [other.state] : [])),
        )
      );
    },
  };
}
