/** Runs Redis with a user's files: as one server, as a primary and replicas with a Sentinel each, or as a cluster. */
import type { ConfigFiles, Configuration, Deployment } from '#harness/core/model/configuration';
import { seconds } from '#harness/core/model/define';
import type { ClientFactory, SystemContainer } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';
import { HarnessError } from '#harness/core/util/errors';
import { load } from '../../parts/library.ts';
import { followingPrimary, readAfterWrite } from '../../parts/probes.ts';
import { allOfRole } from '../../parts/scenarios.ts';
import { setClient } from '../client.ts';
import { driver } from '../connection.ts';
import { type Kind, kindOf, system } from '../server.ts';
import { adaptSentinel, adaptServer, ports } from './adapt.ts';
import { guaranteesOf } from './guarantees.ts';
import { type Login, loginOf } from './login.ts';
import { explain, sentinelEffects, serverEffects } from './server-says.ts';
import { startScripts } from './start.ts';
import { isOn, syntax, valueIn } from './syntax.ts';
import { isMalformed, validateSentinel, validateServer } from './validate.ts';

const builtInServer = `protected-mode no
appendonly yes
appendfsync always
save ""
repl-diskless-sync-delay 0
`;

const builtInSentinel = `protected-mode no
sentinel monitor main n1 ${ports.server} 2
sentinel down-after-milliseconds main 2000
sentinel failover-timeout main 6000
`;

const serverFile = { fileName: 'redis.conf', syntax, isMalformed, validate: validateServer };

export const configuration: Configuration = {
  files: {
    primary: { ...serverFile, builtIn: builtInServer },
    replica: { ...serverFile, names: /replica|slave/, like: 'primary' },
    sentinel: {
      fileName: 'sentinel.conf',
      names: /sentinel/,
      syntax,
      builtIn: builtInSentinel,
      isMalformed,
      validate: validateSentinel,
    },
  },
  versionCommand: 'redis-server --version',
  signature:
    /^[ \t]*(appendonly|appendfsync|maxmemory|requirepass|dbfilename|replicaof|cluster-enabled|protected-mode|sentinel)[ \t]+[^=\s]/im,
  clientSettings: { waitsForReplicas: false },
  deploy,
};

function deploy(files: ConfigFiles): Deployment {
  const count = nodeCountOf(files);
  // Loading blocks the thread. On a busy machine, the agent would miss its heartbeats and remove the containers.
  load(driver);
  const kind = kindOf(count);
  const nodes = allOfRole('server')(count);
  const ids = Object.keys(nodes);
  const containers = new Map(ids.map((node) => [node, containerOf(files, kind, node, ids)]));
  const login = loginOf(files.settingsOf('primary'));
  const at = (address: string): string => withLogin(address, login);
  const client: ClientFactory = (cluster, variant) =>
    setClient({ ...cluster, address: (node) => at(cluster.address(node)) }, variant);
  const roles = kind === 'sentinel' ? ['primary', 'replica', 'sentinel'] : ['primary'];
  const settings = roles.flatMap((role) => files.settingsOf(role));
  const sentinels = files.has('sentinel') ? 'a Sentinel' : "a Sentinel (pitchpole's settings)";
  return {
    nodes,
    topology: {
      server: 'one server',
      sentinel: `a primary and ${count - 1} replicas, each with ${sentinels}`,
      cluster: `a cluster of ${count / 2} primaries with one replica each`,
    }[kind],
    system: {
      ...system,
      container: (node) => containers.get(node) as SystemContainer,
      inspect: async (address, node) => (await system.inspect?.(at(address), node)) ?? null,
      ready: async (address) => (await system.ready?.(at(address))) === true,
      assemble: async (addresses, variant) =>
        system.assemble?.(Object.fromEntries(ids.map((id) => [id, at(addresses[id] as string)])), variant),
    },
    // By default, a primary waits 5 s for more replicas before it sends them its data.
    startWithin: seconds(kind === 'server' ? 20 : 50),
    clients: { set: followingPrimary(client), [readAfterWrite.name]: client },
    workloads: [readAfterWrite],
    explain: (log) => explain(log, settings),
    effects(question) {
      const { role, node, cluster } = question;
      const own = files.settingsOf(role);
      return role === 'sentinel'
        ? sentinelEffects(withLogin(cluster.address(node, ports.sentinel), loginOf(own)), question)
        : serverEffects(at(cluster.address(node)), question, own);
    },
    guarantees: guaranteesOf(
      kind,
      roles.toReversed().flatMap((role) => files.settingsOf(role)),
    ),
  };
}

const withLogin = (address: string, login: Login | undefined): string =>
  login === undefined ? address : `${encodeURIComponent(login.user)}:${encodeURIComponent(login.password)}@${address}`;

/** `kindOf` gives the topology of each number of nodes. */
function nodeCountOf(files: ConfigFiles): number {
  const settings = files.settingsOf('primary');
  const isCluster = isOn(settings, 'cluster-enabled');
  const needsReplicas =
    files.has('replica') ||
    files.has('sentinel') ||
    valueIn(settings, 'replicaof') !== undefined ||
    Number(valueIn(settings, 'min-replicas-to-write') ?? 0) > 0;
  const count = files.nodes ?? (isCluster ? 6 : needsReplicas ? 3 : 1);
  if (isCluster === (kindOf(count) === 'cluster')) return count;
  throw new HarnessError({
    code: 'bad-usage',
    message: `--nodes ${count} does not fit a configuration ${isCluster ? 'with' : 'without'} \`cluster-enabled yes\`.`,
    hint: isCluster ? 'Give an even number from 6.' : 'Give 1 for a single server, or 3 or 5 for Sentinel.',
  });
}

function containerOf(files: ConfigFiles, kind: Kind, node: NodeId, nodes: readonly NodeId[]): SystemContainer {
  const [first = node] = nodes;
  const isReplica = kind === 'sentinel' && node !== first;
  const server = files.copy(isReplica ? 'replica' : 'primary', node);
  const login = loginOf(server.settings);
  adaptServer(server, node);
  if (isReplica) server.note(`replicaof ${first} ${ports.server}`, 'the replicas follow the first container');
  const sentinel = kind === 'sentinel' ? files.copy('sentinel', node) : undefined;
  if (sentinel !== undefined) adaptSentinel(sentinel, first);
  if (login !== undefined && !files.has('sentinel')) {
    const because = 'the Sentinels must log in to the servers';
    sentinel?.append(`sentinel auth-user main ${login.user}`, because);
    sentinel?.append(`sentinel auth-pass main ${JSON.stringify(login.password)}`, because);
  }
  return {
    image: 'redis',
    command: ['bash', '-c', startScripts[kind]],
    environment: {
      NODE: node,
      NODES: nodes.join(' '),
      SERVER: server.path,
      SENTINEL: sentinel?.path ?? '',
      ...(login && { REDISCLI_AUTH: login.password, LOGIN: login.user }),
    },
    mounts: [...server.mounts(), ...(sentinel?.mounts() ?? [])],
    ports: sentinel === undefined ? [ports.server] : [ports.server, ports.sentinel],
    dataFolder: '/data',
    workingFolder: '/data',
  };
}
