import { expect, test, vi } from 'vitest';
import { mysqlDialect } from '../mysql/lists.ts';
import { postgresDialect } from '../postgres/lists.ts';
import type { ListSession } from './dialect.ts';
import { type SqlTransactionOptions, validate } from './options.ts';
import { transact } from './transaction.ts';

const dialects = { postgres: postgresDialect, mysql: mysqlDialect };
const append = [['append', 'k', 1]] as const;

const failingAt = (step: keyof ListSession, fields: object): ListSession => ({
  isOpen: () => true,
  end: vi.fn(),
  createTable: vi.fn(),
  begin: vi.fn(),
  read: async () => [],
  append: vi.fn(),
  commit: async () => 'committed',
  rollBack: vi.fn(async () => {}),
  [step]: () => Promise.reject(Object.assign(new Error('no'), fields)),
});

test.each([
  ['postgres', 'append', { code: 'ECONNRESET' }, 'fail', 'end'],
  ['postgres', 'commit', { code: 'ECONNRESET' }, 'info', 'end'],
  ['postgres', 'commit', { severity: 'ERROR', code: '40001' }, 'fail', 'rollBack'],
  ['postgres', 'commit', { severity: 'ERROR', code: '40003' }, 'info', 'rollBack'],
  ['postgres', 'commit', { severity: 'ERROR', code: '08006' }, 'info', 'rollBack'],
  ['postgres', 'commit', { severity: 'FATAL', code: '57P01' }, 'info', 'rollBack'],
  ['mysql', 'append', { sqlMessage: '', errno: 1205 }, 'fail', 'rollBack'],
  ['mysql', 'append', { sqlMessage: '', errno: 1213 }, 'fail', 'rollBack'],
  ['mysql', 'commit', { sqlMessage: '', errno: 1213 }, 'info', 'rollBack'],
  ['mysql', 'commit', { sqlMessage: '', errno: 1020 }, 'fail', 'rollBack'],
  ['mysql', 'commit', {}, 'info', 'end'],
] as const)('%s: an error at the %s with %j is %s, after %s', async (protocol, step, error, type, cleanUp) => {
  const session = failingAt(step, error);
  expect(await transact(session, dialects[protocol], 'serializable', append)).toEqual({ type, error: 'no' });
  expect(session[cleanUp]).toHaveBeenCalled();
});

test('a transaction that only reads is never unknown, and is the only kind that a read-only server gets', async () => {
  const read = [['r', 'k', null]] as const;
  expect(await transact(failingAt('commit', {}), mysqlDialect, 'serializable', read)).toMatchObject({ type: 'fail' });
  const replica = failingAt('refuseIfReadOnly', {});
  expect(await transact(replica, mysqlDialect, 'serializable', read)).toEqual({ type: 'ok', output: [['r', 'k', []]] });
  expect(await transact(replica, mysqlDialect, 'serializable', append)).toMatchObject({ type: 'fail' });
  expect(replica.append).not.toHaveBeenCalled();
});

test.each([
  ['protocol', 'mariadb'],
  ['isolation', 'snapshot'],
  ['consistency', 'serialisable'],
  ['consistency', undefined],
  ['password', 1234],
  ['host', 'db'],
])('the option %s = %s is refused by name', (name, value) => {
  const options = { protocol: 'mysql', isolation: 'serializable', consistency: 'serializable', [name]: value };
  expect(() => validate(options as SqlTransactionOptions)).toThrow(`\`${name}\``);
});
