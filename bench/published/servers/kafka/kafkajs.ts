/** The part of kafkajs that the config uses. */
import { driver } from '../kit.ts';
import { socketOfWholeReplies } from './whole-replies.ts';

interface Connection {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
}

export interface Producer extends Connection {
  send(records: object): Promise<[{ readonly baseOffset: string }]>;
}

interface Partition {
  readonly messages: readonly { readonly offset: string; readonly value: Buffer }[];
}

/** The consumer cannot fetch one page from an offset, but the object below it can. */
export interface Cluster extends Connection {
  addTargetTopic(topic: string): Promise<void>;
  findTopicPartitionMetadata(topic: string): [{ readonly leader: number }];
  fetchTopicsOffset(topics: object[]): Promise<[{ readonly partitions: [{ readonly offset: string }] }]>;
  findBroker(broker: {
    nodeId: number;
  }): Promise<{ fetch(request: object): Promise<{ responses: [{ partitions: [Partition] }] }> }>;
}

export interface Admin extends Connection {
  createTopics(request: object): Promise<boolean>;
  deleteTopics(request: object): Promise<void>;
  fetchTopicOffsets(topic: string): Promise<unknown>;
  deleteTopicRecords(request: object): Promise<void>;
  alterConfigs(request: object): Promise<unknown>;
  alterPartitionReassignments(request: object): Promise<void>;
  fetchTopicMetadata(
    request: object,
  ): Promise<{ topics: [{ partitions: [Readonly<Record<'replicas' | 'isr', number[]>>] }] }>;
}

interface Kafka {
  admin(): Admin;
  producer(settings: object): Producer;
  readonly [internal: symbol]: (settings: object) => Cluster;
}

const kafkajs = driver<{ Kafka: new (settings: object) => Kafka; Partitioners: { DefaultPartitioner: object } }>(
  'kafkajs',
);

export const kafkaAt = (address: string): Kafka =>
  new kafkajs.Kafka({ brokers: [address], logLevel: 0, retry: { retries: 0 }, socketFactory: socketOfWholeReplies });

export const producerOf = (kafka: Kafka): Producer =>
  kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });

export function clusterOf(kafka: Kafka): Cluster {
  const name = Object.getOwnPropertySymbols(kafka).find(({ description }) => description?.includes('createCluster'));
  const cluster = name && kafka[name]?.({ metadataMaxAge: 1000, isolationLevel: 0 });
  if (cluster === undefined) throw new Error('This release of kafkajs has no `createCluster`.');
  return cluster;
}
