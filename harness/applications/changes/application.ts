/** Tells the containers of the application from its stores, brokers, tools and jobs. */
import type { Connection } from '../../core/model/target.ts';
import type { NodeId } from '../../core/model/types.ts';
import { isInfrastructure } from '../../service/infrastructure.ts';
import { storesIn } from '../../service/stores/find.ts';

export function applicationIn({ stack, node: clientNode }: Connection): readonly NodeId[] {
  if (stack === undefined) return [];
  const stores = storesIn(stack.containers).map(({ node }) => node);
  return [...stack.containers]
    .filter(([node, { once }]) => once !== true && !stores.includes(node))
    .filter(([node, { image, build }]) => node === clientNode || !isInfrastructure(node, build ? undefined : image))
    .map(([node]) => node);
}
