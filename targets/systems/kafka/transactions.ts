/**
 * The two requests of a transaction, in version 3: later versions of AddPartitionsToTxn are for brokers only. Version 1 of
 * the library lacks them.
 */
import type { Reader, Writer } from '@platformatic/kafka';
import { type Broker, BrokerError, protocol } from './connection.ts';
import { topic } from './topic.ts';

export interface Transaction {
  readonly transactionalId: string;
  readonly producerId: bigint;
  readonly producerEpoch: number;
}

export const apiKeys = { addPartitionsToTxn: 24, endTxn: 26 };
const version = 3;

export function addPartition(coordinator: Broker, transaction: Transaction, partition: number): Promise<void> {
  const [isCompact, hasTags] = [true, false];
  const body = startOf(transaction).appendArray([topic], (writer, name) =>
    writer.appendString(name).appendArray([partition], (_, index) => writer.appendInt32(index), isCompact, hasTags),
  );
  return send(coordinator, apiKeys.addPartitionsToTxn, body, (reader) => {
    reader.readUnsignedVarInt(); // one topic
    reader.readString();
    reader.readUnsignedVarInt(); // one partition
    reader.readInt32();
    return reader.readInt16();
  });
}

export const endTransaction = (coordinator: Broker, transaction: Transaction, commits: boolean): Promise<void> =>
  send(coordinator, apiKeys.endTxn, startOf(transaction).appendBoolean(commits), (reader) => reader.readInt16());

const startOf = ({ transactionalId, producerId, producerEpoch }: Transaction): Writer =>
  protocol().Writer.create().appendString(transactionalId).appendInt64(producerId).appendInt16(producerEpoch);

async function send(
  broker: Broker,
  key: number,
  body: Writer,
  readErrorCode: (reader: Reader) => number,
): Promise<void> {
  const { createAPI, protocolErrorsCodesById } = protocol();
  const api = createAPI<[], number>(
    key,
    version,
    () => body.appendTaggedFields(),
    (_id, _key, _version, reader) => {
      reader.readInt32(); // throttle time
      return readErrorCode(reader);
    },
  );
  const code = await broker.request({ api });
  if (code !== 0) throw new BrokerError(protocolErrorsCodesById[code] ?? `error ${code}`);
}
