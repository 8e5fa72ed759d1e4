/**
 * Changes of membership. A node is removed, and is back at the end of its round. With the hook `addLearner` it returns in two
 * stages, and with the service's `newMember` on an empty disk.
 */

import type { NodeId } from '#harness/core/model/types';
import { stepNote } from '#harness/core/search/round';
import { catchUpTimeout } from '../../generation.ts';
import { awaitStableLeader } from '../../play/endings/settle.ts';
import {
  type PlayState,
  type Removal,
  type RoundState,
  removedNodes,
  replicaNodes,
  without,
} from '../../play/state.ts';
import { nameOf } from '../../play/words.ts';
import { awaitWrite } from '../../play/writes/await-write.ts';
import { makeNewMember, returnsEmpty } from './redeploy.ts';

const joinAttempts = 3;

export const hasHook = ({ generation }: PlayState, name: string): boolean =>
  generation.replicas?.hooks?.includes(name) === true;

export const mayKill = ({ generation }: PlayState): boolean => generation.replicas?.crashes().includes('kill') === true;

export function describeStage(search: PlayState, { node, isLearner, needsRestart }: Removal): string {
  if (isLearner) return `give ${node} its vote`;
  const how = returnsEmpty(search)
    ? 'as a new member with an empty disk'
    : `again${needsRestart ? ' after a restart' : ''}`;
  return `add ${node} ${how}${hasHook(search, 'addLearner') ? ', without a vote' : ''}`;
}

export async function remove(search: PlayState, asked: NodeId, removal: Removal): Promise<void> {
  const { type } = await search.hook({ action: 'leave', node: asked, input: removal.node });
  removal.isCertain = type === 'ok';
}

export async function advance(round: RoundState, asked: NodeId, removal: Removal): Promise<void> {
  const { search } = round;
  const { node, isLearner = false } = removal;
  if (returnsEmpty(search) && !isLearner) removal.down ??= await makeNewMember(search, node);
  else if (removal.needsRestart) await (await search.inject('kill', { target: node })).heal();
  else await search.cluster.restart([node]);
  removal.needsRestart = false;
  const action = hasHook(search, 'addLearner') && !isLearner ? 'addLearner' : 'join';
  const { type } = await search.hook({ action, node: asked, input: node });
  if (type === 'info' && action === 'join') removal.isCertain = false;
  if (type !== 'ok') return;
  if (removal.down !== undefined) await removal.down.heal();
  removal.down = undefined;
  if (action === 'addLearner') removal.isLearner = true;
  else round.removals.splice(round.removals.indexOf(removal), 1);
}

/** Only a node that is surely out may lose its disk, or become a learner. */
export const mustLeaveFirst = (search: PlayState, { isCertain, isLearner }: Removal): boolean =>
  !isCertain && !isLearner && (returnsEmpty(search) || hasHook(search, 'addLearner'));

/** Adds the nodes that may have been removed again. Resolves to whether the membership is complete. */
export async function rejoin(round: RoundState): Promise<boolean> {
  const haveOverlapped = round.removals.length > 1;
  for (const removal of [...round.removals]) await bringBack(round, removal, haveOverlapped);
  return round.removals.length === 0;
}

/** Like `rejoin`, but the run gives up if a node stays out. */
export async function requireAllMembers(round: RoundState): Promise<void> {
  const isComplete = await rejoin(round);
  if (isComplete) return;
  const [removal] = round.removals as [Removal];
  const { node, isLearner } = removal;
  if (mustLeaveFirst(round.search, removal))
    round.search.giveUp(`the hook \`leave\` kept failing for ${node}, so it could not be added again`);
  const hook = hasHook(round.search, 'addLearner') && !isLearner ? 'addLearner' : 'join';
  round.search.giveUp(`the hook \`${hook}\` did not add ${node} again`);
}

async function bringBack(round: RoundState, removal: Removal, hasOverlapped: boolean): Promise<void> {
  const { search } = round;
  const { reactsWithin } = search.generation;
  // A learner gets its vote only when it has caught up.
  const deadline = search.now() + (hasHook(search, 'addLearner') ? catchUpTimeout(reactsWithin) : 0);
  for (
    let attempt = 0;
    round.removals.includes(removal) && (attempt < joinAttempts || search.now() < deadline);
    attempt++
  ) {
    if (attempt > 0) await search.sleep(reactsWithin);
    if (removal.isLearner) await awaitStableLeader(round, search.now() - reactsWithin);
    const asked = await memberToAsk(round, attempt);
    if (asked === undefined) return;
    // A service may refuse to add a member twice.
    const mayBeMember = hasOverlapped && attempt > 0 && !removal.isCertain && !removal.isLearner;
    if (mustLeaveFirst(search, removal) || mayBeMember) {
      search.note(stepNote, { text: `Now ${nameOf(search, [asked])} is asked again to remove ${removal.node}.` });
      removal.needsRestart ||= asked === removal.node && mayKill(search);
      await remove(search, asked, removal);
      if (!removal.isCertain || asked === removal.node) continue;
    }
    search.note(stepNote, { text: `Now ${nameOf(search, [asked])} is asked to ${describeStage(search, removal)}.` });
    await advance(round, asked, removal);
  }
}

/** The leader, or else a member that serves. */
async function memberToAsk(round: RoundState, attempt: number): Promise<NodeId | undefined> {
  const write = await awaitWrite(round);
  const all = replicaNodes(round.search);
  const members = without(all, removedNodes(round));
  // A node that is out may still pass requests on.
  const serving = members.find((node) => node === write?.node) ?? members[attempt % members.length];
  return round.search.leaders.among(all) ?? serving;
}
