/** Waits until a healed group has settled. If it does not within `recoverWithin`, a note tells `../../unsettled.ts`, and the run ends. */

import { progressMetric } from '#harness/core/faults/cluster';
import { formatDuration } from '#harness/core/measure/format';
import type { Nanos, NodeId } from '#harness/core/model/types';
import { type Unsettled, unsettledNote } from '../../unsettled.ts';
import { despiteBackoff } from '../backoff.ts';
import { type PlayState, presentNodes, type RoundState, removedNodes, without } from '../state.ts';
import { hasExited } from '../writes/duty.ts';
import { tryWrite } from '../writes/try-write.ts';

/** In multiples of `reactsWithin`. A node that disrupts the group does so at each of its election timeouts. */
const times = { quiet: 1.5, write: 0.5, poll: 0.1 };
/** The wait exceeds the limit by this factor, so that a busy host cannot explain its failure. */
const margin = 1.25;

/** Undefined if the group need not settle. */
function limitOf({ soFar, generation }: PlayState): Nanos | undefined {
  const { header } = soFar();
  const isChecked = generation.replicas?.electsLeader;
  return (isChecked && header.load?.recoverWithin) || undefined;
}

/**
 * Changes of leader must stop making writes fail. A server may still hand its leadership around without that. Writes are
 * sent only after two changes, because they could repair what the audit is about to read.
 *
 * @param since the first change is looked for after this time
 */
export async function awaitStableLeader(round: RoundState, since: Nanos): Promise<void> {
  const { search } = round;
  const { leaders, now, sleep } = search;
  const { reactsWithin } = search.generation;
  const limit = limitOf(search);
  if (limit === undefined) return;
  const from = now();
  let [writes, failures, failedAt] = [0, 0, from];
  for (let changes = leaders.changesSince(since); changes.length > 0; changes = leaders.changesSince(since)) {
    const changedAt = changes.at(-1) as Nanos;
    if (now() - (writes === 0 ? changedAt : Math.min(changedAt, failedAt)) > times.quiet * reactsWithin) return;
    if (now() - from > margin * limit) {
      const seen = `the leader changed ${changes.length} times, and ${failures} of ${writes} writes got no acknowledgement within ${formatDuration(times.write * reactsWithin)}`;
      giveUp(search, { anomaly: 'unavailable', from, seen });
    }
    if (changes.length > 1) {
      if (writes++ === 0) failedAt = now();
      const write = await tryWrite(round, presentNodes(round), times.write * reactsWithin);
      if (write === undefined) [failures, failedAt] = [failures + 1, now()];
    }
    await sleep(times.poll * reactsWithin);
  }
}

/** Each member must get as far as the leader, without a request that could wake it. Needs the service's `progress`. */
export async function awaitFollowers(round: RoundState): Promise<void> {
  const { search } = round;
  const limit = limitOf(search);
  if (limit !== undefined && search.cluster.hasProgress) await despiteBackoff(search, pollFollowers(round, limit));
}

async function pollFollowers(round: RoundState, limit: Nanos): Promise<void> {
  const { search } = round;
  const { cluster, leaders, generation, tally, now, sleep } = search;
  const progressOf = async (node: NodeId): Promise<number | undefined> =>
    (await cluster.inspect(node))?.metrics[progressMetric];
  const excepted = [search.damaged, ...removedNodes(round)];
  const from = now();
  let behind = without(presentNodes(round), excepted);
  let needed = Number.POSITIVE_INFINITY;
  for (;;) {
    const leader = await leaders.awaitAmong(presentNodes(round), generation.replicas?.servesWithin ?? 0);
    // A new leader may lack what its predecessor had not committed.
    needed = Math.min(needed, (leader === undefined ? undefined : await progressOf(leader)) ?? needed);
    if (leader === undefined || !Number.isFinite(needed)) return tally.count('audits', 'progressWithoutLeader');
    const reached = await Promise.all(behind.map(progressOf));
    const positions = new Map(behind.map((node, index) => [node, reached[index]]));
    behind = behind.filter((node) => !hasExited(search, node) && (positions.get(node) ?? -1) < needed);
    const [node] = behind;
    if (node === undefined) return tally.count('audits', 'progress');
    if (now() - from > margin * limit) {
      const position = positions.get(node) === undefined ? 'reported no progress' : `stayed at ${positions.get(node)}`;
      const seen = `${node} ${position}, although the leader ${leader} was at ${needed} and nothing new was written`;
      giveUp(search, { anomaly: 'diverged-replicas', from, seen });
    }
    await sleep(Math.max(times.poll * generation.reactsWithin, (now() - from) / 10));
  }
}

function giveUp(search: PlayState, unsettled: Unsettled): never {
  search.note(unsettledNote, unsettled);
  return search.giveUp(`the group did not settle: ${unsettled.seen}`);
}
