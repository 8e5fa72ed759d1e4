/** Records on their way into a partition and out of it: one request each, and a read that is certain to lack nothing. */
import { randomUUID } from 'node:crypto';
import type { CreateRecordsBatchOptions, fetchV12 } from '@platformatic/kafka';
import type { Json } from '../../../harness/core/model/types.ts';
import { type Broker, protocol } from './connection.ts';
import { topic } from './topic.ts';

export interface Message {
  /** Marks have none. */
  readonly key: string | undefined;
  readonly value: Json;
}

export interface Stored extends Message {
  readonly offset: number;
}

export interface Sending extends Partial<CreateRecordsBatchOptions> {
  /** -1 is all replicas that are in sync. */
  readonly acks: number;
}

/** So long a leader waits for its followers: less than a client waits for the leader. */
const replicatedWithinMs = 1000;

/** Resolves to its offset; to -1 where none is told. */
export async function produce(
  { ask }: Broker,
  partition: number,
  { key, value }: Message,
  sending: Sending,
): Promise<number> {
  const record = {
    topic,
    partition,
    value: Buffer.from(JSON.stringify(value)),
    ...(key === undefined ? {} : { key: Buffer.from(key) }),
  };
  const answer = await ask(protocol().produceV11, sending.acks, replicatedWithinMs, [record], sending);
  // With `acks=0` no answer comes.
  return typeof answer === 'boolean' ? -1 : Number(answer.responses[0]?.partitionResponses[0]?.baseOffset);
}

export interface Reading {
  readonly partition: number;
  /** `isolation.level=read_committed` */
  readonly committedOnly: boolean;
}

export interface Fetched {
  readonly records: readonly Stored[];
  /** Where to go on. */
  readonly next: number;
}

const mostBytes = 1024 * 1024;

/** From this very broker, be it leader or follower. */
export async function fetchFrom(
  { ask }: Broker,
  { partition, committedOnly }: Reading,
  from: number,
  waitsMs = 0,
): Promise<Fetched> {
  const place = {
    partition,
    fetchOffset: BigInt(from),
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    partitionMaxBytes: mostBytes,
  };
  const wanted = [{ topicId: topic, partitions: [place] }];
  const noSession = [0, -1] as const;
  const { responses } = await ask(
    protocol().fetchV12,
    waitsMs,
    1,
    mostBytes,
    Number(committedOnly),
    ...noSession,
    wanted,
    [],
    '',
  );
  return visibleIn(responses[0]?.partitions[0] ?? { abortedTransactions: [] }, from);
}

/** A broker sends what was aborted too, and says where each such transaction begins: it ends at its producer's next control batch. */
export function visibleIn(
  {
    records: batches = [],
    abortedTransactions,
  }: Pick<fetchV12.FetchResponsePartition, 'records' | 'abortedTransactions'>,
  from: number,
): Fetched {
  const records: Stored[] = [];
  let aborted = abortedTransactions;
  let next = from;
  for (const batch of batches) {
    const first = Number(batch.firstOffset);
    next = first + batch.lastOffsetDelta + 1;
    const within = aborted.find(
      ({ producerId, firstOffset }) => producerId === batch.producerId && firstOffset <= batch.firstOffset,
    );
    if ((batch.attributes & protocol().IS_CONTROL) !== 0) aborted = aborted.filter((other) => other !== within);
    else if (within === undefined) {
      for (const { key, value, offsetDelta } of batch.records) {
        records.push({ offset: first + offsetDelta, key: key?.toString(), value: JSON.parse(String(value)) });
      }
    }
  }
  return { records: records.filter(({ offset }) => offset >= from), next };
}

/**
 * All that a replica has before a mark that is written now. A plain fetch may end early, at a follower that lags, at a new leader and
 * before an open transaction, and what it lacks would be taken for lost.
 */
export async function readAll(leader: Broker, replica: Broker, reading: Reading): Promise<readonly Stored[]> {
  const mark = randomUUID();
  await produce(leader, reading.partition, { key: undefined, value: mark }, { acks: -1 });
  let all: readonly Stored[] = [];
  for (let from = 0; ; ) {
    const { records, next } = await fetchFrom(replica, reading, from, replicatedWithinMs);
    if (next === from) throw new Error(`the replica shows nothing from offset ${from} on, and there is more`);
    all = all.concat(records);
    const end = all.findIndex(({ value }) => value === mark);
    if (end >= 0) return all.slice(0, end);
    from = next;
  }
}
