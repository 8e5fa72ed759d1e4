/**
 * Repeatedly isolates the leader until another is elected, then heals and isolates the new one. Some bugs only appear
 * when a former leader is re-elected, which takes many leader changes in a short time.
 *
 * After measuring how long an election takes, it also delays packets by a fraction of that time and separates two of
 * the remaining nodes, so that both run for the same term without knowing of each other. If no leader can be found, it
 * uses random shapes of `partition`, alternating between short and long ones.
 *
 * - `role`: Only partition nodes with this role, or the replicas of this service. Default: any role.
 */
import type { ActiveFault, FaultContext } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../../harness/core/model/types.ts';
import { awaitOnHeal, candidates, primaryOf, sleepUnlessOver } from '../select-nodes.ts';
import { separate } from './grudge.ts';
import { partition } from './partition.ts';

const ms: Nanos = 1_000_000;
const pollInterval: Nanos = 30 * ms;
/** How long to wait for a leader after 0, 1 and more consecutive misses. */
const leaderTimeouts: readonly Nanos[] = [1000 * ms, 3000 * ms, 300 * ms];
const longestElection: Nanos = 5000 * ms;

export const partitions = defineNemesis({
  name: 'partitions',
  about: 'repeatedly isolates the leader until another one is elected',
  needs: ['cut', 'slow'],
  options: ['role'],
  async inject(context, options) {
    const nodes = candidates(context.cluster, options);
    if (nodes.length < 2) {
      context.skip('a single node has no links to other nodes');
      return undefined;
    }
    context.record(nodes, 'isolating each new leader');
    // Start the first partition before returning, to provide the fault's evidence.
    return awaitOnHeal(partitionRepeatedly(context, await startPartition(context, nodes, undefined, 0), nodes));
  },
});

interface ActivePartition {
  readonly faults: readonly ActiveFault[];
  /** The packet delay that accompanies the partition. */
  readonly slowdown?: ActiveFault | undefined;
  /** The isolated leader, if one was found. */
  readonly deposed?: NodeId;
  readonly since: Nanos;
}

async function partitionRepeatedly(
  context: FaultContext,
  first: ActivePartition,
  nodes: readonly NodeId[],
): Promise<void> {
  const { cluster, random, over } = context;
  const sleep = (min: number, max: number): Promise<void> =>
    sleepUnlessOver(context, random.int(min * ms, max * ms), pollInterval);
  let current = first;
  let election: Nanos | undefined;
  let misses = first.deposed === undefined ? 1 : 0;
  while (!over()) {
    const { deposed, since } = current;
    if (deposed === undefined) {
      // Every second partition is about as long as Maelstrom's, so that nodes and clients time out.
      await (misses % 2 === 1 ? sleep(1000, 2000) : sleep(5000, 15_000));
    } else {
      const limit = election === undefined ? longestElection : Math.min(longestElection, 3 * election);
      const next = await waitForLeader(context, since, limit, deposed);
      // Keep the minimum. The packet delay is derived from it and lengthens elections, which would feed back.
      if (next !== undefined) election = Math.min(election ?? Infinity, cluster.now() - since);
      // Let both sides accept as many requests as possible, although one side cannot commit them.
      await current.slowdown?.heal();
      await sleep(300, 900);
    }
    for (const active of [...current.faults].reverse()) await active.heal();
    await sleep(100, 700);
    if (over()) return;
    current = await startPartition(context, nodes, election, misses);
    misses = current.deposed === undefined ? misses + 1 : 0;
  }
}

async function startPartition(
  context: FaultContext,
  nodes: readonly NodeId[],
  election: Nanos | undefined,
  misses: number,
): Promise<ActivePartition> {
  const { cluster, random } = context;
  const wait = leaderTimeouts[Math.min(misses, 2)] as Nanos;
  const leader = nodes.length < 3 ? undefined : await waitForLeader(context, undefined, wait);
  const faults: ActiveFault[] = [];
  const inflict = async (pending: Promise<ActiveFault>): Promise<ActiveFault> => {
    const active = await context.inflict(pending);
    faults.push(active);
    return active;
  };
  if (leader === undefined) {
    const shapes = ['halves', 'isolate-random', 'one-way', ...(nodes.length > 3 ? ['majorities-ring', 'bridge'] : [])];
    const shape = nodes.length < 3 ? 'halves' : random.pick(shapes);
    await partition.inject({ ...context, inflict, record: () => {} }, { shape });
    return { faults, since: cluster.now() };
  }
  const others = random.shuffle(nodes.filter((node) => node !== leader));
  const grudge = new Map(separate([[leader], others]));
  let slowdown: ActiveFault | undefined;
  if (election !== undefined && random.chance(0.7)) {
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
  await inflict(cluster.inject({ kind: 'cut', grudge }));
  return { faults, slowdown, deposed: leader, since: cluster.now() };
}

/** Waits up to `limit` for a leader other than `except`. `since` is passed to `primaryOf`. */
async function waitForLeader(
  { cluster, over }: FaultContext,
  since: Nanos | undefined,
  limit: Nanos,
  except?: NodeId,
): Promise<NodeId | undefined> {
  const end = cluster.now() + limit;
  while (!over()) {
    const found = await primaryOf(cluster, since);
    if (found !== undefined && found !== except) return found;
    if (cluster.now() >= end) return undefined;
    await cluster.sleep(pollInterval);
  }
  return undefined;
}
