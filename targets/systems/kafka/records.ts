/** Produces and fetches records with one request each, and reads a complete partition. */
import { randomUUID } from 'node:crypto';
import type { CreateRecordsBatchOptions } from '@platformatic/kafka';
import type { fetchV12 } from '@platformatic/kafka/apis';
import type { Json } from '#harness/core/model/types';
import { type Broker, protocol } from './connection.ts';
import { topic } from './topic.ts';

export interface Message {
  /** Undefined for marker records. */
  readonly key: string | undefined;
  readonly value: Json;
}

export interface Stored extends Message {
  readonly offset: number;
}

export interface ProduceOptions extends Partial<CreateRecordsBatchOptions> {
  /** -1 means all in-sync replicas. */
  readonly acks: number;
}

/** How long a leader waits for its followers. Shorter than the client's request timeout. */
const replicatedWithinMs = 1000;

/** Resolves to the record's offset, or to -1 if the broker reports none. */
export async function produce(
  { request }: Broker,
  partition: number,
  { key, value }: Message,
  options: ProduceOptions,
): Promise<number> {
  const record = {
    topic,
    partition,
    value: Buffer.from(JSON.stringify(value)),
    ...(key === undefined ? {} : { key: Buffer.from(key) }),
  };
  const response = await request(protocol().produceV11, options.acks, replicatedWithinMs, [record], options);
  // With `acks=0` there is no response.
  return typeof response === 'boolean' ? -1 : Number(response.responses[0]?.partitionResponses[0]?.baseOffset);
}

export interface FetchOptions {
  readonly partition: number;
  /** `isolation.level=read_committed` */
  readonly committedOnly: boolean;
  /** Default: that of the built-in patterns. */
  readonly topic?: string;
}

export interface Fetched {
  readonly records: readonly Stored[];
  /** The offset to fetch next. */
  readonly next: number;
}

const maxBytes = 1024 * 1024;

/** Fetches from the given broker, whether it is the leader or a follower. */
export async function fetchFrom(
  { request }: Broker,
  { partition, committedOnly, topic: topicId = topic }: FetchOptions,
  from: number,
  waitMs = 0,
): Promise<Fetched> {
  const position = {
    partition,
    fetchOffset: BigInt(from),
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    partitionMaxBytes: maxBytes,
  };
  const wanted = [{ topicId, partitions: [position] }];
  const noSession = [0, -1] as const;
  const { responses } = await request(
    protocol().fetchV12,
    waitMs,
    1,
    maxBytes,
    Number(committedOnly),
    ...noSession,
    wanted,
    [],
    '',
  );
  return visibleIn(responses[0]?.partitions[0] ?? { abortedTransactions: [] }, from);
}

/** In the `attributes` of a batch that marks the end of a transaction. */
export const controlBit = 0x20;

/**
 * Filters out aborted records. A broker returns them too, along with the first offset of each aborted transaction. The
 * transaction ends at its producer's next control batch.
 */
export function visibleIn(
  { records: batches, abortedTransactions }: Pick<fetchV12.FetchResponsePartition, 'records' | 'abortedTransactions'>,
  from: number,
): Fetched {
  const records: Stored[] = [];
  let aborted = abortedTransactions ?? [];
  let next = from;
  for (const batch of batches ?? []) {
    const first = Number(batch.firstOffset);
    next = first + batch.lastOffsetDelta + 1;
    const within = aborted.find(
      ({ producerId, firstOffset }) => producerId === batch.producerId && firstOffset <= batch.firstOffset,
    );
    if ((batch.attributes & controlBit) !== 0) aborted = aborted.filter((other) => other !== within);
    else if (within === undefined) {
      for (const { key, value, offsetDelta } of batch.records) {
        records.push({ offset: first + offsetDelta, key: key?.toString(), value: JSON.parse(String(value)) });
      }
    }
  }
  return { records: records.filter(({ offset }) => offset >= from), next };
}

/**
 * Writes a marker and returns all records before it. A plain fetch can end early (at a lagging follower, at a new
 * leader, or before an open transaction), and the missing records would be reported as lost.
 */
export async function readAll(leader: Broker, replica: Broker, options: FetchOptions): Promise<readonly Stored[]> {
  const marker = randomUUID();
  await produce(leader, options.partition, { key: undefined, value: marker }, { acks: -1 });
  let all: readonly Stored[] = [];
  for (let from = 0; ;) {
    const { records, next } = await fetchFrom(replica, options, from, replicatedWithinMs);
    if (next === from)
      throw new Error(`the replica returned no records from offset ${from}, before the end of the log`);
    all = all.concat(records);
    const end = all.findIndex(({ value }) => value === marker);
    if (end >= 0) return all.slice(0, end);
    from = next;
  }
}
