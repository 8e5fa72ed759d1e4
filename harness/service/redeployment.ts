/** What a service says about the containers that a search may give its nodes later. */

import {
  type ContainerChange,
  type ContainerChangeName,
  type ContainerChanges,
  containerChangeNames,
} from '../core/model/stack/container.ts';
import type { NodeId } from '../core/model/types.ts';
import { isObject } from './json.ts';
import { mistake, preview, refuseUnknownKeys } from './mistakes.ts';

type Given = ContainerChange | ((node: NodeId, nodes: readonly NodeId[]) => ContainerChange);

export interface ServiceRedeployment {
  /**
   * What differs in a node's container in the next release. The search then makes rolling upgrades, with faults and load while the releases are mixed.
   *
   * @example upgrade: { image: 'store:2.0' }
   */
  readonly upgrade?: Given;
  /** A node may go back to the old release until all nodes have been upgraded. */
  readonly toleratesRollback?: boolean;
  /**
   * What differs in the container of a member that joins a running group. A node that the hook `leave` has removed then returns as such a member, with an empty disk.
   *
   * @example newMember: { environment: { JOIN: 'yes' } }
   */
  readonly newMember?: Given;
}

const changeKeys: readonly (keyof ContainerChange)[] = ['image', 'mounts', 'entrypoint', 'command', 'environment'];

/**
 * @param isSearched whether the service has promises, without which it has no search
 * @throws HarnessError if one of them is invalid, or would have no effect
 */
export function containerChangesOf(service: ServiceRedeployment, isSearched: boolean): ContainerChanges | undefined {
  const { toleratesRollback = false } = service;
  if (typeof toleratesRollback !== 'boolean' || (toleratesRollback && service.upgrade === undefined))
    throw mistake('`toleratesRollback` must be true or false, and needs `upgrade`.', 'Add that, or remove it.');
  const names = containerChangeNames.filter((name) => service[name] !== undefined);
  if (names.length === 0) return undefined;
  if (!isSearched)
    throw mistake(
      `Only the search uses \`${names[0]}\`, and this service has none.`,
      'Add `implements` or `survives`.',
    );
  return {
    names,
    toleratesRollback,
    of(name, node, nodes) {
      const given = service[name];
      return checked(name, typeof given === 'function' ? given(node, nodes) : given);
    },
  };
}

function checked(name: ContainerChangeName, change: ContainerChange | undefined): ContainerChange {
  if (change === undefined || !isObject(change as unknown))
    throw mistake(
      `\`${name}\` needs settings of a container, not ${preview(change)}.`,
      `Use ${changeKeys.join(', ')}.`,
    );
  refuseUnknownKeys(`\`${name}\``, change, changeKeys);
  if (name === 'upgrade' && Object.keys(change).length === 0)
    throw mistake('`upgrade` changes nothing.', "Give the next release, such as `upgrade: { image: 'store:2.0' }`.");
  for (const mount of change.mounts ?? []) refuseUnknownKeys(`A mount of \`${name}\``, mount, ['from', 'to']);
  return change;
}
