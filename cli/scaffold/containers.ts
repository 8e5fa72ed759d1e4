/** The part of a new config file that describes the containers. */

import { basename, relative, resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { noSuch } from '../../controller/options/values.ts';
import type { Endpoint, Published } from '../../harness/applications/record/capture/exchange.ts';
import { publishedBy } from '../../harness/applications/record/capture/ports.ts';
import type { SystemContainer } from '../../harness/core/model/stack/container.ts';
import { HarnessError, messageWithHint } from '../../harness/core/util/errors.ts';
import type { Service } from '../../harness/service/service.ts';
import { composeFile } from '../../harness/worlds/compose/compose-file.ts';
import type { ComposeFiles } from '../../harness/worlds/compose/find-files.ts';
import { completeMounts } from '../../harness/worlds/docker/storage/mounts.ts';
import {
  type Candidate,
  defaultPort,
  type EntryPoint,
  entryPointOn,
  guessEntryPoint,
  healthUrlOf,
} from './entry-point.ts';
import { type Protocol, sqlEntryPoint } from './sql.ts';
import { type ContainerSection, quoted } from './templates.ts';

export const fromImage = (image: string, nodes: number, port = defaultPort): ContainerSection => ({
  imports: [],
  clientNode: 'n1',
  isCluster: nodes > 1,
  path: '/',
  ...(nodes === 1 && {
    shortLines: [`container: () => ({ image: ${quoted(image)}, ports: [${port}], dataFolder: '/data' }),`],
  }),
  lines: [
    '// One container for each node. They reach each other as n1, n2 and so on.',
    `nodes: ${nodes},`,
    'container: () => ({',
    `  image: ${quoted(image)},`,
    `  ports: [${port}],`,
    "  dataFolder: '/data', // the data that must survive a crash",
    '}),',
  ],
});

interface ComposeSection extends ContainerSection {
  readonly service: Omit<Service, 'name'>;
  /** Where clients send their requests. */
  readonly application: Endpoint;
  readonly published: readonly Published[];
  /** `lines`, with the ports that `at` needs to reach these endpoints. */
  linesWith(endpoints: readonly Endpoint[]): readonly string[];
}

export function fromCompose(
  { folder, stderr }: Context,
  { files, ...options }: ComposeFiles,
  chosenNodes: readonly string[] | undefined,
  chosenPort: number | undefined,
  protocol?: Protocol,
): ComposeSection {
  const paths = files.map((file) => resolve(folder, file));
  const project = composeFile(paths, options);
  const described = project.describe();
  const services = project.services();
  const unknown = chosenNodes?.find((node) => !services.includes(node));
  if (unknown !== undefined) throw noSuch('service', unknown, services);

  // Sorted, because the two Compose readers list services in different orders.
  const all = services.toSorted().map((name): Candidate => {
    const container = project.container(project.replicas(name)[0] ?? name, [], {});
    return { ...container, name, publishedPorts: described[name]?.publishedPorts ?? [] };
  });
  const tasks =
    chosenNodes !== undefined || all.every(looksLikeTask) ? [] : all.filter(looksLikeTask).map(({ name }) => name);
  const nodes = chosenNodes ?? services.filter((name) => described[name]?.isJob !== true && !tasks.includes(name));
  const candidates = all.filter(({ name }) => nodes.includes(name));
  const { clients, port, remark } = entryPointOf(candidates, chosenPort, protocol);
  const remarks = [
    ...new Set(all.flatMap(({ notices = [] }) => notices)),
    ...all.flatMap(mountWarnings),
    ...tasks.map(
      (name) => `${name} looks like a one-off task, so it gets no faults. If it keeps running, add it to \`nodes\`.`,
    ),
    ...(remark === undefined ? [] : [remark]),
  ];
  for (const line of remarks) stderr.write(`${line}\n`);

  const health = clients[0] && healthUrlOf(clients[0]);
  const urlOf = (path: string): string => `new URL(${quoted(`./${relative(folder, path)}`)}, import.meta.url)`;
  const urls = paths.map(urlOf).join(', ');
  const envFiles = options.envFiles?.length ? `envFiles: [${options.envFiles.map(urlOf).join(', ')}], ` : '';
  const overrideFile = options.overrideFile === false ? 'overrideFile: false, ' : '';
  const clientNode = clients[0]?.name ?? 'n1';
  const linesWith: ComposeSection['linesWith'] = (endpoints) => [
    `...composeFile(${paths.length === 1 ? urls : `[${urls}]`}, { ${envFiles}${overrideFile}ports: ${portsOption(all, { clients, port }, endpoints)} }),`,
    `nodes: [${nodes.map(quoted).join(', ')}], // the services that receive faults`,
    `clientNodes: [${clients.map(({ name }) => quoted(name)).join(', ')}], // the services that clients send requests to`,
  ];
  return {
    imports: ['composeFile'],
    service: {
      ...composeFile(paths, { ...options, ports: Object.fromEntries(clients.map(({ name }) => [name, [port]])) }),
      nodes,
      clientNodes: clients.map(({ name }) => name),
    },
    clientNode,
    isCluster: clients.flatMap(({ name }) => project.replicas(name)).length > 1,
    path: health?.port === port ? health.path : '/',
    application: { service: clientNode, port },
    published: publishedBy(project),
    lines: linesWith([]),
    linesWith,
  };
}

function entryPointOf(candidates: readonly Candidate[], port?: number, protocol?: Protocol): EntryPoint {
  if (port !== undefined) return entryPointOn(port, candidates);
  return protocol === undefined ? guessEntryPoint(candidates) : sqlEntryPoint(protocol, candidates);
}

/** The long-running containers of a Compose project, one for each service. */
export function serversIn({ folder }: Context, files: readonly string[]): SystemContainer[] {
  const project = composeFile(files.map((file) => resolve(folder, file)));
  const servers = Object.entries(project.describe()).filter(([, { isJob }]) => !isJob);
  return servers.map(([name]) => project.container(project.replicas(name)[0] ?? name, [], {}));
}

export const serviceNameFor = (folder: string): string =>
  basename(folder)
    .toLowerCase()
    .match(/[a-z][a-z\d]*/g)
    ?.join('-') ?? 'app';

/** The option `ports` of `composeFile`. The ports that the Compose file lists can be reached without it. */
function portsOption(all: readonly Candidate[], { clients, port }: EntryPoint, endpoints: readonly Endpoint[]): string {
  const entries = all.flatMap((candidate) => {
    const { name, ports } = candidate;
    const unlisted = endpoints.flatMap((one) => (one.service === name && !ports.includes(one.port) ? one.port : []));
    if (!clients.includes(candidate) && unlisted.length === 0) return [];
    const first = clients.includes(candidate) ? [port] : ports.slice(0, 1);
    return `${/^[a-z]\w*$/i.test(name) ? name : quoted(name)}: [${[...new Set([...first, ...unlisted])].join(', ')}]`;
  });
  return `{ ${entries.join(', ')} }`;
}

function mountWarnings(service: Candidate): string[] {
  try {
    completeMounts(service.name, service, []);
    return [];
  } catch (error) {
    if (error instanceof HarnessError) return [`A run will refuse ${service.name}. ${messageWithHint(error)}`];
    throw error;
  }
}

const taskNames =
  /(^|[-_])(migrat(e|or|ions?)|init(db|ializer)?|setup|seed(er)?|bootstrap|configurator|flyway|liquibase|create\w*)($|[-_])/i;

/** A run recognizes a task only if it ends before the first fault, which a long migration may not. */
const looksLikeTask = ({ name, once, restart, publishedPorts }: Candidate): boolean =>
  once !== true && restart?.on !== 'exit' && publishedPorts.length === 0 && taskNames.test(name);
