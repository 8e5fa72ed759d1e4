/** What moves share to give a node another container: an upgrade, its rollback, and a new member in the place of a removed one. */

import type { ContainerChangeName } from '#harness/core/model/stack/container';
import type { InjectedFault } from '#harness/core/model/steps';
import type { NodeId } from '#harness/core/model/types';
import type { Generation } from '../../generation.ts';
import type { PlayState } from '../../play/state.ts';
import { rolledNodes } from './stops.ts';

export const returnsEmpty = ({ cluster }: Pick<PlayState, 'cluster'>): boolean =>
  cluster.redeployment?.changes.includes('newMember') === true && cluster.redeployment.apply !== undefined;

/** A node that does not stop in time is killed, so its data must survive that. Empty if the service has no `upgrade`. */
export function nodesToUpgrade(
  { cluster }: Pick<PlayState, 'cluster'>,
  { replicas, crashes }: Generation,
): readonly NodeId[] {
  const { redeployment } = cluster;
  const isPossible = redeployment?.changes.includes('upgrade') && redeployment.apply !== undefined;
  if (!isPossible || !(replicas?.crashes() ?? crashes.nemeses()).includes('kill')) return [];
  return replicas === undefined ? cluster.nodes : rolledNodes(replicas);
}

/**
 * Kills a removed node, and erases its disk. It starts when the fault is healed. The history has only the kill, because
 * the rules would take a wipe for the loss of a member's data, and allow the group to lose writes.
 */
export async function makeNewMember(search: PlayState, node: NodeId): Promise<InjectedFault> {
  const { cluster } = search;
  const kill = await search.inject('kill', { target: node });
  search.leaders.forget(node);
  await (await cluster.inject({ kind: 'wipe', nodes: [node] })).heal();
  await cluster.redeployment?.apply?.(node, [...changesOf(search, node).add('newMember')]);
  search.tally.count('members', 'new');
  return kill;
}

export function changesOf({ containerChanges }: PlayState, node: NodeId): Set<ContainerChangeName> {
  const changes = containerChanges.get(node) ?? new Set();
  containerChanges.set(node, changes);
  return changes;
}
