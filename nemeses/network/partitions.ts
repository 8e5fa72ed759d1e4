/**
 * Repeatedly isolates the leader until another is elected, then heals and isolates the new one. Some bugs only appear
 * when a former leader is re-elected, which takes many leader changes in a short time.
 *
 * With four or more nodes, the leader keeps up to half of the cluster on its side in one of every four isolations, which exposes
 * a quorum that is too small. After the fourth comes a random shape of `partition`, such as a bridge or a ring.
 *
 * After measuring how long an election takes, it also delays packets by a fraction of that time and separates two of
 * the remaining nodes, so that both run for the same term without knowing of each other. If no leader can be found, it
 * uses only random shapes, alternating between short and long ones.
 *
 * Between partitions, short one-way cuts drop the packets that the leader sends. Requests then take effect but their replies
 * are lost, which exposes retries that are applied twice. Without a leader it cuts a random node, in one direction after the
 * other.
 *
 * To expose stale reads, the old leader must be asked after the new one has accepted writes. Every fourth isolation therefore
 * lasts until blocked clients have timed out, and during the next one, clients pause until the election is over.
 *
 * - `role`: Only partition nodes with this role, or the replicas of this service. Default: any role.
 * - `clientTimeoutMs`: How long clients wait for a response, in milliseconds. Default: 2,000.
 */
import type { ActiveFault, FaultContext } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject, Nanos, NodeId } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { durationOption } from '../options.ts';
import { awaitOnHeal, candidates, primaryOf, skipUnknownRole, sleepUnlessOver } from '../select-nodes.ts';
import { deaf, mute, separate } from './grudge.ts';
import { partition } from './partition.ts';

const ms: Nanos = 1_000_000;
const pollInterval: Nanos = 30 * ms;
/** How long to wait for a leader after 0, 1 and more consecutive misses. */
const leaderTimeouts: readonly Nanos[] = [1000 * ms, 3000 * ms, 300 * ms];
const longestElection: Nanos = 5000 * ms;
const replyLossInterval: Nanos = 6000 * ms;

export const partitions = defineNemesis({
  name: 'partitions',
  about: 'repeatedly isolates the leader, alone or with a minority, until another one is elected',
  needs: ['cut', 'slow'],
  options: ['role', 'clientTimeoutMs'],
  async inject(context, options) {
    if (skipUnknownRole(context, options)) return undefined;
    const nodes = candidates(context.cluster, options);
    const clientTimeout = durationOption(options, 'clientTimeoutMs', 2000);
    if (nodes.length < 2) {
      context.skip('a single node has no links to other nodes');
      return undefined;
    }
    context.record(nodes, 'isolating each new leader');
    // Start the first cut before returning, to provide the fault's evidence.
    const first = await startReplyLoss(context, nodes, await findLeader(context, nodes, 0));
    return awaitOnHeal(partitionRepeatedly(context, options, first, clientTimeout));
  },
});

interface ActivePartition {
  readonly faults: readonly ActiveFault[];
  /** The packet delay that accompanies the partition. */
  readonly slowdown?: ActiveFault | undefined;
  readonly since: Nanos;
}

async function partitionRepeatedly(
  context: FaultContext,
  options: JsonObject,
  finishFirstReplyLoss: () => Promise<void>,
  clientTimeout: Nanos,
): Promise<void> {
  const { cluster, load, over } = context;
  const nodes = candidates(cluster, options);
  await finishFirstReplyLoss();
  let lastReplyLoss = cluster.now();
  let extraReplyLosses = 0;
  let election: Nanos | undefined;
  let misses = 0;
  let turns = 0;
  for (;;) {
    // Only a cluster that has had a leader is worth the long wait.
    const leader = await findLeader(context, nodes, turns === 0 && misses > 0 ? 2 : misses);
    if (over()) return;
    if (extraReplyLosses > 0 || cluster.now() - lastReplyLoss >= replyLossInterval) {
      extraReplyLosses--;
      const finish = await startReplyLoss(context, nodes, leader);
      await finish();
      lastReplyLoss = cluster.now();
      continue;
    }
    const turn = turns % 5;
    // Two equal halves elect no leader, so an even cluster is split later, when the length of an election is known.
    const companions = turn === (nodes.length % 2 === 1 ? 0 : 2) ? Math.floor(nodes.length / 2) - 1 : 0;
    const { faults, slowdown, since } = await (leader === undefined || turn === 4
      ? startRandomShape(context, options)
      : startIsolation(context, nodes, leader, companions, election));
    if (leader !== undefined) turns++;
    misses = leader === undefined ? misses + 1 : 0;
    if (leader === undefined) {
      // Every second partition is about as long as Maelstrom's, so that nodes and clients time out.
      await (misses % 2 === 1 ? sleep(context, 1000, 2000) : sleep(context, 5000, 15_000));
    } else if (turn === 4) {
      // Long enough for a side without the leader to elect its own.
      await sleepUnlessOver(context, election ?? 0, pollInterval);
      await sleep(context, 500, 1000);
    } else {
      // Requests during the election would block their clients. A leader that is never replaced gets no such pause.
      const pausesClients = turn === 1 && election !== undefined && load.can.has('herd');
      const pause = pausesClients ? await context.inflict(load.hush()) : undefined;
      const limit = election === undefined ? longestElection : Math.min(longestElection, 3 * election);
      const next = await waitForLeader(context, since, limit, leader);
      // Keep the minimum. The packet delay is derived from it and lengthens elections, which would feed back.
      if (next !== undefined) election = Math.min(election ?? Infinity, cluster.now() - since);
      // A leader that is never replaced has no elections to get wrong, but the other nodes retry their requests.
      if (election === undefined) extraReplyLosses = 3;
      // Let both sides accept as many requests as possible, although one side cannot commit them.
      await slowdown?.heal();
      await pause?.heal();
      const untilTimeouts = turn === 0 ? since + clientTimeout + 300 * ms - cluster.now() : 0;
      // Slow elections leave time for few isolations, so each must give the clients more attempts.
      const overlap = turn < 2 ? Math.min((election ?? 0) / 2, 1200 * ms) : 0;
      await sleepUnlessOver(context, Math.max(untilTimeouts, Math.round(overlap)), pollInterval);
      await sleep(context, 300, 900);
    }
    for (const active of [...faults].reverse()) await active.heal();
    await sleep(context, 100, 700);
  }
}

/**
 * Starts a one-way cut, and returns the function that completes it. A short cut is enough for any retry timeout, because the
 * retry may also come after the heal.
 */
async function startReplyLoss(
  context: FaultContext,
  nodes: readonly NodeId[],
  leader: NodeId | undefined,
): Promise<() => Promise<void>> {
  const { cluster, random, inflict, over } = context;
  const node = leader ?? random.pick(nodes);
  const healSoon = async (cut: ActiveFault): Promise<void> => {
    await sleep(context, 250, 500);
    await cut.heal();
    await sleep(context, 300, 700);
  };
  const muted = await inflict(cluster.inject({ kind: 'cut', grudge: mute(node, nodes) }));
  return async () => {
    await healSoon(muted);
    if (leader !== undefined || over()) return;
    await healSoon(await inflict(cluster.inject({ kind: 'cut', grudge: deaf(node, nodes) })));
  };
}

async function startRandomShape(context: FaultContext, options: JsonObject): Promise<ActivePartition> {
  const { cluster, random } = context;
  const faults: ActiveFault[] = [];
  const inflict = async (pending: Promise<ActiveFault>): Promise<ActiveFault> => {
    const active = await context.inflict(pending);
    faults.push(active);
    return active;
  };
  const count = candidates(cluster, options).length;
  const shapes = ['halves', 'isolate-random', 'one-way', ...(count > 3 ? ['majorities-ring', 'bridge'] : [])];
  const shape = count < 3 ? 'halves' : random.pick(shapes);
  await partition.inject({ ...context, inflict, record: () => {} }, { shape, ...defined({ role: options.role }) });
  return { faults, since: cluster.now() };
}

/** @param companions the number of nodes that stay connected to the leader */
async function startIsolation(
  { cluster, random, inflict }: FaultContext,
  nodes: readonly NodeId[],
  leader: NodeId,
  companions: number,
  election: Nanos | undefined,
): Promise<ActivePartition> {
  const others = random.shuffle(nodes.filter((node) => node !== leader));
  const grudge = new Map(separate([[leader, ...others.slice(0, companions)], others.slice(companions)]));
  let slowdown: ActiveFault | undefined;
  if (companions === 0 && election !== undefined && random.chance(0.7)) {
    const [rivalA, rivalB, ...voters] = others as [NodeId, NodeId, ...NodeId[]];
    // In a cluster of three, the two remaining nodes must stay connected to elect a leader.
    const rivals = voters.length > 1;
    if (rivals) {
      grudge.set(rivalA, [leader, rivalB]);
      grudge.set(rivalB, [leader, rivalA]);
    }
    // Delayed nodes rarely win an election, which gives both rivals time to become candidates.
    const delay = Math.round(election / (rivals ? 4 : 8));
    slowdown = await inflict(
      cluster.inject({ kind: 'slow', nodes: rivals ? voters : nodes, mean: delay, jitter: delay }),
    );
  }
  const cut = await inflict(cluster.inject({ kind: 'cut', grudge }));
  return { faults: slowdown === undefined ? [cut] : [slowdown, cut], slowdown, since: cluster.now() };
}

const sleep = (context: FaultContext, minMs: number, maxMs: number): Promise<void> =>
  sleepUnlessOver(context, context.random.int(minMs * ms, maxMs * ms), pollInterval);

/** @param misses the number of consecutive partitions for which no leader was found */
const findLeader = async (
  context: FaultContext,
  nodes: readonly NodeId[],
  misses: number,
): Promise<NodeId | undefined> =>
  nodes.length < 3 ? undefined : waitForLeader(context, undefined, leaderTimeouts[Math.min(misses, 2)] as Nanos);

/** Waits up to `limit` for a leader other than `except`. `since` is passed to `primaryOf`. */
async function waitForLeader(
  { cluster, over }: FaultContext,
  since: Nanos | undefined,
  limit: Nanos,
  except?: NodeId,
): Promise<NodeId | undefined> {
  const end = cluster.now() + limit;
  while (!over()) {
    const found = await primaryOf(cluster, since, except);
    if (found !== undefined) return found;
    if (cluster.now() >= end) return undefined;
    await cluster.sleep(pollInterval);
  }
  return undefined;
}
