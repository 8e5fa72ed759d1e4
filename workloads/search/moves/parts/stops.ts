/** Chooses the nodes that are stopped in turn. */

import type { NodeId } from '#harness/core/model/types';
import { type Generation, type Replicas, searchedNodes } from '../../generation.ts';
import type { MoveContext, PlayState } from '../../play/state.ts';
import { canLeave } from './outages.ts';

export const rolledNodes = (replicas: Replicas): readonly NodeId[] => replicas.rolled?.() ?? searchedNodes(replicas);

/** A node that does not stop in time is killed, so these are the nodes that may be killed alone. */
export function nodesToStop(
  { cluster }: Pick<PlayState, 'cluster'>,
  { replicas, crashes }: Generation,
): readonly NodeId[] {
  if (!cluster.can.has('stop') || !(replicas?.crashes() ?? crashes.nemeses()).includes('kill')) return [];
  if (replicas !== undefined) return rolledNodes(replicas);
  const targets = crashes.targets();
  return cluster.nodes.filter(
    (node) => targets.includes(node) || (targets.includes('all') && cluster.nodes.length === 1),
  );
}

/** Those of `nodesToStop` that have a volume. Any other would lose all its files, which no promise covers. */
export const nodesToRecreate = (controls: Pick<PlayState, 'cluster'>, generation: Generation): NodeId[] =>
  nodesToStop(controls, generation).filter((node) => controls.cluster.recreation?.withVolumes.includes(node));

/** The step's node, or another of those that wait for their turn, unless the step names a node or a group. */
export function nextToStop(context: MoveContext, waiting: readonly NodeId[]): NodeId | undefined {
  const { round, search, step, nodes, random } = context;
  const named =
    step.node === undefined
      ? search.generation.replicas?.groups?.find(({ name }) => name === step.group)?.nodes
      : nodes;
  const candidates = waiting.filter((node) => named?.includes(node) !== false && canLeave(round, node, 'stop'));
  return [...nodes.filter((node) => candidates.includes(node)), ...random.shuffle(candidates)][0];
}
