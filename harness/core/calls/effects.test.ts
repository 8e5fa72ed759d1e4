import { expect, test } from 'vitest';
import type { Call, CallProtocol } from '../model/types.ts';
import { isCommit, isWrite } from './effects.ts';

const effectOf = (protocol: CallProtocol, label: string, more?: Partial<Call>): string => {
  const call = { id: 0, from: 'a', to: 'b', connection: 0, sentAt: 0, protocol, label, request: label, ...more };
  return isCommit(call) ? 'commit' : isWrite(call) ? 'write' : 'none';
};

test.each([
  ['postgres', 'DECLARE', 'none'],
  ['postgres', 'FETCH', 'none'],
  ['postgres', 'CLOSE', 'none'],
  ['amqp', 'basic.publish orders', 'write'],
  ['amqp', 'basic.ack orders', 'write'],
  ['amqp', 'tx.commit', 'commit'],
  ['kafka', 'OffsetCommit orders', 'write'],
  ['kafka', 'Fetch', 'none'],
  ['kafka', 'EndTxn commit', 'commit'],
  ['kafka', 'EndTxn abort', 'none'],
  ['mongodb', 'find orders', 'none'],
  ['mongodb', 'findAndModify orders', 'write'],
  ['mongodb', 'aggregate orders', 'none'],
  ['mongodb', 'aggregate orders $merge', 'write'],
  ['mongodb', 'commitTransaction', 'commit'],
  ['grpc', 'bank.Ledger/Book', 'write'],
  ['grpc', 'bank.Ledger/GetOrder', 'none'],
  ['grpc', 'bank.Ledger/GetOrCreate', 'write'],
  ['grpc', 'bank.Ledger/Listen', 'write'],
] as const)('the effect of %s `%s` is %s', (protocol, label, effect) => {
  expect(effectOf(protocol, label)).toBe(effect);
});

test('a push writes nothing', () => {
  expect(effectOf('amqp', 'basic.deliver orders', { isPush: true })).toBe('none');
});
