/** Tries to make a node lead. No promise says that it can, so failing to is no violation. */

import type { Nanos, NodeId } from '#harness/core/model/types';
import { stepNote } from '#harness/core/search/round';
import { cutOff } from '../moves/parts/outages.ts';
import { type PlayState, quorumOf, type RoundState, replicaNodes, without } from './state.ts';
import { describeLeaving, nameOf } from './words.ts';
import { awaitWrite } from './writes/await-write.ts';

/** Tries to make the node the leader, and resolves to whether it leads. All faults must have been healed. */
export async function makeLead(round: RoundState, node: NodeId): Promise<boolean> {
  const { search } = round;
  const { leaders, generation } = search;
  const methods = generation.replicas?.hooks?.includes('transfer')
    ? [askToHandOver, leaveOnlyItCurrent]
    : [leaveOnlyItCurrent];
  const leaderNow = (): Promise<NodeId | undefined> => leaders.awaitAmong(replicaNodes(search), electionTime(search));
  for (const method of methods) {
    const leader = await leaderNow();
    if (leader === node) return true;
    if (leader !== undefined) await method(round, leader, node);
  }
  return (await leaderNow()) === node;
}

const electionTime = ({ generation }: PlayState): Nanos => 4 * generation.reactsWithin;

async function askToHandOver({ search }: RoundState, leader: NodeId, node: NodeId): Promise<void> {
  search.note(stepNote, { text: `The leader ${leader} is asked to hand over to ${node}.`, hook: 'transfer' });
  await search.hook({ action: 'transfer', node: leader, input: node });
  await search.leaders.awaitAmong([node], search.generation.reactsWithin);
}

/**
 * Forces an election that only `node` should win. A bare majority takes a write, and then its other members are cut
 * off. Among the remaining nodes, only `node` has that write.
 */
async function leaveOnlyItCurrent(round: RoundState, leader: NodeId, node: NodeId): Promise<void> {
  const { search, disruptions } = round;
  const all = replicaNodes(search);
  const minority = all.length - quorumOf(search);
  if (minority === 0) return;
  const others = without(all, [leader, node]);
  const behind = others.slice(0, minority);
  const current = [leader, ...others.slice(minority)].slice(0, minority);
  search.note(stepNote, {
    text: `To make ${node} lead, ${describeLeaving(search, behind, 'partition')} for one write, and then ${nameOf(search, current)}.`,
  });
  const first = await cutOff(round, behind);
  await awaitWrite(round);
  await cutOff(round, current);
  await disruptions.end(first);
  await awaitWrite(round);
  await disruptions.end(disruptions.active);
}
