/**
 * Nodes join and leave the running cluster, as an operator has them do; at the end each is back where it began.
 *
 * This needs the cluster's consent. Where no quorum gave it in time the fault is skipped, and says why;
 * whoever was asked to move is brought back all the same, because the cluster may have consented and nobody heard of it.
 *
 * Options: `move`: `join` (a spare becomes a member), `leave` (a member goes, but never one of the last two), `replace` (the
 * one, then the other), or `random` (the default: any that there are nodes for). `target`: who leaves: `random` (the default)
 * or `primary`; `patienceMs` (2000): how long to wait for a primary.
 */
import type { Administration, FaultContext } from '../harness/core/faults/cluster.ts';
import { defineNemesis } from '../harness/core/model/define.ts';
import type { Evidence, NodeId } from '../harness/core/model/types.ts';
import { findPrimary } from './aim.ts';
import { choiceOption } from './options.ts';

const moves = ['join', 'leave', 'replace'] as const;

export const membership = defineNemesis({
  name: 'membership',
  about: 'has spares join and members leave or be replaced, and brings all back at the end',
  needs: ['membership'],
  options: ['move', 'target', 'patienceMs'],
  async inject(context, options) {
    const { cluster, random, skip } = context;
    const wanted = choiceOption(options, 'move', [...moves, 'random'], 'random');
    const target = choiceOption(options, 'target', ['random', 'primary'], 'random');
    const administration = cluster.administration as Administration;
    const members = administration.members();
    // Who was moved by another fault is left to it.
    const settled = administration.settled();
    const leavers = settled.filter((node) => members.includes(node));
    const spares = settled.filter((node) => !members.includes(node));
    const may = {
      join: spares.length > 0,
      leave: leavers.length > 2,
      replace: spares.length > 0 && leavers.length > 0,
    };
    const possible = moves.filter((move) => may[move] && (wanted === move || wanted === 'random'));
    if (possible.length === 0) {
      const how = wanted === 'random' ? 'join or leave' : wanted;
      skip(`too few to ${how}: ${leavers.length} members and ${spares.length} spares are where they began`);
      return undefined;
    }
    const move = random.pick(possible);
    if (move !== 'leave' && !(await carryOut(context, random.pick(spares), 'join'))) return undefined;
    if (move === 'join') return undefined;
    const leaver = target === 'primary' ? await findPrimary(context, options) : random.pick(leavers);
    if (leaver !== undefined) await carryOut(context, leaver, 'leave');
    return undefined;
  },
});

async function carryOut(context: FaultContext, node: NodeId, move: 'join' | 'leave'): Promise<boolean> {
  const { took, how } = await ask(context, node, move);
  if (took) context.record([node], `${node} ${move === 'join' ? 'joined' : 'left'}`);
  else context.skip(how);
  return took;
}

/** Has a node join or leave. Where the cluster does not consent before the fault is over, all is made as it was. */
export async function ask(
  { cluster, inflict, over }: FaultContext,
  node: NodeId,
  move: 'join' | 'leave',
): Promise<Evidence> {
  const moved = await (cluster.administration as Administration).move(node, move, over);
  if (moved.evidence.took) return (await inflict(Promise.resolve(moved))).evidence;
  const back = await moved.heal();
  if (!back.took) throw new Error(back.how);
  return moved.evidence;
}
