/** Starts a stack once without faults, and asks it what it is. */
import { uniqBy } from 'es-toolkit';
import type { Examination } from '../../core/model/stack/examination.ts';
import type { NodeId } from '../../core/model/types.ts';
import { createSecrets } from '../../core/secrets/secrets.ts';
import { HarnessError } from '../../core/util/errors.ts';
import type { Family, Writes } from '../family.ts';
import type { FoundDatabase, Survey } from '../found.ts';
import type { Entered } from './access.ts';
import { type Cluster, membersOf, nodesOf } from './clusters.ts';
import { foundDatabase, type Planned, planned } from './database.ts';
import { portsOf } from './looks.ts';
import { createLocate } from './places.ts';
import { type OpenStack, openStack, type Stack, type StartOptions } from './stack.ts';
import { tryOut, whyNoWrite } from './try-out.ts';
import { createWait, describeExit, jobsIn, type Settled, silentServersIn, type WaitOptions } from './wait.ts';

export interface SurveyOptions extends WaitOptions, Pick<StartOptions, 'createWorld'> {
  /** The values of `--writes` for a database of this family. */
  writesOf(family: Family): Writes;
  /** The Compose files, and the folder to which the paths in the advice are relative. */
  readonly files: readonly string[];
  readonly folder: string;
}

/** @throws HarnessError if the stack does not start, or a database that it has cannot be used */
export async function survey(given: Stack, options: SurveyOptions): Promise<Survey> {
  const secrets = createSecrets();
  for (const { password } of options.logins) secrets.learn(password);
  const progress = (text: string): void => options.progress(secrets.mask(text));
  const stack = await openStack(given, { ...options, secrets });
  try {
    return await examine(stack, { ...options, progress });
  } catch (error) {
    if (!(error instanceof HarnessError)) throw error;
    throw new HarnessError({ code: error.code, message: secrets.mask(error.message), hint: error.hint });
  } finally {
    await stack.close();
  }
}

async function examine(stack: OpenStack, options: SurveyOptions): Promise<Survey> {
  const { writesOf, files, folder } = options;
  const wait = createWait(stack, options);
  for (const cluster of withMembers(await wait())) await tryOut(stack, cluster, writesOf(cluster.family));
  // The servers now have their files open, and can describe the set.
  const settled = await wait();
  const clusters = await Promise.all(
    withMembers(settled).map((one) => planned(stack, settled, one, writesOf(one.family))),
  );
  const stores = new Map(clusters.map((cluster) => [cluster, storeOf(cluster, clusters, settled)]));
  const databases: FoundDatabase[] = [];
  for (const [cluster, store] of stores) {
    if ([...stores.values()].includes(cluster)) continue;
    const containers = nodesOf(cluster.servers).flatMap((node) => stack.containers[node] ?? []);
    const locate = createLocate(files, containers, folder);
    databases.push(foundDatabase(stack, cluster, { store, entries: await entriesOf(stack, cluster), locate }));
  }
  const jobs = jobsIn(settled);
  const isOther = (node: NodeId): boolean =>
    !jobs.includes(node) && !databases.some(({ mainPorts }) => node in mainPorts);
  const others = [...settled.examinations].filter(([node]) => isOther(node));
  const silent = silentServersIn(settled, options.families).filter(isOther);
  return {
    databases: withDistinctNames(databases).map((database) => besideSilentServers(database, silent)),
    jobs,
    others: Object.fromEntries(others.map(([node, examination]) => [node, describeOther(node, examination, settled)])),
  };
}

function withMembers({ clusters }: Settled): Cluster[] {
  return clusters.filter((cluster) => membersOf(cluster).length > 0).map(inOneDatabase);
}

/** A replica may have been set up without the name of the application's database. */
function inOneDatabase(cluster: Cluster): Cluster {
  const { database } = membersOf(cluster).find(({ description }) => description.takesWrites)?.login ?? {};
  return { ...cluster, servers: cluster.servers.map((port) => ({ ...port, login: { ...port.login, database } })) };
}

function storeOf(cluster: Planned, all: readonly Planned[], { examinations }: Settled): Planned | undefined {
  if (cluster.plan.usesStore !== true) return undefined;
  const own = nodesOf(cluster.servers);
  const peers = own.flatMap((node) => examinations.get(node)?.peers ?? []);
  // A connection within one container is not among its peers.
  const isCalled = ({ node, port }: Entered): boolean =>
    own.includes(node) || peers.some((peer) => peer.node === node && peer.port === port);
  return all.find((other) => other.family !== cluster.family && [...other.servers, ...other.proxies].some(isCalled));
}

/** A proxy may have further ports, such as one for the replicas. */
async function entriesOf(stack: OpenStack, cluster: Planned): Promise<Entered[]> {
  const entries: Entered[] = [];
  for (const proxy of cluster.proxies.filter(
    ({ description }) => description.kind === 'member' && description.takesWrites,
  )) {
    if ((await whyNoWrite(stack, cluster, proxy, cluster.writes)) === undefined) entries.push(proxy);
  }
  return uniqBy(entries, ({ node }) => node);
}

function withDistinctNames(databases: readonly FoundDatabase[]): FoundDatabase[] {
  return databases.map((database) => {
    const isShared = databases.some((other) => other !== database && other.name === database.name);
    const name = isShared ? (database.layout.members[0] as NodeId) : database.name;
    return { ...database, name: name.toLowerCase().replace(/[^a-z\d]+/g, '-') };
  });
}

/** Otherwise a green job would seem to cover each database of the stack. */
function besideSilentServers(database: FoundDatabase, silent: readonly NodeId[]): FoundDatabase {
  const { layout } = database;
  const clauses = silent.map((node) => `${node} was not tested, because no server answers in it`);
  return { ...database, layout: { ...layout, untestedData: [...(layout.untestedData ?? []), ...clauses] } };
}

function describeOther(node: NodeId, examination: Examination, { closed, entered, sealed }: Settled): string {
  if (examination.state !== 'running') return `it ${describeExit(examination)}`;
  const refusing = closed.find((port) => port.node === node);
  if (refusing !== undefined) return `it does not serve on port ${refusing.port} (${refusing.because})`;
  if (entered.some((port) => port.node === node)) return 'it takes no writes';
  const secure = sealed.find((port) => port.node === node);
  if (secure !== undefined) return `it wants a certificate on port ${secure.port}, which --client-cert can give`;
  const ports = portsOf(examination);
  if (ports.length === 0) return 'it listens on no port that other containers can reach';
  return `no known server answers on port ${ports.join(', ')}`;
}
