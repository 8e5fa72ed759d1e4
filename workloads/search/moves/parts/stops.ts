/** Chooses the nodes that are stopped in turn. */

import type { NodeId } from '#harness/core/model/types';
import type { Generation } from '../../generation.ts';
import type { MoveContext, PlayState } from '../../play/state.ts';
import { canLeave } from './outages.ts';

/** A node that does not stop in time is killed, so these are the nodes that may be killed alone. */
export function nodesToStop(
  { cluster }: Pick<PlayState, 'cluster'>,
  { replicas, crashes }: Generation,
): readonly NodeId[] {
  if (!cluster.can.has('stop') || !(replicas?.crashes() ?? crashes.nemeses()).includes('kill')) return [];
  if (replicas !== undefined) return replicas.nodes();
  const targets = crashes.targets();
  return cluster.nodes.filter(
    (node) => targets.includes(node) || (targets.includes('all') && cluster.nodes.length === 1),
  );
}

/** The step's node, or another of those that wait for their turn. */
export function nextToStop({ round, nodes, random }: MoveContext, waiting: readonly NodeId[]): NodeId | undefined {
  const candidates = waiting.filter((node) => canLeave(round, node, 'stop'));
  return [...nodes.filter((node) => candidates.includes(node)), ...random.shuffle(candidates)][0];
}
