import type { RecordsBatch } from '@platformatic/kafka';
import { describe, expect, test } from 'vitest';
import type { VariantSettings } from '#harness/core/model/types';
import { type Broker, BrokerError, protocol } from './connection.ts';
import { kafka } from './patterns.ts';
import { createProducer } from './producer.ts';
import { controlBit, type ProduceOptions, readAll, visibleIn } from './records.ts';

const { produceV11, metadataV12, initProducerIdV4, findCoordinatorV4 } = protocol();

const brokerOf = (response: (apiRequest: { api: { key: number } }, args: unknown[]) => unknown): Broker => ({
  request: async (apiRequest, ...args) => response(apiRequest, args) as never,
  isOpen: () => true,
  end() {},
});

const produced = { responses: [{ partitionResponses: [{ baseOffset: 7n }] }] };

describe('a producer', () => {
  /** A producer whose leader `n1` answers requests of type `failing` with these errors, in order. */
  function producerOf(settings: VariantSettings, errors: string[], failing = produceV11.api.key) {
    const sent: string[] = [];
    let producerId = 0n;
    const broker = brokerOf((apiRequest, args) => {
      if (apiRequest === produceV11) {
        const options = args[3] as ProduceOptions;
        sent.push(`${options.producerId}:${options.sequences?.getWithDefault('log:0', 0)}`);
      }
      if (apiRequest.api.key === failing && errors.length > 0) throw new BrokerError(errors.shift());
      if (apiRequest === metadataV12)
        return { topics: [{ partitions: [{ partitionIndex: 0, leaderId: 1, replicaNodes: [], isrNodes: [] }] }] };
      if (apiRequest === findCoordinatorV4) return { coordinators: [{ nodeId: 1 }] };
      return apiRequest === initProducerIdV4 ? { producerId: ++producerId, producerEpoch: 0 } : produced;
    });
    const send = createProducer(async () => broker, { ...kafka.reference, ...settings });
    return { sent, send: async (node = 'n1') => (await send(node, 'k0', 1)).type };
  }

  test.each([
    ['fail', ['NOT_ENOUGH_REPLICAS']],
    ['info', ['NOT_ENOUGH_REPLICAS_AFTER_APPEND']],
    ['info', ['NOT_LEADER_OR_FOLLOWER']],
    ['info', ['REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS']],
  ])('records %s after %j', async (type, errors) => {
    expect(await producerOf({ retries: errors.length - 1 }, [...errors]).send()).toBe(type);
  });

  test('sends nothing to a follower', async () => {
    const { send, sent } = producerOf({}, []);
    await expect(send('n2')).rejects.toThrow('not sent: the leader is n1');
    expect(sent).toEqual([]);
  });

  test('reuses a sequence number for a retry, but never for a different record', async () => {
    const { send, sent } = producerOf({ retries: 1 }, ['REQUEST_TIMED_OUT', 'REQUEST_TIMED_OUT']);
    expect([await send(), await send(), await send()]).toEqual(['info', 'ok', 'ok']);
    expect(sent).toEqual(['1:0', '1:0', '2:0', '2:1']);
  });

  test('records info for a failed commit, and continues with a new producer ID', async () => {
    const { send, sent } = producerOf({ transactions: true }, ['NOT_COORDINATOR'], protocol().endTxnV3.api.key);
    expect([await send(), await send()]).toEqual(['info', 'ok']);
    expect(sent).toEqual(['1:0', '2:0']);
  });
});

describe('a read', () => {
  const batch = (offset: number, producerId: bigint, attributes = 0, value: Buffer = Buffer.from('1')) =>
    ({
      firstOffset: BigInt(offset),
      lastOffsetDelta: 0,
      producerId,
      attributes,
      records: [{ offsetDelta: 0, key: null, value }],
    }) as unknown as RecordsBatch;

  test('skips overlapping aborted transactions, and keeps what their producers committed before and after', () => {
    const end = (offset: number, producer: bigint) => batch(offset, producer, controlBit);
    const all = [
      batch(0, 1n),
      end(1, 1n),
      batch(2, 1n),
      batch(3, 2n),
      end(4, 1n),
      batch(5, 1n),
      batch(6, 2n),
      end(7, 2n),
      end(8, 1n),
    ];
    const abortedTransactions = [
      { producerId: 2n, firstOffset: 3n },
      { producerId: 1n, firstOffset: 2n },
    ];
    const { records, next } = visibleIn({ records: all, abortedTransactions }, 0);
    expect([records.map(({ offset }) => offset), next]).toEqual([[0, 5], 9]);
  });

  test('of the whole log continues up to its marker, and fails if the replica lacks the marker', async () => {
    const read = (isReplicated: boolean) => {
      const log = [batch(0, 1n), batch(1, 1n)];
      const leader = brokerOf((_, args) => {
        if (isReplicated) log.push(batch(2, -1n, 0, (args[2] as [{ value: Buffer }])[0].value));
        return produced;
      });
      const replica = brokerOf(() => ({
        responses: [{ partitions: [{ records: log.splice(0, 1), abortedTransactions: [] }] }],
      }));
      return readAll(leader, replica, { partition: 0, committedOnly: true });
    };
    expect(await read(true)).toHaveLength(2);
    await expect(read(false)).rejects.toThrow('no records from offset 2');
  });
});
