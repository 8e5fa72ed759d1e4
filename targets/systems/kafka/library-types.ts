/**
 * The part of `@platformatic/kafka` 1.x that is used here. Its own types are not available to the build: it declares a
 * newer Node.js than pitchpole does, so `npm ci` does not install it.
 */
import type { Socket } from 'node:net';

export interface Library {
  readonly Connection: new (clientId: string, options: { connectTimeout: number }) => Connection;
  readonly ResponseError: new (...args: never) => { errors: { apiId: string }[] };
  readonly NumericMap: new () => Sequences;
  /** A bit in the `attributes` of a batch. */
  readonly IS_CONTROL: number;
  readonly ConfigResourceTypes: { BROKER: number };
  readonly ConfigTypes: { UNKNOWN: number };

  readonly metadataV12: ApiRequest<
    [topics: string[], createsTopics: boolean],
    { brokers: unknown[]; topics: { partitions: PartitionMetadata[] }[] }
  >;
  readonly createTopicsV7: ApiRequest<[topics: object[], timeoutMs: number, validateOnly: boolean]>;
  readonly describeConfigsV4: ApiRequest<
    [resources: object[], withSynonyms: boolean, withDocumentation: boolean],
    { results: { configs: { name: string; value: unknown; configType: number }[] }[] }
  >;

  readonly produceV11: ApiRequest<
    [acks: number, timeoutMs: number, records: object[], options: BatchOptions],
    boolean | { responses: { partitionResponses: { baseOffset: bigint }[] }[] }
  >;
  readonly fetchV12: ApiRequest<
    [
      maxWaitMs: number,
      minBytes: number,
      maxBytes: number,
      isolationLevel: number,
      sessionId: number,
      sessionEpoch: number,
      topics: object[],
      forgottenTopics: object[],
      rackId: string,
    ],
    { responses: { partitions: FetchedPartition[] }[] }
  >;

  readonly findCoordinatorV4: ApiRequest<[keyType: number, keys: string[]], { coordinators: { nodeId: number }[] }>;
  readonly describeGroupsV5: ApiRequest<
    [groups: string[], withOperations: boolean],
    { groups: { groupState: string }[] }
  >;
  readonly offsetFetchV9: ApiRequest<
    [groups: object[], requireStable: boolean],
    { groups: { topics: { partitions: { committedOffset: bigint }[] }[] }[] }
  >;
  readonly offsetCommitV9: ApiRequest<
    [group: string, memberEpoch: number, member: string, instance: null, topics: object[]]
  >;

  readonly initProducerIdV4: ApiRequest<
    [transactionalId: string | null, timeoutMs: number, producerId: bigint, epoch: number],
    { producerId: bigint; producerEpoch: number }
  >;
  readonly addPartitionsToTxnV3: ApiRequest<[transactions: object[]]>;
  readonly endTxnV3: ApiRequest<[transactionalId: string, producerId: bigint, epoch: number, commits: boolean]>;
}

export interface ApiRequest<Args extends unknown[], Result = unknown> {
  readonly api: { async(connection: Connection, ...args: Args): Promise<Result> };
}

export interface BatchOptions {
  readonly producerId?: bigint;
  readonly producerEpoch?: number;
  readonly sequences?: Sequences;
}

export interface FetchedPartition {
  readonly records?: RecordsBatch[];
  readonly abortedTransactions: { producerId: bigint; firstOffset: bigint }[];
}

export interface RecordsBatch {
  readonly firstOffset: bigint;
  readonly lastOffsetDelta: number;
  readonly producerId: bigint;
  readonly attributes: number;
  readonly records: { offsetDelta: number; key: Buffer | null; value: Buffer | null }[];
}

/** The next sequence number, by `topic:partition`. */
interface Sequences extends Map<string, number> {
  postIncrement(key: string, step: number, initial: number): void;
}

interface Connection {
  readonly socket: Socket;
  connect(host: string, port: number): void | Promise<void>;
  on(event: 'error', listener: () => void): void;
}

interface PartitionMetadata {
  readonly partitionIndex: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicaNodes: number[];
  readonly isrNodes: number[];
}
