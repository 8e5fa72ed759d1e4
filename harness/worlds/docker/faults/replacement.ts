/** Gives a node that is down another container: of another release, or a new one of the same. */

import type { Cluster, Recreation, Redeployment } from '#harness/core/faults/cluster';
import { changedContainer } from '#harness/core/model/stack/changed-container';
import type { ContainerChanges, SystemContainer } from '#harness/core/model/stack/container';
import { isSystem } from '#harness/core/model/target-kinds';
import type { Evidence, NodeId } from '#harness/core/model/types';
import { errorMessage } from '#harness/core/util/errors';
import { nodesWithVolumes } from '../../common/volumes.ts';
import { type ClusterParts, type Injector, join } from './injector.ts';
import type { Limits } from './limit-faults.ts';

interface Replacement extends Pick<Cluster, 'redeployment' | 'recreation'> {
  recreate(id: NodeId, setting: SystemContainer): Promise<Evidence>;
}

/** @param serialized keeps the replacement apart from the node's starts and stops */
export function createReplacement(
  parts: ClusterParts,
  { nodeOf }: Injector,
  serialized: (id: NodeId, action: () => Promise<Evidence>) => Promise<Evidence>,
  limits: Limits,
): Replacement {
  const { agent } = parts;

  /** Replaces the container of a node that is down. It keeps the other active faults. */
  const recreate = (id: NodeId, setting: SystemContainer, getsNewAddress = false): Promise<Evidence> =>
    parts.malfunctions.verify(
      serialized(id, async (): Promise<Evidence> => {
        await nodeOf(id).remake(setting, getsNewAddress);
        const places = [...parts.nodes.values()].map(
          ({ id: other, container, address }) => [other, { container: container.id, address }] as const,
        );
        await agent.ask({ do: 'adopt', nodes: Object.fromEntries(places) });
        return join([{ took: true, how: `${id}: recreated from ${setting.image}` }, ...(await limits.reapply(id))]);
      }).catch((error: unknown): Evidence => ({ took: false, how: `${id}: ${errorMessage(error)}` })),
    );

  const replace = async (...parameters: Parameters<typeof recreate>): Promise<void> => {
    const { took, how } = await recreate(...parameters);
    if (!took) throw new Error(`the container could not be replaced (${how})`);
  };
  const recreationOf = (): Recreation => ({
    withVolumes: nodesWithVolumes(parts),
    apply: (id, getsNewAddress) => replace(id, nodeOf(id).currentSetting(), getsNewAddress),
  });

  const redeploymentOf = (changes: ContainerChanges): Redeployment => ({
    changes: changes.names,
    toleratesRollback: changes.toleratesRollback,
    apply: (id, applied) =>
      replace(id, changedContainer(nodeOf(id).setting, changes, applied, [id, Object.keys(parts.roles)])),
  });
  const changes = parts.target.system?.changes;

  return {
    recreate,
    ...(changes !== undefined && { redeployment: redeploymentOf(changes) }),
    ...(isSystem(parts.target) && { recreation: recreationOf() }),
  };
}
