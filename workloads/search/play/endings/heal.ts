/** Brings the service back after the last step of a round. */

import { stepNote } from '#harness/core/search/round';
import { assert } from '#harness/core/util/errors';
import { requireAllMembers } from '../../moves/parts/members.ts';
import { despiteBackoff } from '../backoff.ts';
import { servesReads } from '../reading.ts';
import type { RoundState } from '../state.ts';
import { describeEnds } from '../words.ts';
import { awaitWrite, awaitWriteAndAskAbsent } from '../writes/await-write.ts';
import { awaitFollowers, awaitStableLeader } from './settle.ts';

/** Heals the faults, and waits until the service serves. A removal that may not have taken effect is left open. */
export async function recover(round: RoundState): Promise<void> {
  const { search } = round;
  const { replicas, verify } = search.generation;
  await healAll(round);
  const healedAt = search.now();
  const [removal, second] = round.removals;
  // Only a leader shows whether a removal without an answer took effect, and only if all others are members.
  const canBeTested =
    replicas?.electsLeader && !removal?.isCertain && second === undefined && removal?.down === undefined;
  if (!canBeTested) await requireAllMembers(round);
  if (replicas?.electsLeader) {
    await awaitFollowers(round);
    await awaitLeader(round);
    await awaitStableLeader(round, healedAt);
  }
  if (verify !== undefined) await despiteBackoff(search, verify());
}

/** Heals all faults and ends the load. If nodes are away, the others first get time to acknowledge a write. */
async function healAll(round: RoundState): Promise<void> {
  const { search, disruptions, load } = round;
  const write = disruptions.away.length > 0 ? await awaitWriteAndAskAbsent(round) : undefined;
  const { active } = disruptions;
  const moment = write === undefined ? 'At the end,' : `When ${write.node} has acknowledged a write,`;
  if (active.length > 0) search.note(stepNote, { text: `${moment} ${describeEnds(active)}.` });
  await disruptions.end(active);
  await disruptions.settle();
  assert(disruptions.active.length === 0, 'no step begins a fault while its round is being healed');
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
