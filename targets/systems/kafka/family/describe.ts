/** What a broker or a controller says about itself. */
import { errorMessage } from '#harness/core/util/errors';
import { type Described, type Description, type Endpoint, LoginRefused, ownName } from '#harness/databases/family';
import { gapOfCount, membersAmong, using } from '../../parts/family.ts';
import { type Broker, protocol } from '../connection.ts';
import { idOf, ifRefused, open, partitionAt, settingsOf } from './session.ts';

export interface Facts {
  /** Those of the broker, and over them those of the topic. */
  readonly settings: Readonly<Record<string, string>>;
  /** How many brokers it knows. */
  readonly size: number;
  /** Whether it has told its ID. A server that does not is not Apache's, and may not serve reads at followers. */
  readonly hasId: boolean;
  readonly partition?: { readonly replicaNodes: readonly number[]; readonly isrNodes: readonly number[] } | undefined;
}

const produceKey = 0;
const ofControllers = 2;

export const describe = (endpoint: Endpoint): Promise<Description<Facts>> =>
  using(
    open(endpoint),
    ({ end }) => end(),
    async (broker) => {
      const { apiKeys } = await broker.request(protocol().apiVersionsV0, '', '');
      return apiKeys.some(({ apiKey }) => apiKey === produceKey)
        ? describeBroker(broker, endpoint)
        : describeController(broker, endpoint);
    },
  );

async function describeBroker(broker: Broker, { port }: Endpoint): Promise<Description<Facts>> {
  const { clusterId, brokers } = await broker.request(protocol().metadataV8, [], false).catch((error: unknown) => {
    // A listener with SASL drops a client that has not logged in.
    throw broker.isOpen() ? error : new LoginRefused(errorMessage(error));
  });
  const id = await idOf(broker);
  const own = id === undefined ? {} : await settingsOf(broker, 'broker', String(id));
  const partition = await partitionAt(broker);
  const ofTopic = partition && (await settingsOf(broker, 'topic', ownName).catch(ifRefused));
  return {
    // No request tells its version.
    product: 'Kafka',
    kind: 'member',
    id: `${clusterId} ${id ?? `port ${port}`}`,
    clusterKeys: [String(clusterId)],
    takesWrites: true,
    facts: { settings: { ...own, ...ofTopic }, size: brokers.length, hasId: id !== undefined, partition },
  };
}

async function describeController({ request }: Broker, { port }: Endpoint): Promise<Description<Facts>> {
  // Before 3.7 it does not tell its cluster, and so gets no faults unless it is a broker too.
  const cluster = await request(protocol().describeClusterV1, false, ofControllers).catch(() => undefined);
  return {
    product: 'Kafka',
    kind: 'coordinator',
    id: `controller at port ${port}`,
    clusterKeys: cluster === undefined ? [] : [cluster.clusterId],
    takesWrites: false,
    facts: { settings: {}, size: 0, hasId: false },
  };
}

export function findGap(cluster: readonly Described<Facts>[]): string | undefined {
  const brokers = [...new Map(membersAmong(cluster).map((broker) => [broker.node, broker])).values()];
  const lagging = brokers.some(
    ({ facts: { partition } }) => partition && partition.isrNodes.length < partition.replicaNodes.length,
  );
  if (lagging) return 'not all replicas are in sync';
  return brokers.map(({ facts }) => gapOfCount(brokers, facts.size)).find(Boolean);
}
