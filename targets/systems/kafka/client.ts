/** Clients of Kafka: lists that grow, logs that are polled by a group, and events for the consumer in the container (`worker.ts`). */
import { milliseconds, promisedClient } from '../../../harness/core/model/define.ts';
import type { ClientFactory, Connection } from '../../../harness/core/model/target.ts';
import type { Completion, Invocation, Json, NodeId } from '../../../harness/core/model/types.ts';
import { wordsOf } from '../../../harness/core/util/errors.ts';
import { createSessions } from '../parts/session-client.ts';
import { type Broker, type Brokers, connect, protocol } from './connection.ts';
import { createProducer, type Send } from './producer.ts';
import { fetchFrom, type Reading, readAll } from './records.ts';
import { coordinatorOf, leadership, partitionOf, topic } from './topic.ts';
import { workerPort } from './worker.ts';

interface Parts {
  readonly cluster: Connection;
  readonly brokers: Brokers;
  readonly send: Send;
  readingOf(key: string): Reading;
}

/** Rejects only where nothing was changed. */
type Carry = (invocation: Invocation, node: NodeId) => Promise<Completion>;

const abortedShare = 0.2;
/** Clients that are turned away at once would use up the load's rate, and leave little to those at the leader. */
const backOff = milliseconds(1000);

const clientOf =
  (create: (parts: Parts) => Carry): ClientFactory =>
  (cluster, variant) => {
    const { sessionTo: brokers, end } = createSessions((node) => connect(cluster.address(node)));
    const readingOf = (key: string): Reading => ({
      partition: partitionOf(key),
      committedOnly: variant.readCommitted === true,
    });
    const carry = create({
      cluster,
      brokers,
      readingOf,
      send: createProducer(brokers, variant, () => cluster.random.chance(abortedShare)),
    });
    const failed = (error: unknown): Promise<Completion> =>
      new Promise((resolve) => cluster.after(backOff, () => resolve({ type: 'fail', error: wordsOf(error) })));
    return promisedClient((invocation) => carry(invocation, invocation.node ?? cluster.node).catch(failed), end);
  };

const ok = (output: Json): Completion => ({ type: 'ok', output });
const withoutOffset = (completion: Completion): Completion => (completion.type === 'ok' ? ok(null) : completion);

/** `append` and `read`: a list is the records of one key. */
export const appendClient = clientOf(({ brokers, send, readingOf }) => async ({ action, input, key = '' }, node) => {
  if (action === 'append') return withoutOffset(await send(node, key, input));
  const { leader, replicas } = await leadership(await brokers(node), partitionOf(key));
  const replica = await brokers(replicas.includes(node) ? node : leader);
  const records = await readAll(await brokers(leader), replica, readingOf(key));
  return ok(records.filter((record) => record.key === key).map(({ value }) => value));
});

/** `publish` and `effects`. The consumer is at the first node, and nothing is done at the others. */
export const publishClient = clientOf(({ cluster, send }) => async ({ action, input, key = '' }, node) => {
  if (action === 'publish') return withoutOffset(await send(node, key, input));
  if (node !== cluster.nodes[0]) return ok([]);
  const answer = await fetch(`http://${cluster.address(node, workerPort)}/`, { signal: AbortSignal.timeout(5000) });
  return ok((await answer.json()) as Json);
});

/** The next offset of each key. */
type Places = Record<string, number>;

/** `send`, `poll`, `assign` and `commit`. Keys share partitions, so each has a consumer group of its name. */
export const logClient = clientOf(({ brokers, send, readingOf }) => {
  let places: Places | undefined;
  const coordinator = async (node: NodeId, key: string) =>
    brokers(await coordinatorOf(await brokers(node), 'group', key));
  const assign = async (node: NodeId, keys: readonly string[]): Promise<Places> => {
    const starts: Places = {};
    for (const key of keys) starts[key] = await committed(await coordinator(node, key), key);
    places = starts;
    return starts;
  };
  const poll = async (node: NodeId, from: Places) => {
    const messages: Record<string, Json> = {};
    const after: Places = {};
    for (const [key, start] of Object.entries(from)) {
      const { records, next } = await fetchFrom(await brokers(node), readingOf(key), start);
      messages[key] = records.filter((record) => record.key === key).map(({ offset, value }) => [offset, value]);
      after[key] = next;
    }
    return { messages, after };
  };
  const commitAll = async (node: NodeId): Promise<Completion> => {
    const all = Object.entries(places ?? {});
    try {
      for (const [key, next] of all) await commit(await coordinator(node, key), key, next);
      return ok(Object.fromEntries(all.map(([key, next]) => [key, next - 1])));
    } catch (error) {
      return { type: 'info', error: wordsOf(error) };
    }
  };
  return async ({ action, input, key = '' }, node) => {
    if (action === 'send') return send(node, key, input);
    if (action === 'assign') return ok(await assign(node, input as readonly string[]));
    if (action === 'commit') return commitAll(node);
    if (!Array.isArray(input)) return ok((await poll(node, input as Places)).messages);
    const { messages, after } = await poll(node, places ?? (await assign(node, input as readonly string[])));
    places = after;
    return ok(messages);
  };
});

async function committed({ ask }: Broker, key: string): Promise<number> {
  const topics = [{ name: topic, partitionIndexes: [partitionOf(key)] }];
  const { groups } = await ask(
    protocol().offsetFetchV9,
    [{ groupId: key, memberId: null, memberEpoch: -1, topics }],
    false,
  );
  // It is -1 where nothing was committed.
  return Math.max(0, Number(groups[0]?.topics[0]?.partitions[0]?.committedOffset));
}

async function commit({ ask }: Broker, key: string, next: number): Promise<void> {
  const partitions = [{ partitionIndex: partitionOf(key), committedOffset: BigInt(next), committedLeaderEpoch: -1 }];
  await ask(protocol().offsetCommitV9, key, -1, '', null, [{ name: topic, partitions }]);
}
