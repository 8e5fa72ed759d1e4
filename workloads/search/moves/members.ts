/** Changes of membership. At most one node is out at a time, and it is back at the end of its round. */

import type { NodeId } from '#harness/core/model/types';
import { stepNote } from '#harness/core/search/round';
import { type MoveContext, type RoundState, replicaNodes, without } from '../play/state.ts';
import { nameOf } from '../play/words.ts';
import { awaitWrite } from '../play/writes/await-write.ts';

const membership = 'membership';
const joinAttempts = 3;

export function changeMembers(context: MoveContext): void {
  const {
    round,
    search,
    nodes: [node],
    random,
    tell,
  } = context;
  const { removal, openHooks } = round;
  if (node === undefined || !search.generation.replicas?.hooks?.includes('leave') || openHooks.has(membership)) return;
  // A second change could overtake one whose outcome is unknown.
  if (removal !== undefined && (!removal.isCertain || removal.node === node)) return;
  const all = replicaNodes(search);
  const other = removal?.node ?? random.pick(without(all, [node, search.leaders.among(all)]));
  tell(`${nameOf(search, [node])} is asked to ${removal === undefined ? `remove ${other}` : `add ${other} again`}`);
  openHooks.add(membership);
  const change = removal === undefined ? remove(round, node, other) : add(round, node, other);
  round.load.track(change.finally(() => openHooks.delete(membership)));
}

async function remove(round: RoundState, node: NodeId, leaver: NodeId): Promise<void> {
  round.removal = { node: leaver, isCertain: false };
  round.search.onceRemoved.add(leaver);
  const { type } = await round.search.hook({ action: 'leave', node, input: leaver });
  round.removal = { node: leaver, isCertain: type === 'ok' };
}

async function add(round: RoundState, node: NodeId, joiner: NodeId): Promise<void> {
  await round.search.cluster.restart([joiner]);
  const { type } = await round.search.hook({ action: 'join', node, input: joiner });
  if (type === 'ok') round.removal = undefined;
  if (type === 'info') round.removal = { node: joiner, isCertain: false };
}

/**
 * Adds the node that may have been removed again, by asking the leader or else a member that serves. Resolves to
 * whether the membership is complete.
 */
export async function rejoin(round: RoundState): Promise<boolean> {
  const { search } = round;
  for (let attempt = 0; round.removal !== undefined && attempt < joinAttempts; attempt++) {
    const joiner = round.removal.node;
    if (attempt > 0) await search.sleep(search.generation.reactsWithin);
    const write = await awaitWrite(round);
    const all = replicaNodes(search);
    const members = without(all, [joiner]);
    // A node that is out may still pass requests on.
    const serving = members.find((node) => node === write?.node) ?? members[attempt % members.length];
    const asked = search.leaders.among(all) ?? serving;
    if (asked === undefined) break;
    search.note(stepNote, `Now ${nameOf(search, [asked])} is asked to add ${joiner} again.`);
    await add(round, asked, joiner);
  }
  return round.removal === undefined;
}

/** Like `rejoin`, but the run gives up if the node stays out. */
export async function requireAllMembers(round: RoundState): Promise<void> {
  const isComplete = await rejoin(round);
  if (!isComplete) round.search.giveUp(`the hook \`join\` did not add ${round.removal?.node} again`);
}
