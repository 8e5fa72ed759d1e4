/** Applies an upgrade, or the settings of a new member, to a node's container. */
import type { NodeId } from '../types.ts';
import {
  type ContainerChange,
  type ContainerChangeName,
  type ContainerChanges,
  containerChangeNames,
  type SystemContainer,
} from './container.ts';

export function changedContainer(
  container: SystemContainer,
  changes: ContainerChanges,
  applied: readonly ContainerChangeName[],
  [node, nodes]: readonly [NodeId, readonly NodeId[]],
): SystemContainer {
  const names = containerChangeNames.filter((name) => applied.includes(name));
  return names.map((name) => changes.of(name, node, nodes)).reduce(withChange, container);
}

/** All sets of changes that a node may get, except the empty one. */
export const combinationsOf = ({ names }: ContainerChanges): (readonly ContainerChangeName[])[] => [
  ...names.map((name) => [name]),
  ...(names.length > 1 ? [names] : []),
];

const plainPath = (path: string): string => path.replace(/(.)\/+$/, '$1');

function withChange(
  container: SystemContainer,
  { environment, mounts = [], ...rest }: ContainerChange,
): SystemContainer {
  const { build: _, ...unbuilt } = container;
  const kept = (container.mounts ?? []).filter((old) => !mounts.some(({ to }) => plainPath(to) === plainPath(old.to)));
  return {
    ...(rest.image === undefined ? container : unbuilt),
    ...rest,
    environment: { ...container.environment, ...environment },
    mounts: [...kept, ...mounts],
  };
}
