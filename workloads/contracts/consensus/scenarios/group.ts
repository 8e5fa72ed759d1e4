/** What the scenarios do with a consensus group: find its leader, commit a write, take nodes away, and read everything back. */
import { formatCount, formatDuration } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { InjectedFault, StepControls } from '#harness/core/model/steps';
import type { History, Invocation, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import type { RandomHook } from '#workloads/search/background';
import type { Given, Need } from '../../parts/definition.ts';
import { isOk, successesOf } from '../../parts/history.ts';
import { inBatches } from '../../parts/rows/rows.ts';
import { hasOnlyLists } from '../model.ts';
import type { Promises } from '../options.ts';
import { longestOutage, patienceOf } from '../rules/outages.ts';

/** The parts that the nodes play while one of them leads. */
export interface Roles {
  readonly leader: NodeId;
  readonly followers: readonly NodeId[];
  /** The most followers that the group can do without. */
  readonly spare: readonly NodeId[];
  /** The other followers. With the leader, they are a bare majority. */
  readonly needed: readonly NodeId[];
}

export interface Group extends StepControls {
  readonly promises: Promises;
  /** How long to wait for a leader. */
  readonly patience: Nanos;
  has(name: string): boolean;
  /** See `rejoinsAtOnce`. */
  readonly rejoinsAtOnce: boolean;
  /** Waits for this many election timeouts. */
  wait(timeouts: number): Promise<void>;
  except(nodes: readonly NodeId[]): readonly NodeId[];
  /** Commits a write, and then finds the only one of `among` that leads. Default: all nodes. */
  roles(among?: readonly NodeId[]): Promise<Roles>;
  /** Writes once, to a key that nothing else writes to. So a loss is never hidden by a later write. */
  write(node: NodeId): Promise<Operation>;
  read(node: NodeId, written: Operation): Promise<Operation>;
  /**
   * Writes to `among` until one write is acknowledged, or gives up. Meanwhile it reads the one before, which a new leader must know.
   * Default: all nodes.
   */
  commit(among?: readonly NodeId[]): Promise<Operation>;
  /** Keeps several writes in flight until the fault is in place, so that it follows an acknowledgement by moments. */
  whileWriting(node: NodeId, fault: () => Promise<InjectedFault>): Promise<InjectedFault>;
  /** Reads every key that has an acknowledged write. Returns a clause that says so. Default: at all nodes. */
  readBack(among?: readonly NodeId[]): Promise<string>;
  /** Reads the keys of these writes, each at any of `among`. */
  readAll(among: readonly NodeId[], writes: readonly Operation[]): Promise<unknown>;
  cutOff(nodes: readonly NodeId[]): Promise<InjectedFault>;
  /** Injects a fault of a process into several nodes at once. */
  onEach(nemesis: string, nodes: readonly NodeId[]): Promise<InjectedFault>;
  /** Kills the nodes, or cuts them off if they would come back without their data. */
  takeDown(nodes: readonly NodeId[]): Promise<InjectedFault>;
  /** Stretches the moments around an election. A round trip takes a tenth of the timeout, which disturbs no leader. */
  slowLinks(): Promise<InjectedFault>;
}

/** Each of these writes must be read back. */
const maxBurst = 150;
/** Only the search adds a node in two stages, or with an empty disk. */
export const rejoinsAtOnce: Need<unknown> = {
  text: 'a `join` that takes a node with its data in one stage, without `addLearner` and `newMember`',
  isMet: ({ has, service }) => !has('addLearner') && !service.changes?.includes('newMember'),
};

/** `commit` waits this many times the longest outage, so that a busy host cannot explain its failure. */
export const outageMargin = 1.25;

/** In election timeouts. See `backsOff`. */
const eagerTimeouts = 3;

/**
 * @param action `write` or `append`
 * @param backsOff a group that does not serve soon gets few requests, so that they cannot overload it while it recovers
 */
export function groupOf(controls: StepControls, given: Given<Promises>, action: string, backsOff = false): Group {
  const { cluster, clientNodes, random, inject, send, sleep, within, now, soFar } = controls;
  const { promises } = given;
  const { electionTimeout } = promises;
  const patience = patienceOf(promises);
  const readInterval = Math.max(milliseconds(25), electionTimeout / 25);
  const eagerFor = backsOff ? eagerTimeouts * electionTimeout : patience;
  const role = cluster.roles[clientNodes[0] as NodeId] as string;
  let keys = 0;
  let lastCommitted: Operation | undefined;

  const group: Group = {
    ...controls,
    promises,
    patience,
    has: given.has,
    rejoinsAtOnce: rejoinsAtOnce.isMet(given),
    wait: (timeouts) => sleep(timeouts * electionTimeout),
    except: (nodes) => clientNodes.filter((node) => !nodes.includes(node)),
    async roles(among = clientNodes) {
      const { returnedAt = 0 } = await group.commit(among);
      const leader = await within(patience, () => {
        // The split-brain check believes a leader only after two samples.
        const samples = controls.soFar().observations.filter(({ at }) => at >= returnedAt);
        const leads = (node: NodeId): boolean =>
          samples
            .filter((sample) => sample.node === node)
            .slice(-2)
            .filter((sample) => sample.leads).length === 2;
        const leaders = among.filter(leads);
        return leaders.length === 1 && leaders[0];
      });
      if (leader === undefined) return noLeader(group);
      const followers = random.shuffle(group.except([leader]));
      const spareCount = Math.floor(followers.length / 2);
      return { leader, followers, spare: followers.slice(0, spareCount), needed: followers.slice(spareCount) };
    },
    write: (node) => send({ action, key: `s${++keys}`, input: keys, node }),
    read: (node, written) => send({ ...readOf(soFar(), written), node }),
    async commit(among = clientNodes) {
      const answered: Operation[] = [];
      const start = now();
      const longest = outageMargin * longestOutage(given);
      for (let round = 0; !answered.some(isOk) && now() - start < longest; round++) {
        for (const node of among) {
          if (lastCommitted !== undefined) void group.read(node, lastCommitted);
          if (round % 2 === 0) void group.write(node).then((write) => answered.push(write));
        }
        await within(now() - start < eagerFor ? readInterval : electionTimeout / 2, () => answered.some(isOk));
      }
      lastCommitted = answered.find(isOk);
      return (
        lastCommitted ?? controls.giveUp(`${names(among)} acknowledged no write within ${formatDuration(longest)}`)
      );
    },
    async whileWriting(node, fault) {
      let left = maxBurst;
      const writer = async (): Promise<void> => {
        while (left > 0) {
          left--;
          const write = await group.write(node);
          if (!isOk(write)) return;
        }
      };
      void Promise.all([writer(), writer()]);
      await group.write(node);
      return fault().finally(() => {
        left = 0;
      });
    },
    async readBack(among = clientNodes) {
      await group.commit(among);
      const writes = onePerKey(successesOf(soFar(), action));
      await group.readAll(among, writes);
      return `${formatCount(writes.length)} keys were read back`;
    },
    async readAll(among, writes) {
      const [first] = writes;
      if (backsOff && first !== undefined) {
        const isRead = await tryRead(group, among, first);
        if (!isRead) await group.commit(among);
      }
      await inBatches(writes, (write) => readAtAny(group, among, write));
    },
    cutOff: (side) => inject('partition', { side, role }),
    async onEach(nemesis, nodes) {
      if (nodes.length === clientNodes.length) return inject(nemesis, { target: 'all', role });
      const faults = await Promise.all(nodes.map((target) => inject(nemesis, { target })));
      return { since: now(), heal: async () => void (await Promise.all(faults.map(({ heal }) => heal()))) };
    },
    takeDown: (nodes) => (promises.survives === 'nothing' ? group.cutOff(nodes) : group.onEach('kill', nodes)),
    slowLinks: () => inject('slow', { target: 'all', role, meanMs: electionTimeout / 20e6, jitterMs: 0 }),
  };
  return group;
}

export const onePerKey = (writes: readonly Operation[]): Operation[] => [
  ...new Map(writes.map((write) => [write.key, write])).values(),
];

export const readOf = (history: History, { action, key = '' }: Operation): Invocation => ({
  action: action === 'append' && !hasOnlyLists(history) ? 'list' : 'read',
  key,
  input: null,
});

/** A node may take a snapshot at any time. */
export function snapshotHooks({ has, hook, random, clientNodes }: Group): RandomHook[] {
  return has('snapshot') ? [() => hook({ action: 'snapshot', input: null, node: random.pick(clientNodes) })] : [];
}

export const names = (nodes: readonly NodeId[]): string => nodes.toSorted().join(', ');

/** A node that is still catching up may take long to answer, so the first success is enough to go on. */
async function tryRead(
  { within, patience, read }: Group,
  among: readonly NodeId[],
  written: Operation,
): Promise<boolean> {
  async function readOrReject(node: NodeId): Promise<true> {
    const answer = await read(node, written);
    return isOk(answer) ? true : Promise.reject();
  }
  const isRead = await within(patience, () => Promise.any(among.map(readOrReject)).catch(() => false));
  return isRead === true;
}

async function readAtAny(group: Group, among: readonly NodeId[], written: Operation): Promise<void> {
  const { patience, giveUp } = group;
  const isRead = await tryRead(group, among, written);
  if (isRead) return;
  // This shows whether the majority has stopped serving altogether.
  await group.commit(among);
  giveUp(`no read of ${written.key} succeeded within ${formatDuration(patience)}`);
}

/** @throws Refusal if `leads` has never told the nodes apart, which would be the same in every scenario */
function noLeader({ soFar, clientNodes, giveUp, patience }: Group): never {
  const samples = soFar().observations.filter(({ node }) => clientNodes.includes(node));
  const claims = samples.filter(({ leads }) => leads !== undefined).length;
  const sawAll = clientNodes.every((node) => samples.some((sample) => sample.node === node));
  if (sawAll && (claims === 0 || claims === samples.length)) {
    const extent = claims === 0 ? 'never true for any' : 'always true for every';
    throw new Refusal(
      `Writes succeed, but \`leads\` was ${extent} node. \`consensus\` needs one leader to aim its faults at.`,
      "Check `inspect` and `leads`. If the service has no leader, as with leaderless Paxos, use `quorum` with `consistency: 'linearizable'`.",
    );
  }
  return giveUp(`\`leads\` did not show exactly one leader within ${formatDuration(patience)}`);
}
