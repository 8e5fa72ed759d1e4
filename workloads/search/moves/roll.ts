/** One turn of a rolling restart. */

import type { NodeId } from '#harness/core/model/types';
import type { Generation } from '../generation.ts';
import type { MoveContext, Search } from '../play/state.ts';
import { nameOf } from '../play/words.ts';
import { canLeave, endDisruptions, takeAway } from './outages.ts';

/** A node that does not stop in time is killed, so these are the nodes that may be killed alone. */
export function nodesToStop(
  { cluster }: Pick<Search, 'cluster'>,
  { replicas, crashes }: Generation,
): readonly NodeId[] {
  if (!cluster.can.has('stop') || !(replicas?.crashes() ?? crashes.nemeses()).includes('kill')) return [];
  if (replicas !== undefined) return replicas.nodes();
  const targets = crashes.targets();
  return cluster.nodes.filter(
    (node) => targets.includes(node) || (targets.includes('all') && cluster.nodes.length === 1),
  );
}

/** Stops a node, and starts it again. If the step's node has had its turn, another takes its place. */
export async function roll({ round, search, nodes, random, tell }: MoveContext): Promise<void> {
  const candidates = nodesToStop(search, search.generation).filter(
    (node) => !round.rolled.has(node) && canLeave(round, node, 'stop'),
  );
  const [node] = [...nodes.filter((one) => candidates.includes(one)), ...random.shuffle(candidates)];
  if (node === undefined) return;
  tell(`${nameOf(search, [node])} is stopped, and starts again`);
  round.rolled.add(node);
  await endDisruptions(round, await takeAway(round, [node], 'stop'));
}
