/** Waits until some nodes acknowledge a write, with as few requests as will do. Each one that gets through changes their logs. */

import { exemptionNote } from '#harness/core/exemptions/exemptions';
import { lastChangeOf } from '#harness/core/measure/deaths';
import { formatDuration } from '#harness/core/measure/format';
import { isOk } from '#harness/core/measure/outcomes';
import { milliseconds } from '#harness/core/model/define';
import { runsWith } from '#harness/core/model/revision';
import type { Nanos, NodeId, Operation } from '#harness/core/model/types';
import { stepNote } from '#harness/core/search/round';
import { endBackoff } from './backoff.ts';
import { reportsLeaders } from './leaders.ts';
import { majorityOf, presentNodes, type RoundState, type Search, without } from './state.ts';

const pollInterval = milliseconds(20);
const shortestPause = milliseconds(200);
/** The pause between two attempts grows to this share of the wait so far. */
const backoff = 0.15;

/**
 * Sends writes to the nodes until one is acknowledged, and resolves to that write. Resolves to undefined after `limit`,
 * which defaults to `servesWithin`.
 */
export async function tryWrite(
  { search, load }: RoundState,
  among: readonly NodeId[],
  limit?: Nanos,
): Promise<Operation | undefined> {
  const {
    generation: { replicas, reactsWithin },
    leaders,
    now,
    sleep,
    soFar,
  } = search;
  if (replicas === undefined) return undefined;
  const hasLeaders = replicas.electsLeader && reportsLeaders(soFar());
  const start = now();
  const end = start + (limit ?? replicas.servesWithin);
  let acknowledged: Operation | undefined;
  let wake = (): void => {};
  async function collect(writing: Promise<Operation | undefined>): Promise<void> {
    const write = await writing;
    if (write !== undefined && isOk(write)) acknowledged ??= write;
    wake();
  }
  let due = start;
  let lastLeader: NodeId | undefined;
  while (acknowledged === undefined && now() < end) {
    const waited = now() - start;
    const leader = hasLeaders ? leaders.among(among) : undefined;
    // Only requests at each node prove an outage.
    const asksAll = !hasLeaders || waited > 2 * reactsWithin;
    const asked = asksAll ? among : among.filter((node) => node === leader);
    if (asked.length > 0 && (now() >= due || leader !== lastLeader)) {
      for (const writing of replicas.writeAt(asked)) load.track(collect(writing));
      due = now() + Math.max(hasLeaders ? reactsWithin / 2 : shortestPause, backoff * waited);
    }
    lastLeader = leader;
    await new Promise<void>((resolve) => {
      wake = resolve;
      void sleep(pollInterval).then(resolve);
    });
  }
  return acknowledged;
}

/**
 * Like `tryWrite`, but if no write succeeds and the promises limit outages, it stops the load and keeps trying for long
 * enough to prove an outage.
 */
export async function insistOnWrite(round: RoundState, among: readonly NodeId[]): Promise<Operation | undefined> {
  const write = await tryWrite(round, among);
  const limit = round.search.generation.replicas?.provesOutageAfter;
  if (write !== undefined || limit === undefined) return write;
  round.load.stop();
  await round.disruptions.settle();
  if (await endUnpromisedDelay(round)) {
    const onFastLinks = await tryWrite(round, among);
    if (onFastLinks !== undefined) {
      round.search.note(exemptionNote, 'unpromised-delay');
      return onFastLinks;
    }
  }
  await endBackoff(round.search, among, limit);
  return tryWrite(round, among, limit);
}

/** A round trip on slow links may exceed a timeout of the service. Resolves to whether there was such a delay. */
async function endUnpromisedDelay(round: RoundState): Promise<boolean> {
  const { search, slowLinks } = round;
  const tolerated = search.generation.replicas?.toleratedDelay ?? 0;
  if (slowLinks === undefined || slowLinks.by <= tolerated) return false;
  if (!runsWith('narrowExemptions', search.soFar().header)) return false;
  round.slowLinks = undefined;
  await slowLinks.heal();
  const reason = '`toleratedDelay` does not cover it';
  search.note(stepNote, `No write succeeds, so the delay of ${formatDuration(slowLinks.by)} ends: ${reason}.`);
  return true;
}

/** Waits for a write of the nodes that are present. If they are a connected majority that must serve but does not, the run gives up. */
export async function awaitWrite(round: RoundState): Promise<Operation | undefined> {
  const { search, disruptions, removal } = round;
  const { replicas, reactsWithin } = search.generation;
  const present = presentNodes(round);
  if (replicas?.electsLeader && present.length < majorityOf(search)) return tryWrite(round, present, reactsWithin);
  const limit = replicas?.provesOutageAfter;
  const areConnected = disruptions.active.every(({ kind, nemesis }) => kind === 'outage' && nemesis !== 'drip');
  const members = without(present, [removal?.node, search.damaged]).filter((node) => !hasExited(search, node));
  if (limit === undefined || members.length < majorityOf(search)) return tryWrite(round, present);
  if (!areConnected) {
    const despiteLinks = await tryWrite(round, present);
    if (despiteLinks === undefined) search.note(exemptionNote, 'broken-links');
    return despiteLinks;
  }
  // A node whose removal is in doubt need not serve, but may be the leader.
  const write = await insistOnWrite(round, present);
  return write ?? search.giveUp(`${members.join(', ')} acknowledged no write within ${formatDuration(limit)}`);
}

/**
 * Calls `awaitWrite`, and then reads that write at the partitioned and paused nodes. A deposed leader may answer with
 * stale data.
 */
export async function awaitWriteAndAskAbsent(round: RoundState): Promise<Operation | undefined> {
  const { search, disruptions, load } = round;
  const { replicas } = search.generation;
  const write = await awaitWrite(round);
  if (write === undefined || !replicas?.electsLeader) return write;
  const running = disruptions.active
    .filter(({ nemesis }) => nemesis === 'partition' || nemesis === 'pause')
    .flatMap(({ nodes }) => nodes);
  for (const node of replicas.readers.filter((reader) => running.includes(reader)))
    load.track(replicas.readNewest(node));
  return write;
}

export const hasExited = ({ soFar }: Search, node: NodeId): boolean => lastChangeOf(soFar(), node)?.kind === 'crashed';
