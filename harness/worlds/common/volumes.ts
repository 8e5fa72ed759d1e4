/** Which files of a node outlive its container. */
import type { SystemContainer } from '../../core/model/stack/container.ts';
import type { NodeId } from '../../core/model/types.ts';
import type { WorldOptions } from '../../core/model/world.ts';

/** The paths in the container that have a volume, or a writable copy of the host's files. */
export function volumesOf({ dataFolder, mounts = [] }: Pick<SystemContainer, 'dataFolder' | 'mounts'>): string[] {
  const writable = mounts.filter((mount) => !('content' in mount) && (mount.writable ?? !('from' in mount)));
  return [...(dataFolder === undefined ? [] : [dataFolder]), ...writable.map(({ to }) => to)];
}

/** It asks the service itself, because the worlds give a default `dataFolder` to a container without one. */
export function nodesWithVolumes({
  target,
  roles,
  variant,
}: Pick<WorldOptions, 'target' | 'roles' | 'variant'>): NodeId[] {
  const nodes = Object.keys(roles);
  return nodes.filter((node) => volumesOf(target.system?.container(node, nodes, variant) ?? {}).length > 0);
}
