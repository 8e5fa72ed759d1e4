/**
 * A producer that sends one record at a time, as the variant says: `acks`, `retries`, `idempotence`, `transactions`. It sends only to its
 * own node, while that believes it leads, so the history names who really acknowledged.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { Completion, Json, NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { wordsOf } from '../../../harness/core/util/errors.ts';
import { type Broker, type Brokers, isAnswer, protocol } from './connection.ts';
import { produce, type Sending } from './records.ts';
import { coordinatorOf, leadership, partitionOf, topic } from './topic.ts';

/** Its output is the offset. Rejects only where the record will certainly never count. */
export type Send = (node: NodeId, key: string, value: Json) => Promise<Completion>;

type Identity = Required<Pick<Sending, 'producerId' | 'producerEpoch' | 'sequences'>>;

const backOffMs = 50;

/** @param aborts asked at the end of each transaction */
export function createProducer(brokers: Brokers, variant: VariantSettings, aborts = () => false): Send {
  const send = variant.transactions === true ? inTransactions(brokers, aborts) : withRetries(brokers, variant);
  return async (node, key, value) => {
    const { leader } = await leadership(await brokers(node), partitionOf(key));
    if (leader !== node) throw new Error(`not sent: ${leader} leads`);
    return send(node, key, value);
  };
}

function withRetries(brokers: Brokers, variant: VariantSettings): Send {
  const acks = variant.acks === 'all' ? -1 : Number(variant.acks);
  // As in the Java client, there is no idempotence with fewer acknowledgements.
  const isIdempotent = variant.idempotence === true && acks === -1;
  let kept: Identity | undefined;
  return async (node, key, value) => {
    const identity = isIdempotent ? (kept ?? (await register(await brokers(node), null))) : undefined;
    // After a send that is given up, nobody knows which sequence number comes next.
    kept = undefined;
    let type: 'fail' | 'info' = 'fail';
    for (let retries = Number(variant.retries); ; retries--) {
      try {
        const output = await inSequence(await brokers(node), key, value, { acks, ...identity });
        kept = identity;
        return { type: 'ok', output };
      } catch (error) {
        // Even NOT_LEADER_OR_FOLLOWER may come after the append, from a leader that was deposed while it waited for its followers.
        if (!isAnswer(error, 'NOT_ENOUGH_REPLICAS')) type = 'info';
        if (retries <= 0) return { type, error: wordsOf(error) };
      }
      await pause(backOffMs);
    }
  };
}

/** Then the coordinator aborts what a producer has left open, and readers can go on. */
const transactionTimeoutMs = 3000;

/** Each record in a transaction. After any error it takes a new name, so that no late request counts for a later transaction. */
function inTransactions(brokers: Brokers, aborts: () => boolean): Send {
  const begin = async (node: NodeId) => {
    const transactionalId = randomUUID();
    const coordinator = await brokers(await coordinatorOf(await brokers(node), 'transaction', transactionalId));
    return { coordinator, identity: { transactionalId, ...(await register(coordinator, transactionalId)) } };
  };
  let kept: Awaited<ReturnType<typeof begin>> | undefined;
  return async (node, key, value) => {
    const { coordinator, identity } = kept ?? (await begin(node));
    kept = undefined;
    const topics = [{ name: topic, partitions: [partitionOf(key)] }];
    await afterTheLast(() =>
      coordinator.ask(protocol().addPartitionsToTxnV3, [{ ...identity, verifyOnly: false, topics }]),
    );
    const output = await inSequence(await brokers(node), key, value, { acks: -1, ...identity });
    const commits = !aborts();
    try {
      await coordinator.ask(
        protocol().endTxnV3,
        identity.transactionalId,
        identity.producerId,
        identity.producerEpoch,
        commits,
      );
    } catch (error) {
      return { type: commits ? 'info' : 'fail', error: wordsOf(error) };
    }
    kept = { coordinator, identity };
    return commits ? { type: 'ok', output } : { type: 'fail', error: 'its transaction was aborted' };
  };
}

/** The end of a transaction is answered before it is in the partitions; until it is, the protocol has the next one ask again. */
async function afterTheLast(begin: () => Promise<unknown>, tries = 10): Promise<void> {
  try {
    await begin();
  } catch (error) {
    if (tries === 1 || !isAnswer(error, 'CONCURRENT_TRANSACTIONS')) throw error;
    await pause(backOffMs);
    await afterTheLast(begin, tries - 1);
  }
}

async function register({ ask }: Broker, transactionalId: string | null): Promise<Identity> {
  const { initProducerIdV4, NumericMap } = protocol();
  const { producerId, producerEpoch } = await ask(initProducerIdV4, transactionalId, transactionTimeoutMs, -1n, -1);
  return { producerId, producerEpoch, sequences: new NumericMap() };
}

async function inSequence(broker: Broker, key: string, value: Json, sending: Sending): Promise<number> {
  const partition = partitionOf(key);
  const offset = await produce(broker, partition, { key, value }, sending);
  sending.sequences?.postIncrement(`${topic}:${partition}`, 1, 0);
  return offset;
}
