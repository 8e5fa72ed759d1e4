/** Ends a round: heals its faults, and reads the data before a restart or a snapshot can repair it. */

import type { Nanos, NodeId, Operation } from '#harness/core/model/types';
import { type Ending, stepNote } from '#harness/core/search/round';
import type { Random } from '#harness/core/util/random';
import type { Replicas } from '../generation.ts';
import { rejoin } from '../moves/members.ts';
import { cutOff } from '../moves/outages.ts';
import { despiteBackoff } from './backoff.ts';
import { makeLead } from './handover.ts';
import { haveAnswersDiffered, readAt, readServingNodes, servesReads } from './reading.ts';
import { awaitWrite, awaitWriteAndAskAbsent, insistOnWrite, tryWrite } from './serving.ts';
import { presentNodes, type RoundState, replicaNodes, without } from './state.ts';
import { describeEnds, describeLeaving } from './words.ts';

/** @param start when the round began */
export async function endRound(round: RoundState, ending: Ending, start: Nanos, random: Random): Promise<void> {
  const { search } = round;
  const { replicas, verify } = search.generation;
  await healAll(round);
  // Without a leader, nothing shows whether a removal without an answer took effect.
  if (round.removal?.isCertain || !replicas?.electsLeader) await requireAllMembers(round);
  if (replicas?.electsLeader) await awaitLeader(round);
  if (verify !== undefined) await despiteBackoff(search, verify());
  if (replicas === undefined) return;
  const firstReadAt = search.now();
  const [firstRead] = await readServingNodes(search, replicas, round.removal?.node);
  const leader = search.leaders.among(replicas.nodes());
  const doubted = round.removal?.node;
  if (doubted !== undefined) await settleMembership(round, doubted, random);
  if (ending === 'read' || !replicas.electsLeader || replicas.readers.length === 0) return;
  if (leader === undefined) await readWithoutEach(round, replicas, start, random);
  else {
    const unread = without(random.shuffle(replicas.nodes()), firstRead === undefined ? [] : [leader]);
    for (const node of unread) await readAsLeader(round, replicas, node, start);
    // A single difference may be due to a late write. Reading the earlier nodes again rules that out.
    if (haveAnswersDiffered(search, firstReadAt)) {
      for (const node of [leader, ...unread.slice(0, -1)]) await readAsLeader(round, replicas, node, start);
    }
    if (ending === 'each-leaves')
      await loseEachLeader(round, random.shuffle(replicas.nodes()), () => awaitWrite(round));
  }
  await round.load.finish();
}

/** Heals all faults and ends the load. If nodes are away, the others first get time to acknowledge a write. */
async function healAll(round: RoundState): Promise<void> {
  const { search, disruptions, load } = round;
  const write = disruptions.away.length > 0 ? await awaitWriteAndAskAbsent(round) : undefined;
  const { active } = disruptions;
  const moment = write === undefined ? 'At the end,' : `When ${write.node} has acknowledged a write,`;
  if (active.length > 0) search.note(stepNote, `${moment} ${describeEnds(active)}.`);
  await disruptions.end(active);
  await disruptions.settle();
  load.stop();
  await round.slowLinks?.heal();
  await load.finish();
  if (search.onceRemoved.size > 0) await search.cluster.restart([...search.onceRemoved]);
}

/**
 * Waits until the group serves, if it has promised to. Sends a write only if no leader serves a read, because new work
 * could wake a group that is stuck.
 */
async function awaitLeader(round: RoundState): Promise<void> {
  const { search } = round;
  const { replicas } = search.generation;
  if (replicas?.provesOutageAfter === undefined) return;
  const leader = await search.leaders.awaitAmong(replicas.nodes(), replicas.servesWithin);
  const isServing = leader !== undefined && (await servesReads(search, replicas, leader, 0));
  if (!isServing) await awaitWrite(round);
}

async function readAsLeader(round: RoundState, replicas: Replicas, node: NodeId, since: Nanos): Promise<void> {
  const { search } = round;
  const leads = await makeLead(round, node);
  if (!leads) {
    search.tally.count('audits', 'left out, because the node did not take the lead');
    return;
  }
  search.note(stepNote, `Now ${node} leads, and is read.`);
  const [reader = node] = replicas.readers.includes(node) ? [] : replicas.readers;
  await servesReads(search, replicas, reader, replicas.servesWithin);
  await readAt(search, replicas, [reader], since);
}

/** If the service names no leader, each node is cut off in turn, so that others take the lead. */
async function readWithoutEach(round: RoundState, replicas: Replicas, since: Nanos, random: Random): Promise<void> {
  const { search, disruptions } = round;
  for (const node of random.shuffle(replicas.nodes())) {
    search.note(stepNote, `Now ${node} is cut off, and the others are read.`);
    await cutOff(round, [node]);
    const write = await awaitWrite(round);
    if (write !== undefined) await readAt(search, replicas, [write.node], since);
    await disruptions.end(disruptions.active);
  }
  await search.generation.verify?.();
}

/**
 * Tries to make each node lead in turn, and cuts it off, because a stuck node shows only when an election needs it.
 * Resolves to whether the other nodes served each time.
 */
async function loseEachLeader(
  round: RoundState,
  nodes: readonly NodeId[],
  serve: () => Promise<Operation | undefined>,
): Promise<boolean> {
  const { search, disruptions } = round;
  for (const node of nodes) {
    await makeLead(round, node);
    search.note(stepNote, `Now ${describeLeaving(search, [node], 'partition')} until the others acknowledge a write.`);
    await cutOff(round, [node]);
    const write = await serve();
    await disruptions.end(disruptions.active);
    if (write === undefined) return false;
  }
  return true;
}

/**
 * Finds out whether a removal without an answer took effect. If the node can lead, it did not, and all others must still count on it.
 * That is tried before `join`, which would repair their lists of members.
 */
async function settleMembership(round: RoundState, node: NodeId, random: Random): Promise<void> {
  const isMember = await makeLead(round, node);
  if (!isMember) return requireAllMembers(round);
  const others = random.shuffle(without(replicaNodes(round.search), [node]));
  const hasServed = await loseEachLeader(round, others, () => insistOnWrite(round, presentNodes(round)));
  // The removal may have arrived late. The outage counts only if the node can still lead.
  for (let attempt = 0; !hasServed && attempt < leadAttempts; attempt++) {
    await makeLead(round, node);
    await round.search.sleep(round.search.generation.reactsWithin);
    await tryWrite(round, [node]);
  }
  // A service may refuse to add a member twice.
  await rejoin(round);
  round.removal = undefined;
}

const leadAttempts = 3;

async function requireAllMembers(round: RoundState): Promise<void> {
  const isComplete = await rejoin(round);
  if (!isComplete) round.search.giveUp(`the hook \`join\` did not add ${round.removal?.node} again`);
}
