/** Clients for servers that speak the MySQL protocol: MySQL, MariaDB, Galera and Vitess. */

import type { Json } from '#harness/core/model/types';
import { errorMessage } from '#harness/core/util/errors';
import { portOf } from '#harness/databases/wire';
import { type ActionContext, casAction, clientsOf, Refusal } from '../parts/actions.ts';
import { withTimeout } from '../parts/library.ts';
import { withSession } from '../parts/session-client.ts';
import type { Login } from '../sql/dialect.ts';
import { open } from './connection.ts';

const catalogueLogin: Login = { user: 'client', password: '', database: '' };

/** ER_OPTION_PREVENTS_STATEMENT: the server is a read-only replica. */
const readOnly = 1290;
/** ER_LOCK_DEADLOCK: a deadlock or, in Galera, a transaction that was not certified. */
const deadlock = 1213;
/** ER_CHECKREAD: a row has changed since the snapshot. */
const rowChanged = 1020;
const errorNumberOf = (error: unknown): number => (error as { readonly errno?: number }).errno ?? 0;

export const tables = [
  'create table if not exists t.registers (k varchar(40) primary key, v bigint)',
  'create table if not exists t.members (k varchar(40), v bigint, primary key (k, v))',
  "insert ignore into t.registers (k, v) values ('counter', 0)",
];

type Rows = readonly Readonly<Record<string, Json>>[];

export async function connect(address: string, timeoutMs = 2000, login = catalogueLogin) {
  const { connection, isOpen, end } = await open({ ...portOf(address), login }, timeoutMs);
  const query = async <T = Rows>(text: string, ...values: Json[]): Promise<T> => {
    const [result] = await withTimeout(connection.promise().query(text, values), timeoutMs).catch((error: unknown) => {
      throw errorNumberOf(error) === readOnly ? new Refusal(errorMessage(error)) : error;
    });
    return result as T;
  };
  const register = async (key: string): Promise<Json> =>
    (await query('select v from t.registers where k = ?', key))[0]?.v ?? null;
  /** Unlike `end`, it leaves no warning in the server's log. */
  const logOut = (): void => connection.end(end);
  return { query, register, isOpen, end, logOut };
}

export const queryOnce = (address: string, text: string): Promise<Rows> =>
  withSession(connect)(address, ({ query }) => query(text));

const clientOf = clientsOf((address) => connect(address));
type Changed = { readonly affectedRows: number };

const setClient = clientOf({
  add: ({ query }, { key, input }) => query('insert into t.members (k, v) values (?, ?)', key, input),
  read: async ({ query }, { key }) => (await query('select v from t.members where k = ?', key)).map(({ v }) => v),
});

/** Increments the counter with a read-modify-write transaction, as an ORM would. */
export async function incrementCounter(
  { query, register, end }: Awaited<ReturnType<typeof connect>>,
  { input }: ActionContext,
): Promise<void> {
  let isCommitting = false;
  try {
    await query('begin');
    await query("update t.registers set v = ? where k = 'counter'", Number(await register('counter')) + Number(input));
    isCommitting = true;
    await query('commit');
  } catch (error) {
    await query('rollback').catch(end);
    // Galera also answers a commit with the deadlock error if the node loses its cluster connection during
    // certification. The other nodes may still apply that write set, and the client cannot tell the cases apart.
    const isRolledBack = errorNumberOf(error) === rowChanged || (errorNumberOf(error) === deadlock && !isCommitting);
    throw isRolledBack ? new Refusal(errorMessage(error)) : error;
  }
}

export const clients = {
  set: setClient,
  'g-set': setClient,
  'replicated-set': setClient,
  register: clientOf({
    read: ({ register }, { key }) => register(key),
    write: ({ query }, { key, input }) =>
      query('insert into t.registers (k, v) values (?, ?) on duplicate key update v = ?', key, input, input),
    cas: casAction(async ({ query }, key, expected, replacement) => {
      const { affectedRows } = await (expected === null
        ? query<Changed>('insert ignore into t.registers (k, v) values (?, ?)', key, replacement)
        : query<Changed>('update t.registers set v = ? where k = ? and v = ?', replacement, key, expected));
      return affectedRows === 1;
    }),
  }),
  'g-counter': clientOf({
    read: ({ register }) => register('counter'),
    add: incrementCounter,
  }),
};
