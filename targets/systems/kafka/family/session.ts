/** The numbers are the records of a topic with one partition. A client stays at its broker, whatever address that announces. */
import { errorMessage } from '#harness/core/util/errors';
import { type Endpoint, LoginRefused, ownName, type Session, type SessionOptions } from '#harness/databases/family';
import { type Broker, connect as connectToBroker, isBrokerError, protocol } from '../connection.ts';
import { fetchFrom } from '../records.ts';

const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
/** How long a broker waits for the others. Shorter than the client's request timeout. */
const replicatedWithinMs = 1500;
/** As a number of replicas. */
const ofBroker = -1;
const resourceTypes = { topic: 2, broker: 4 } as const;

export async function open(endpoint: Endpoint): Promise<Broker> {
  const { user: username, password } = endpoint.login;
  if (username === '') return connectToBroker(endpoint);
  let refusal: unknown;
  for (const mechanism of mechanisms) {
    try {
      return await connectToBroker(endpoint, { mechanism, username, password });
    } catch (error) {
      refusal ??= error;
    }
  }
  throw new LoginRefused(errorMessage(Object(refusal).cause ?? refusal));
}

export async function settingsOf(
  { request }: Broker,
  type: keyof typeof resourceTypes,
  resourceName: string,
): Promise<Record<string, string>> {
  const { results } = await request(
    protocol().describeConfigsV2,
    [{ resourceType: resourceTypes[type], resourceName }],
    false,
  );
  return Object.fromEntries(results.flatMap(({ configs }) => configs.map(({ name, value }) => [name, value ?? ''])));
}

/** A broker describes the settings of no other, which is the only way in which it tells its ID. Undefined if this one does. */
export async function idOf(broker: Broker): Promise<number | undefined> {
  const { brokers } = await broker.request(protocol().metadataV8, [], false);
  const own: number[] = [];
  for (const { nodeId } of brokers) {
    const settings = await settingsOf(broker, 'broker', String(nodeId)).catch(ifRefused);
    if (settings !== undefined) own.push(nodeId);
  }
  return own.length === 1 ? own[0] : undefined;
}

export function ifRefused(error: unknown): undefined {
  if (isBrokerError(error)) return undefined;
  throw error;
}

/** Undefined while the topic does not exist, or has no leader. */
export async function partitionAt({
  request,
}: Broker): Promise<{ replicaNodes: number[]; isrNodes: number[] } | undefined> {
  const metadata = await request(protocol().metadataV8, [ownName], false).catch(ifRefused);
  return metadata?.topics[0]?.partitions[0];
}

export async function connect(endpoint: Endpoint, { writes }: SessionOptions): Promise<Session> {
  const broker = await open(endpoint);
  const { request, end } = broker;
  /** Only the leader answers, and only when it has all that its predecessor had acknowledged. */
  async function endOfLog(): Promise<number> {
    const latest = [{ name: ownName, partitions: [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1n }] }];
    const { topics } = await request(protocol().listOffsetsV5, -1, 0, latest);
    return Number(topics[0]?.partitions[0]?.offset);
  }
  async function readCopy(): Promise<number[]> {
    const values: number[] = [];
    for (let from = 0; ;) {
      const { records, next } = await fetchFrom(broker, { topic: ownName, partition: 0, committedOnly: false }, from);
      if (next === from) return values;
      values.push(...records.map(({ value }) => Number(value)));
      from = next;
    }
  }
  return {
    async prepare() {
      const replicationFactor = Number(writes.replicas ?? ofBroker);
      const topic = { name: ownName, numPartitions: 1, replicationFactor, assignments: [], configs: [] };
      await request(protocol().createTopicsV4, [topic], replicatedWithinMs, false).catch((error: unknown) => {
        if (!isBrokerError(error, 'TOPIC_ALREADY_EXISTS')) throw error;
      });
    },
    add(value) {
      const record = { topic: ownName, partition: 0, value: Buffer.from(String(value)) };
      return request(protocol().produceV7, writes.acks === '1' ? 1 : -1, replicatedWithinMs, [record], {});
    },
    read: () => endOfLog().then(readCopy),
    async readCopy() {
      const [id = -1, partition] = [await idOf(broker), await partitionAt(broker)];
      return partition?.replicaNodes.includes(id) === false ? null : readCopy();
    },
    leads: async () => (await endOfLog().catch(ifRefused)) !== undefined,
    close: end,
  };
}
