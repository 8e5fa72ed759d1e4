/** NATS with JetStream. Without it, a server stores nothing, and so is no database. */
import { counted } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import { errorMessage } from '#harness/core/util/errors';
import {
  type Description,
  type Endpoint,
  type Family,
  type Instance,
  LoginRefused,
  ownName,
  type Plan,
  type Writes,
} from '#harness/databases/family';
import { askHttp, greet, jsonIn } from '#harness/databases/wire';
import {
  count,
  foldersOpenIn,
  membersAmong,
  oneOf,
  priceOfSync,
  remedyIf,
  tooFewVoters,
  using,
  valueInFiles,
  votingAmong,
} from '../../parts/family.ts';
import { ask, close, driver, errorCodes, isApiError, open, type Stream } from '../connection.ts';
import { connect, replicasFor } from './session.ts';

interface Facts {
  /** Whether the stream, if it exists, has all its replicas. */
  readonly isCurrent: boolean;
  /** Only the port for monitoring tells it. */
  readonly syncsAlways?: boolean;
}

export const nats: Family<Facts> = {
  name: 'nats',
  title: 'NATS',
  protocols: {
    nats: {
      usualPorts: [4222],
      upgradesToTls: true,
      // The ports for routes and leaf nodes greet in the same way, but give no client an ID.
      answers: async (port) => /^INFO \{(?!.*"leafnode_urls"|.*"gateway").*"client_id"/.test(String(await greet(port))),
    },
    monitoring: {
      usualPorts: [8222],
      answers: async (port) => /"max_control_line"/.test((await askHttp(port, 'GET', '/varz'))?.text ?? ''),
    },
  },
  drivers: [driver],
  usualUsers: [''],
  writeOptions: { replicas: count, storage: oneOf('file', 'memory') },
  dataSetting: 'store_dir',
  describe: (endpoint) =>
    endpoint.protocol === 'nats' ? describeServer(endpoint).catch(refuse) : describeMonitoring(endpoint),
  findGap: (cluster) =>
    cluster.every(({ facts }) => facts.isCurrent) ? undefined : 'not all replicas of the stream are current',
  connect,
  dataFoldersOf: (server) => foldersOpenIn(server, /^(.*\/jetstream)\//),
  plan,
};

function refuse(error: unknown): never {
  const message = errorMessage(error);
  const isRefusal =
    isApiError(error, errorCodes.notForAccount) || /authoriz|authentic|tls|ssl|certificate/i.test(message);
  throw isRefusal ? new LoginRefused(message) : error;
}

const describeServer = (endpoint: Endpoint): Promise<Description<Facts>> =>
  using(open(endpoint), close, async (connection) => {
    const { version, server_id: id = '', cluster, jetstream = false } = connection.info ?? {};
    // It fails until the cluster has a leader.
    const { streams = 0 } = jetstream ? await ask<{ streams: number }>(connection, 'INFO') : {};
    const stream =
      streams > 0 ? await ask<Stream>(connection, `STREAM.INFO.${ownName}`).catch(() => undefined) : undefined;
    return {
      product: `NATS ${version}`,
      kind: jetstream ? 'member' : 'status',
      id,
      clusterKeys: cluster === undefined ? [] : [`cluster ${cluster}`],
      takesWrites: jetstream,
      facts: { isCurrent: (stream?.cluster?.replicas ?? []).every(({ current }) => current) },
    };
  });

async function describeMonitoring(endpoint: Endpoint): Promise<Description<Facts>> {
  type Variables = { server_id: string; version: string; jetstream?: { config?: { sync_always?: boolean } } };
  const answer = (await askHttp(endpoint, 'GET', '/varz')) ?? { status: 0, text: 'no answer' };
  const { server_id: id, version, jetstream } = jsonIn<Variables>(answer);
  const facts = { isCurrent: true, syncsAlways: jetstream?.config?.sync_always === true };
  return { product: `NATS ${version}`, kind: 'status', id, clusterKeys: [], takesWrites: false, facts };
}

function plan(cluster: readonly Instance<Facts>[], writes: Writes): Plan {
  const members = membersAmong(cluster);
  const replicas = replicasFor(writes, members.length);
  const interval = (member: Instance<Facts>): string =>
    cluster.some(({ id, facts }) => id === member.id && facts.syncsAlways)
      ? 'always'
      : (valueInFiles(member, 'sync_interval') ?? '2m');
  const [value] = members.map(interval).filter((one) => one !== 'always');
  const oneReplica = { remedy: 'No setting of the server prevents this. Give the stream three replicas.' };
  const waiting = replicas === 1 ? remedyIf(members.length > 1, oneReplica) : remedyIf(replicas === 2, tooFewVoters);
  return {
    // Its elections take 4 to 9 s, which no setting changes.
    ...votingAmong(members, seconds(members.length > 1 ? 9 : 1)),
    ...(replicas < 3 && { failover: 'none' }),
    hasCopies: false,
    writing: `to a stream in ${writes.storage === 'memory' ? 'memory' : 'files'} with ${counted(replicas, 'replica')}, and wait for each acknowledgement`,
    advice: {
      crash: remedyIf(writes.storage === 'memory', {
        remedy: 'No setting of the server prevents this. Keep the stream in files.',
      }),
      power: remedyIf(value !== undefined, {
        setting: { name: 'sync_interval', value: value ?? '' },
        remedy: 'Set it to `always`, under `jetstream`.',
        price: priceOfSync,
      }),
      detection: waiting,
      follower: waiting,
    },
  };
}
