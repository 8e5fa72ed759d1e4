/** The two requests of a transaction, in version 3: later versions of AddPartitionsToTxn are for brokers only. */
import { type Broker, protocol } from './connection.ts';
import { topic } from './topic.ts';

export interface Transaction {
  readonly transactionalId: string;
  readonly producerId: bigint;
  readonly producerEpoch: number;
}

export async function addPartition(coordinator: Broker, transaction: Transaction, partition: number): Promise<void> {
  const topics = [{ name: topic, partitions: [partition] }];
  await coordinator.request(protocol().addPartitionsToTxnV3, [{ ...transaction, verifyOnly: false, topics }]);
}

export async function endTransaction(coordinator: Broker, transaction: Transaction, commits: boolean): Promise<void> {
  const { transactionalId, producerId, producerEpoch } = transaction;
  await coordinator.request(protocol().endTxnV3, transactionalId, producerId, producerEpoch, commits);
}
