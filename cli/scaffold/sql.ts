/** The config for the transactions of a SQL database. */
import type { SystemContainer } from '../../harness/core/model/stack/container.ts';
import { type Store, storesIn } from '../../harness/service/stores/find.ts';
import { type Candidate, type EntryPoint, entryPointOn } from './entry-point.ts';
import { type ContainerSection, quoted, type Template } from './templates.ts';

/** The settings of the official images. */
const sqlServers = {
  postgres: {
    port: 5432,
    environment: "POSTGRES_PASSWORD: 'only-for-tests', PGDATA: '/var/lib/postgresql/data/db'",
    dataFolder: '/var/lib/postgresql/data',
  },
  mysql: {
    port: 3306,
    environment: "MYSQL_ROOT_PASSWORD: 'only-for-tests', MYSQL_DATABASE: 'app'",
    dataFolder: '/var/lib/mysql',
  },
} as const;

export type Protocol = keyof typeof sqlServers;

export const isProtocol = (name: string | undefined): name is Protocol => name === 'postgres' || name === 'mysql';

/** Returns the protocol if every container is a known SQL server that speaks it. */
export function commonProtocolOf(containers: readonly SystemContainer[]): Protocol | undefined {
  const [first, ...others] = containers.map((container) => storeIn(container)?.kind);
  return isProtocol(first) && others.every((kind) => kind === first) ? first : undefined;
}

/** Chooses every service that is such a server, or else the one with its usual port. */
export function sqlEntryPoint(protocol: Protocol, candidates: readonly Candidate[]): EntryPoint {
  const clients = candidates.filter((candidate) => storeIn(candidate)?.kind === protocol);
  const first = clients[0] && storeIn(clients[0]);
  return first === undefined ? entryPointOn(sqlServers[protocol].port, candidates) : { clients, port: first.port };
}

const storeIn = (container: SystemContainer): Store | undefined => storesIn(new Map([['', container]]))[0];

const electionTimeout = "electionTimeout: '10s', // a guess: how long the nodes wait for a silent one\n";

export const sqlTemplate = (protocol: Protocol): Template => ({
  isShort: true,
  imports: ['sqlTransactions'],
  fields: ({ isCluster }) => `survives: 'kill', // or 'power-loss'
${isCluster ? electionTimeout : ''}clients: sqlTransactions({
  protocol: '${protocol}', // add \`user\`, \`password\` and \`database\` if the container's variables lack them
  isolation: 'repeatable-read', // what each transaction asks for
  consistency: 'snapshot-isolation', // what you rely on
}),`,
});

export function fromSqlImage(protocol: Protocol, image: string, nodes: number, port?: number): ContainerSection {
  const server = sqlServers[protocol];
  const environment = image.includes('mariadb')
    ? server.environment.replaceAll('MYSQL', 'MARIADB')
    : server.environment;
  return {
    isCluster: nodes > 1,
    imports: [],
    clientNode: 'n1',
    path: '/',
    lines: [
      ...(nodes > 1 ? [`nodes: ${nodes}, // n1, n2 and so on: add the settings that make them replicate`] : []),
      'container: () => ({',
      `  image: ${quoted(image)},`,
      `  environment: { ${environment} },`,
      `  ports: [${port ?? server.port}],`,
      `  dataFolder: '${server.dataFolder}',`,
      '}),',
    ],
  };
}
