/**
 * Adds and removes nodes of the running cluster, and restores the original membership when the fault ends.
 *
 * If no quorum confirms a change in time, the fault is skipped. The change is reverted anyway, because it may have been
 * committed without an acknowledgement.
 *
 * - `move`: `join` adds a spare, `leave` removes a member (keeping two), `replace` does both. Default: `random`.
 * - `target`: The member to remove: `random` or `primary`. Default: `random`.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import type { Administration, FaultContext } from '../harness/core/faults/cluster.ts';
import { defineNemesis } from '../harness/core/model/define.ts';
import type { Evidence, NodeId } from '../harness/core/model/types.ts';
import { choiceOption } from './options.ts';
import { findPrimary } from './select-nodes.ts';

const moves = ['join', 'leave', 'replace'] as const;

export const membership = defineNemesis({
  name: 'membership',
  about: 'adds, removes or replaces cluster members, then restores the membership',
  needs: ['membership'],
  options: ['move', 'target', 'patienceMs'],
  async inject(context, options) {
    const { cluster, random, skip } = context;
    const wanted = choiceOption(options, 'move', [...moves, 'random'], 'random');
    const target = choiceOption(options, 'target', ['random', 'primary'], 'random');
    const administration = cluster.administration as Administration;
    const members = administration.members();
    // Leave alone the nodes that another fault has moved.
    const settled = administration.settled();
    const leavers = settled.filter((node) => members.includes(node));
    const spares = settled.filter((node) => !members.includes(node));
    const isPossible = {
      join: spares.length > 0,
      leave: leavers.length > 2,
      replace: spares.length > 0 && leavers.length > 0,
    };
    const possible = moves.filter((move) => isPossible[move] && (wanted === move || wanted === 'random'));
    if (possible.length === 0) {
      const how = wanted === 'random' ? 'join or leave' : wanted;
      skip(`too few nodes to ${how}: ${leavers.length} members and ${spares.length} spares are available`);
      return undefined;
    }
    const move = random.pick(possible);
    if (move !== 'leave' && !(await moveAndRecord(context, random.pick(spares), 'join'))) return undefined;
    if (move === 'join') return undefined;
    const leaver = target === 'primary' ? await findPrimary(context, options) : random.pick(leavers);
    if (leaver !== undefined) await moveAndRecord(context, leaver, 'leave');
    return undefined;
  },
});

async function moveAndRecord(context: FaultContext, node: NodeId, move: 'join' | 'leave'): Promise<boolean> {
  const { took, how } = await requestMove(context, node, move);
  if (took) context.record([node], `${node} ${move === 'join' ? 'joined' : 'left'}`);
  else context.skip(how);
  return took;
}

/** Adds or removes a node. If the cluster does not confirm it before the fault ends, reverts the change. */
export async function requestMove(
  { cluster, inflict, over }: FaultContext,
  node: NodeId,
  move: 'join' | 'leave',
): Promise<Evidence> {
  const moved = await (cluster.administration as Administration).move(node, move, over);
  if (moved.evidence.took) return (await inflict(Promise.resolve(moved))).evidence;
  const restored = await moved.heal();
  if (!restored.took) throw new Error(restored.how);
  return moved.evidence;
}
