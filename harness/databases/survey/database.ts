/** Turns a cluster into what its tests need: who does what, where the data is, and the advice with its lines. */
import { mapValues, omit, uniqBy } from 'es-toolkit';
import type { Coordinators, DatabaseLayout } from '../../core/model/database.ts';
import type { Examination, ExaminedProcess } from '../../core/model/stack/examination.ts';
import type { SystemContainer } from '../../core/model/target.ts';
import type { NodeId } from '../../core/model/types.ts';
import { majorityAmong } from '../../core/search/groups.ts';
import { defined } from '../../core/util/defined.ts';
import { groupsOf, without } from '../../core/util/groups.ts';
import type { Instance, Plan, Remedy, Writes } from '../family.ts';
import type { FoundDatabase, FoundPort, Storage } from '../found.ts';
import type { Entered } from './access.ts';
import { type Cluster, membersOf, nodesOf } from './clusters.ts';
import type { Locate } from './places.ts';
import type { OpenStack } from './stack.ts';
import { adviceOnVolume, dataVolumesOf, storageOf } from './storage.ts';
import type { Surroundings } from './surroundings.ts';
import type { Settled } from './wait.ts';

export interface Planned extends Cluster {
  readonly writes: Writes;
  readonly plan: Plan;
  readonly storage: Readonly<Record<NodeId, Storage>>;
}

const noProcess: ExaminedProcess = { words: [], environment: {}, workingFolder: '/', openFiles: [], ports: [] };

export async function planned(stack: OpenStack, settled: Settled, cluster: Cluster, writes: Writes): Promise<Planned> {
  const { family, servers } = cluster;
  const examined = (node: NodeId): Examination => settled.examinations.get(node) as Examination;
  async function instanceOf({ node, port, description }: Entered): Promise<Instance<unknown>> {
    const server = examined(node).processes.find(({ ports }) => ports.includes(port)) ?? noProcess;
    const { files, commands } = settled.surroundings.find((one) => one.node === node) as Surroundings;
    const { hostname, restart } = containerOf(stack, node);
    const ofFile = { hasHostname: hostname !== undefined, restarts: restart !== undefined };
    return { ...description, ...ofFile, node, server, commands, files: await files() };
  }
  const instances = await Promise.all(servers.map(instanceOf));
  // A member's data counts, if its container also has a coordinator.
  const keepers = [...instances.filter(({ kind }) => kind === 'member'), ...instances.filter(isCoordinator)];
  const storage: Record<NodeId, Storage> = {};
  for (const { node, server } of uniqBy(keepers, (instance) => instance.node)) {
    const added = await stack.examiner.addedPaths(node);
    storage[node] = storageOf(family.dataFoldersOf(server), containerOf(stack, node), examined(node), added);
  }
  const plan = family.plan(instances, writes);
  return { ...cluster, writes: plan.writes ?? writes, storage, plan };
}

const isCoordinator = ({ kind }: Pick<Instance<unknown>, 'kind'>): boolean =>
  kind === 'coordinator' || kind === 'router';

const containerOf = ({ containers }: OpenStack, node: NodeId): SystemContainer => containers[node] as SystemContainer;

export interface Parts {
  /** The cluster in which it keeps its state, such as the etcd of Patroni. */
  readonly store: Planned | undefined;
  /** Those of its proxies that have taken a write. */
  readonly entries: readonly Entered[];
  readonly locate: Locate;
}

export function foundDatabase(stack: OpenStack, cluster: Planned, { store, entries, locate }: Parts): FoundDatabase {
  const { family, servers, plan, writes } = cluster;
  const { name = family.name, topology, writing, advice, ...rest } = plan;
  const behavior = omit(rest, ['coordinators', 'usesStore', 'writes']);
  const members = nodesOf(membersOf(cluster));
  const coordinators = coordinatorsOf(cluster, store);
  const own = servers.filter(({ description: { kind } }) => kind === 'router' || kind === 'gateway');
  const gateways = nodesOf(entries.length > 0 ? entries : own);
  const storage = { ...store?.storage, ...cluster.storage };
  const withData = [...members, ...(coordinators?.nodes ?? [])];
  const volume = members.flatMap((node) => adviceOnVolume(storage[node] as Storage, containerOf(stack, node), family));
  const layout: DatabaseLayout = {
    ...behavior,
    // A store in the members' own containers needs its majority of them.
    ...(store !== undefined && coordinators === undefined && { quorum: Math.max(plan.quorum, store.plan.quorum) }),
    ...defined({ coordinators }),
    members,
    gateways,
    startOrder: wavesOf(stack, withData),
    withDisks: withData.filter((node) => storage[node]?.disk !== undefined),
    hasVolumes: members.some((node) => dataVolumesOf(containerOf(stack, node)).length > 0),
    advice: mapValues({ ...advice, volume: [...volume.slice(0, 1), ...(advice.volume ?? [])] }, (remedies = []) =>
      remedies.map((one) => located(one, locate)),
    ),
  };
  // The last port of a node counts.
  const main = [
    ...entries,
    ...(store ? membersOf(store) : []),
    ...servers.filter(({ description }) => description.kind !== 'status'),
    ...membersOf(cluster),
  ];
  const [only, second] = members;
  return {
    name: second === undefined && coordinators === undefined ? serviceNameOf(stack, only as NodeId) : name,
    family: family.name,
    product: membersOf(cluster)[0]?.description.product ?? family.title,
    topology,
    writes,
    writing,
    layout,
    ports: [...servers.map((port) => foundPort(port, false)), ...entries.map((port) => foundPort(port, true))],
    mainPorts: Object.fromEntries(main.map(({ node, port }) => [node, port])),
    storage,
  };
}

const serviceNameOf = (stack: OpenStack, node: NodeId): string => containerOf(stack, node).origin?.service ?? node;

/** Those that share a container with a member fail with it, and so are no group of their own. */
function coordinatorsOf(cluster: Planned, store: Planned | undefined): Coordinators | undefined {
  const own = cluster.servers.filter(({ description }) => isCoordinator(description));
  const nodes = without(nodesOf(store === undefined ? own : membersOf(store)), nodesOf(membersOf(cluster)));
  if (nodes.length === 0) return undefined;
  const { name = 'coordinator', quorum = majorityAmong(nodes) } = cluster.plan.coordinators ?? {};
  return store === undefined
    ? { name, nodes, quorum: Math.min(quorum, nodes.length) }
    : { name: store.family.title, nodes, quorum: Math.min(store.plan.quorum, nodes.length) };
}

function wavesOf(stack: OpenStack, nodes: readonly NodeId[]): DatabaseLayout['startOrder'] {
  const depthOf = (node: NodeId): number =>
    Math.max(0, ...(containerOf(stack, node).after ?? []).map((other) => depthOf(other) + 1));
  const ordered = nodes.toSorted((a, b) => depthOf(a) - depthOf(b));
  return groupsOf(ordered, (node) => String(depthOf(node)));
}

function located(
  { setting, ...remedy }: Remedy,
  locate: Locate,
): NonNullable<DatabaseLayout['advice']['crash']>[number] {
  if (setting === undefined) return remedy;
  const { name, value } = setting;
  return { setting: { name, value, ...defined({ setAt: locate(setting) }) }, ...remedy };
}

const foundPort = ({ node, port, protocol, login, tls, description }: Entered, isProxy: boolean): FoundPort => ({
  node,
  port,
  protocol,
  login,
  tls,
  kind: isProxy ? 'gateway' : description.kind,
  isProxy,
});
