/**
 * Stages the failovers that random faults rarely produce, one after another. Clients wait, and send bursts of requests at the
 * critical moments, such as right after an election, when the old primary may still be serving.
 *
 * The primary is isolated, with and without a restart of the majority, or paused with acknowledgements in its queue. A replica
 * is isolated. Writes take so long that clients retry them. Writes on a bare majority meet a power failure, late messages or a
 * lost disk. An old primary returns with a longer log than its successor's.
 *
 * Options:
 * - `leaseMs`: the primary's lease in milliseconds, which sets the pace. Default: 300.
 */
import type { ActiveFault, FaultContext, FaultSpec } from '../../../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../../../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../../../../harness/core/model/types.ts';
import { deaf, separate } from '../../../../nemeses/network/grudge.ts';
import { durationOption } from '../../../../nemeses/options.ts';
import { awaitOnHeal, primaryOf, recordNotStaged } from '../../../../nemeses/select-nodes.ts';
import { reference } from '../settings.ts';

/** What a stage can do. Times are in leases, and faults that are still active are healed when the stage ends. */
interface Stage {
  readonly lease: Nanos;
  readonly primary: NodeId;
  /** The primary and as many replicas as leaves the rest a majority. */
  readonly minority: readonly NodeId[];
  readonly majority: readonly NodeId[];
  readonly nodes: readonly NodeId[];
  inject(fault: FaultSpec): Promise<ActiveFault>;
  partition(...groups: readonly (readonly NodeId[])[]): Promise<ActiveFault>;
  restart(kind: 'power' | 'wipe', nodes: readonly NodeId[]): Promise<void>;
  heal(): Promise<void>;
  wait(leases: number): Promise<void>;
  /** Lets clients send this many requests at once, and waits a moment for the responses. */
  burst(requests?: number): Promise<void>;
  /** Waits until one of the nodes is primary, for at most `leases`. Default: 4. */
  election(among: readonly NodeId[], leases?: number): Promise<NodeId | undefined>;
}

/** The second burst finds the writes of the first one acknowledged. */
async function serveAfterElection(stage: Stage, among = stage.majority): Promise<void> {
  await stage.election(among);
  await stage.burst();
  await stage.burst();
}

/** Of the next majority, only the first node gets the writes. */
async function writeToBareMajority(stage: Stage, ...faults: readonly FaultSpec[]): Promise<void> {
  await stage.partition(stage.minority, stage.majority.slice(1));
  for (const fault of faults) await stage.inject(fault);
  await stage.burst();
}

/** A node loses writes that it has not synced, and then forms a majority with the nodes that never got them. */
const powerDuringSync = (pick: (stage: Stage) => NodeId) => async (stage: Stage) => {
  const slow = pick(stage);
  const survivors = [slow, ...stage.majority.slice(1)];
  await writeToBareMajority(stage, { kind: 'disk-slow', nodes: [slow], by: stage.lease / 5 });
  await stage.restart('power', stage.nodes);
  await stage.heal();
  await stage.partition(
    survivors,
    stage.nodes.filter((node) => !survivors.includes(node)),
  );
  // This delays the new primary's first commit.
  await stage.inject({ kind: 'disk-slow', nodes: survivors, by: stage.lease / 8 });
  await serveAfterElection(stage, survivors);
};

const stages: readonly ((stage: Stage) => Promise<void>)[] = [
  async function isolatedPrimary(stage) {
    // The others still hear from the primary, so they must not vote for the one that does not.
    await stage.partition(stage.minority, stage.majority.slice(0, 1));
    await stage.election(stage.majority, 2);
    await stage.partition(stage.minority, stage.majority);
    await serveAfterElection(stage);
  },
  async function restartedVoters(stage) {
    await stage.partition(stage.minority, stage.majority);
    await stage.restart('power', stage.majority);
    await serveAfterElection(stage);
  },
  async function pausedPrimary(stage) {
    const held = await stage.inject({ kind: 'hold', grudge: deaf(stage.primary, stage.nodes) });
    await stage.wait(0.4);
    const paused = await stage.inject({ kind: 'pause', nodes: [stage.primary] });
    await held.heal();
    await stage.wait(0.01);
    await stage.partition(stage.minority, stage.majority);
    await serveAfterElection(stage);
    await paused.heal();
    await stage.wait(0.1);
  },
  async function isolatedReplica(stage) {
    const [replica, ...others] = stage.majority;
    // Writes renew the replica's read lease, so that all of it is left.
    await stage.burst(6);
    await stage.partition([replica as NodeId], [...stage.minority, ...others]);
    await stage.wait(0.4);
    for (let count = 0; count < 5; count++) await stage.burst();
  },
  async function retriedWrites(stage) {
    // Clients send a write again after two leases.
    await stage.inject({ kind: 'disk-slow', nodes: stage.nodes, by: 2.6 * stage.lease });
    await stage.burst(6);
    await stage.wait(2);
  },
  powerDuringSync(({ primary }) => primary),
  async function lateEntries(stage) {
    await writeToBareMajority(stage, { kind: 'redelivery', nodes: [stage.primary], share: 1, within: stage.lease / 8 });
    await stage.wait(0.05);
    await stage.partition(stage.minority, stage.majority);
    await serveAfterElection(stage);
  },
  powerDuringSync(({ majority }) => majority[0] as NodeId),
  async function lostCopy(stage) {
    const wiped = stage.majority[0] as NodeId;
    await writeToBareMajority(stage);
    await stage.restart('wipe', [wiped]);
    // The wiped node may hear from its peers, but has no time to catch up.
    await stage.inject({ kind: 'slow', nodes: [wiped], mean: stage.lease / 8, jitter: 0 });
    await stage.wait(0.8);
    await stage.partition(stage.minority, stage.majority);
    await serveAfterElection(stage);
  },
  async function longerLog(stage) {
    // Without any majority, the clients give up, so their writes stay in the old primary's log only.
    const apart = await stage.partition(...stage.nodes.map((node) => [node]));
    await stage.burst(24);
    await stage.wait(4);
    const old = await stage.partition(stage.minority, stage.majority);
    await apart.heal();
    const successor = await stage.election(stage.majority);
    if (successor === undefined) return;
    await stage.burst(4);
    await stage.wait(0.4);
    const others = stage.nodes.filter((node) => node !== successor);
    await stage.partition([successor], others);
    await old.heal();
    await serveAfterElection(stage, others);
  },
];

export const stagedFailovers = defineNemesis({
  name: 'staged-failovers',
  about: 'stages rare failovers one after another, and sends bursts of requests at the critical moments',
  needs: ['cut', 'hold', 'slow', 'pause', 'power', 'wipe', 'disk-slow', 'redelivery', 'herd'],
  options: ['leaseMs'],
  async inject(context, options) {
    const { cluster, load } = context;
    const lease = durationOption(options, 'leaseMs', reference.leaseMs);
    if (cluster.nodes.length < 3) {
      context.skip(`a failover needs at least 3 nodes (found ${cluster.nodes.length})`);
      return undefined;
    }
    context.record(cluster.nodes, 'staged failovers');
    const herd = await load.gather(load.clients, lease);
    await context.inflict(Promise.resolve(herd));
    return awaitOnHeal(runStages(context, lease, herd.go));
  },
});

async function runStages(context: FaultContext, lease: Nanos, go: (requests: number) => Promise<void>): Promise<void> {
  const { cluster, random, over } = context;
  const { nodes } = cluster;
  const active: ActiveFault[] = [];
  const wait = (leases: number): Promise<void> => cluster.sleep(Math.round(leases * lease));
  const inject: Stage['inject'] = async (fault) => {
    const injected = await context.inflict(cluster.inject(fault));
    active.push(injected);
    return injected;
  };
  const election: Stage['election'] = async (among, leases = 4) => {
    for (const until = cluster.now() + leases * lease; cluster.now() < until && !over(); await wait(0.04))
      for (const node of among) if ((await cluster.inspect(node))?.leads !== undefined) return node;
    return undefined;
  };
  const actions = {
    inject,
    election,
    wait,
    partition: (...groups) => inject({ kind: 'cut', grudge: separate(groups) }),
    restart: async (kind, targets) => void (await (await inject({ kind, nodes: targets })).heal()),
    async heal() {
      for (const fault of active.splice(0)) await fault.heal();
    },
    async burst(requests = 12) {
      await go(requests);
      await wait(0.08);
    },
  } satisfies Partial<Stage>;

  let hasStaged = false;
  for (let turn = random.int(0, stages.length - 1); !over(); turn++) {
    // Let the nodes catch up, and the clients complete their requests.
    await wait(1.5);
    await election(nodes);
    const primary = await primaryOf(cluster);
    const areComplete = await Promise.all(nodes.map((node) => cluster.hasCaughtUp?.(node)));
    if (primary === undefined || areComplete.includes(false) || over()) continue;
    const replicas = random.shuffle(nodes.filter((node) => node !== primary));
    const majority = replicas.splice(0, Math.floor(nodes.length / 2) + 1);
    await stages[turn % stages.length]?.({
      ...actions,
      lease,
      nodes,
      primary,
      majority,
      minority: [primary, ...replicas],
    });
    await actions.heal();
    hasStaged = true;
  }
  if (!hasStaged) await recordNotStaged(context, 'no leader with up-to-date replicas was found; check `leads`');
}
