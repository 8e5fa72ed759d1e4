/**
 * Ends a round in which a removal got no answer. The group must agree on whether it took effect. So if the node can still lead,
 * all others must still count on it. That is tried before `join`, which would repair their lists of members.
 */

import type { NodeId } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import { mustLeaveFirst, rejoin, requireAllMembers } from '../../moves/parts/members.ts';
import { makeLead } from '../handover.ts';
import { presentNodes, type Removal, type RoundState, replicaNodes, without } from '../state.ts';
import { insistOnWrite } from '../writes/insist.ts';
import { tryWrite } from '../writes/try-write.ts';
import { loseEachLeader } from './each-leaves.ts';

const leadAttempts = 3;

export async function settleRemoval(round: RoundState, removal: Removal, random: Random): Promise<void> {
  const { node } = removal;
  const isMember = await makeLead(round, node);
  if (!isMember) return requireAllMembers(round);
  const others = random.shuffle(without(replicaNodes(round.search), [node]));
  const hasServed = await loseEachLeader(round, others, () => insistOnWrite(round, presentNodes(round)));
  if (!hasServed) await showMembership(round, node);
  if (mustLeaveFirst(round.search, removal)) return requireAllMembers(round);
  // A service may refuse to add a member twice.
  await rejoin(round);
  round.removals.pop();
}

/** The removal may have arrived late. The rules count an outage only if the node acknowledges a write as the leader afterwards. */
async function showMembership(round: RoundState, node: NodeId): Promise<void> {
  const { sleep, generation } = round.search;
  for (let attempt = 0; attempt < leadAttempts; attempt++) {
    await makeLead(round, node);
    await sleep(generation.reactsWithin);
    await tryWrite(round, [node]);
  }
}
