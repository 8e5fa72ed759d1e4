/** What the scenarios do with a consensus group: find its leader, commit a write, take nodes away, and read everything back. */
import { formatCount, formatDuration } from '../../../harness/core/measure/format.ts';
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { InjectedFault, StepControls } from '../../../harness/core/model/steps.ts';
import type { Nanos, NodeId, Operation } from '../../../harness/core/model/types.ts';
import { isOk } from '../parts/history.ts';
import type { Promises } from './options.ts';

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
  /** How long to wait for a leader: ten elections, and time to reconnect. */
  readonly patience: Nanos;
  /** The time between two attempts of `commit`. */
  readonly retryInterval: Nanos;
  /** Waits for this many election timeouts. */
  wait(timeouts: number): Promise<void>;
  except(nodes: readonly NodeId[]): readonly NodeId[];
  /** Commits a write, and then finds the only one of `among` that leads. Default: all nodes. */
  roles(among?: readonly NodeId[]): Promise<Roles>;
  /** Writes once, to a key that nothing else writes to. So a loss is never hidden by a later write. */
  write(node: NodeId): Promise<Operation>;
  read(node: NodeId, written: Pick<Operation, 'key'>): Promise<Operation>;
  /** Writes to `among` until one write is acknowledged. Meanwhile it reads the one before, which a new leader must know. */
  tryCommit(among: readonly NodeId[]): Promise<Operation | undefined>;
  /** The same, but gives up. Default: all nodes. */
  commit(among?: readonly NodeId[]): Promise<Operation>;
  /** Keeps several writes in flight until the fault is in place, so that it follows an acknowledgement by moments. */
  whileWriting(node: NodeId, fault: () => Promise<InjectedFault>): Promise<InjectedFault>;
  /** Reads every key that has an acknowledged write. Returns a clause that says so. Default: at all nodes. */
  readBack(among?: readonly NodeId[]): Promise<string>;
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

/** @param action `write` or `append` */
export function groupOf(controls: StepControls, promises: Promises, action: string): Group {
  const { cluster, clientNodes, random, inject, send, sleep, until, now } = controls;
  const { electionTimeout, failoverWithin = 0 } = promises;
  const patience = Math.max(10 * electionTimeout, 2 * failoverWithin) + seconds(10);
  const readInterval = Math.max(milliseconds(25), electionTimeout / 25);
  const role = cluster.roles[clientNodes[0] as NodeId] as string;
  let keys = 0;
  let lastCommitted: Operation | undefined;

  const group: Group = {
    ...controls,
    promises,
    patience,
    retryInterval: 2 * readInterval,
    wait: (timeouts) => sleep(timeouts * electionTimeout),
    except: (nodes) => clientNodes.filter((node) => !nodes.includes(node)),
    async roles(among = clientNodes) {
      const { returnedAt = 0 } = await group.commit(among);
      const leader = await until(patience, '`leads` did not show exactly one leader', () => {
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
      const followers = random.shuffle(group.except([leader]));
      const spareCount = Math.floor(followers.length / 2);
      return { leader, followers, spare: followers.slice(0, spareCount), needed: followers.slice(spareCount) };
    },
    write: (node) => send({ action, key: `s${++keys}`, input: keys, node }),
    read: (node, { key = '' }) => send({ action: 'read', key, input: null, node }),
    async tryCommit(among) {
      const answered: Operation[] = [];
      for (let round = 0, deadline = now() + patience; !answered.some(isOk) && now() < deadline; round++) {
        for (const node of among) {
          if (lastCommitted !== undefined) void group.read(node, lastCommitted);
          if (round % 2 === 0) void group.write(node).then((write) => answered.push(write));
        }
        await controls.within(readInterval, () => answered.some(isOk));
      }
      lastCommitted = answered.find(isOk) ?? lastCommitted;
      return answered.find(isOk);
    },
    commit: async (among = clientNodes) => (await group.tryCommit(among)) ?? noCommit(group, among),
    async whileWriting(node, fault) {
      let left = maxBurst;
      const writer = async (): Promise<void> => {
        while (left-- > 0 && isOk(await group.write(node)));
      };
      void Promise.all([writer(), writer()]);
      await group.write(node);
      return fault().finally(() => {
        left = 0;
      });
    },
    async readBack(among = clientNodes) {
      await group.commit(among);
      const writes = controls.soFar().operations.filter((one) => one.action === action && isOk(one));
      const unread = [...new Map(writes.map((write) => [write.key, write])).values()];
      const total = unread.length;
      while (unread.length > 0) await Promise.all(unread.splice(0, 8).map((write) => readAtAny(group, among, write)));
      return `${formatCount(total)} keys were read back`;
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

export const noCommit = ({ giveUp, patience }: Group, among: readonly NodeId[]): never =>
  giveUp(`${names(among)} acknowledged no write within ${formatDuration(patience)}`);

export const names = (nodes: readonly NodeId[]): string => nodes.toSorted().join(', ');

/** A node that is still catching up may take long to answer, so the first success is enough to go on. */
function readAtAny({ until, patience, read }: Group, among: readonly NodeId[], written: Operation): Promise<boolean> {
  return until(patience, `no read of ${written.key} succeeded`, () =>
    Promise.any(among.map(async (node) => isOk(await read(node, written)) || Promise.reject())).catch(() => false),
  );
}
