/** Starts and inspects Kafka brokers that also act as controllers (KRaft), and waits until they replicate. */
import type { System } from '#harness/core/model/target';
import type { Json, NodeId, VariantSettings } from '#harness/core/model/types';
import { createSessions, withSession } from '../parts/session-client.ts';
import { type Broker, type Brokers, connect, isBrokerError, protocol } from './connection.ts';
import { createProducer } from './producer.ts';
import { readAll } from './records.ts';
import { prepareScript, startScript } from './start.ts';
import { coordinatorOf, idOf, leadership, partitions, topic } from './topic.ts';
import { workerGroup, workerPort } from './worker.ts';

export const port = 9092;
export const controllerPort = 9093;

const withConnection = withSession(connect);

export const system: System = {
  isHeavy: true,
  image: {
    name: 'kafka',
    packages: ['default-jdk-headless'],
    jars: ['org.apache.kafka:kafka_2.13:4.3.1', 'org.slf4j:slf4j-simple:1.7.36'],
    get prepare() {
      return prepareScript();
    },
  },
  container(node, nodes, { consumer, commitsFirst, skipsRepeats, flushes }) {
    const consumes = consumer === true && node === nodes[0];
    const lines = Object.entries(optionsOf(node, nodes, flushes === true)).map(([name, value]) => `${name}=${value}`);
    return {
      image: 'kafka',
      command: ['bash', '-c', startScript],
      environment: {
        ID: String(idOf(node)),
        CONFIG: lines.join('\n'),
        WORKER: consumes ? `${node}:${port} ${topic} ${commitsFirst} ${skipsRepeats}` : '',
      },
      // The controller listens long before the broker. Declare its port, or it looks like a broker on the wrong port.
      ports: [port, controllerPort, ...(consumes ? [workerPort] : [])],
      dataFolder: '/data',
      memory: 768 * 1024 * 1024,
    };
  },
  inspect: (address, node) =>
    withConnection(address, async (broker): Promise<Json> => {
      try {
        return { node, ...(await leadership(broker, partitions[0])) };
      } catch (error) {
        if (isBrokerError(error, 'LEADER_NOT_AVAILABLE')) return { node, leader: null };
        throw error;
      }
    }),
  ready: (address) =>
    withConnection(
      address,
      async ({ request }) => (await request(protocol().metadataV12, [], false)).brokers.length > 0,
    ),
  assemble: (addresses, variant) =>
    assembleTopic(addresses, variant, {
      'min.insync.replicas': Math.min(
        Number(variant.minInSync),
        Number(variant.replicas),
        Object.keys(addresses).length,
      ),
      'unclean.leader.election.enable': variant.uncleanElections === true,
    }),
};

/** Implements `System.assemble`: creates the topic with these settings, and verifies that it is replicated. */
export async function assembleTopic(
  addresses: Readonly<Record<NodeId, string>>,
  variant: VariantSettings,
  settings: VariantSettings,
): Promise<string | undefined> {
  const { sessionTo, end } = createSessions((node) => connect(addresses[node] as string));
  const replicas = Object.keys(addresses).slice(0, Number(variant.replicas));
  try {
    await createTopic(await sessionTo(replicas[0] as NodeId), replicas, settings);
    return await replicated(sessionTo, replicas, variant);
  } finally {
    end();
  }
}

/**
 * Reports the leader of the first partition. All partitions have the same replica order, so they usually share a
 * leader.
 */
export function leads(state: Json): { term: number } | undefined {
  const { node, leader, epoch } = state as {
    readonly node: NodeId;
    readonly leader: NodeId | null;
    readonly epoch: number;
  };
  return leader === node ? { term: epoch } : undefined;
}

async function replicated(
  brokers: Brokers,
  replicas: readonly NodeId[],
  variant: VariantSettings,
): Promise<string | undefined> {
  const first = await brokers(replicas[0] as NodeId);
  // Kafka creates its internal topics on the first coordinator lookup.
  await coordinatorOf(first, 'group', topic);
  const send = createProducer(brokers, variant);
  for (const partition of partitions) {
    const { leader, inSync } = await leadership(first, partition);
    if (inSync.length < replicas.length) return undefined;
    // Send the way clients will, under a key that no client reads.
    const sent = await send(leader, `m${partition}`, null);
    if (sent.type !== 'ok') throw new Error(sent.error);
    for (const node of replicas)
      await readAll(await brokers(leader), await brokers(node), { partition, committedOnly: true });
  }
  if (variant.consumer === true) {
    const { request } = await brokers(await coordinatorOf(first, 'group', workerGroup));
    const { groups } = await request(protocol().describeGroupsV5, [workerGroup], false);
    if (groups[0]?.groupState !== 'Stable') return undefined;
  }
  return `all replicas of ${partitions.length} partitions are in sync, and a record written at each leader was read at ${replicas.join(', ')}`;
}

async function createTopic({ request }: Broker, replicas: readonly NodeId[], settings: VariantSettings): Promise<void> {
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value: String(value) }));
  const assignments = partitions.map((partitionIndex) => ({ partitionIndex, brokerIds: replicas.map(idOf) }));
  try {
    await request(
      protocol().createTopicsV7,
      [{ name: topic, numPartitions: -1, replicationFactor: -1, assignments, configs }],
      1500,
      false,
    );
  } catch (error) {
    if (!isBrokerError(error, 'TOPIC_ALREADY_EXISTS')) throw error;
  }
}

/** The settings that give a node its place in the cluster. */
export const placeOf = (node: NodeId, nodes: readonly NodeId[]) => ({
  'process.roles': 'broker,controller',
  'node.id': idOf(node),
  'controller.quorum.voters': nodes.map((other) => `${idOf(other)}@${other}:${controllerPort}`).join(),
  'controller.listener.names': 'CONTROLLER',
  listeners: `PLAINTEXT://:${port},CONTROLLER://:${controllerPort}`,
  'advertised.listeners': `PLAINTEXT://${node}:${port},CONTROLLER://${node}:${controllerPort}`,
  'log.dirs': '/data/kafka',
});

const optionsOf = (node: NodeId, nodes: readonly NodeId[], flushes: boolean) => ({
  ...placeOf(node, nodes),
  'auto.create.topics.enable': false,
  'default.replication.factor': Math.min(3, nodes.length),
  ...(flushes && { 'log.flush.interval.messages': 1 }),
  'min.insync.replicas': Math.min(2, nodes.length),
  'offsets.topic.replication.factor': Math.min(3, nodes.length),
  'transaction.state.log.replication.factor': Math.min(3, nodes.length),
  'transaction.state.log.min.isr': Math.min(2, nodes.length),
  // Detect a failed broker within seconds instead of minutes.
  'broker.session.timeout.ms': 3000,
  'broker.heartbeat.interval.ms': 500,
  'replica.lag.time.max.ms': 4000,
  'replica.socket.timeout.ms': 3000,
  'request.timeout.ms': 3000,
  'socket.connection.setup.timeout.ms': 1000,
  'socket.connection.setup.timeout.max.ms': 2000,
  'unclean.leader.election.interval.ms': 1000,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 500,
  'group.min.session.timeout.ms': 1000,
  'group.initial.rebalance.delay.ms': 0,
  // Keep resource use low.
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'num.network.threads': 1,
  'num.io.threads': 3,
  'log.cleaner.dedupe.buffer.size': 2 * 1024 * 1024,
  'log.index.size.max.bytes': 1024 * 1024,
});
