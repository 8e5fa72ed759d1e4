/** Clients of one server that speaks MySQL's protocol: MySQL, MariaDB, Galera, Vitess. */

import type { Json } from '../../../harness/core/model/types.ts';
import { wordsOf } from '../../../harness/core/util/errors.ts';
import { clientsOf, comparing, Refusal } from '../parts/actions.ts';
import { inTime, load } from '../parts/library.ts';
import { briefly } from '../parts/session-client.ts';

export const library = 'mysql2';
const timeoutMs = 2000;

/** Refused on arrival: the server is a replica. */
const readOnly = 1290;
/** A deadlock or a failed certification, and a row that has changed since the snapshot: the transaction is rolled back. */
const conflicts = [1213, 1020];
const numberOf = (error: unknown): number => (error as { readonly errno?: number }).errno ?? 0;

export const tables = [
  'create table if not exists t.registers (k varchar(40) primary key, v bigint)',
  'create table if not exists t.members (k varchar(40), v bigint, primary key (k, v))',
  "insert ignore into t.registers values ('counter', 0)",
];

type Rows = readonly Readonly<Record<string, Json>>[];

async function connect(address: string) {
  const [host = '', port] = address.split(':');
  // A connection, not a pool: it retries nothing and never connects anew.
  const connection = load<typeof import('mysql2')>(library).createConnection({
    host,
    port: Number(port),
    user: 'client',
  });
  let isOpen = true;
  const end = (): void => {
    isOpen = false;
    connection.destroy();
  };
  connection.on('error', end);
  const query = async <T = Rows>(text: string, ...values: Json[]): Promise<T> => {
    const [result] = await inTime(connection.promise().query(text, values), timeoutMs).catch((error: unknown) => {
      throw numberOf(error) === readOnly ? new Refusal(wordsOf(error)) : error;
    });
    return result as T;
  };
  await inTime(connection.promise().connect(), timeoutMs).catch((error: unknown) => {
    end();
    throw error;
  });
  const register = async (key: string): Promise<Json> =>
    (await query('select v from t.registers where k = ?', key))[0]?.v ?? null;
  return { query, register, isOpen: () => isOpen, end };
}

export const ask = (address: string, text: string): Promise<Rows> =>
  briefly(connect)(address, ({ query }) => query(text));

const clientOf = clientsOf(connect);
type Changed = { readonly affectedRows: number };

const setClient = clientOf({
  add: ({ query }, { key, input }) => query('insert into t.members values (?, ?)', key, input),
  read: async ({ query }, { key }) => (await query('select v from t.members where k = ?', key)).map(({ v }) => v),
});

export const clients = {
  set: setClient,
  'g-set': setClient,
  register: clientOf({
    read: ({ register }, { key }) => register(key),
    write: ({ query }, { key, input }) =>
      query('insert into t.registers values (?, ?) on duplicate key update v = ?', key, input, input),
    cas: comparing(async ({ query }, key, expected, replacement) => {
      const { affectedRows } = await (expected === null
        ? query<Changed>('insert ignore into t.registers values (?, ?)', key, replacement)
        : query<Changed>('update t.registers set v = ? where k = ? and v = ?', replacement, key, expected));
      return affectedRows === 1;
    }),
  }),
  // Read, added to by the application, and written back, as a mapper of objects does it.
  'g-counter': clientOf({
    read: ({ register }) => register('counter'),
    async add({ query, register, end }, { input }) {
      try {
        await query('begin');
        await query(
          "update t.registers set v = ? where k = 'counter'",
          Number(await register('counter')) + Number(input),
        );
        await query('commit');
      } catch (error) {
        await query('rollback').catch(end);
        throw conflicts.includes(numberOf(error)) ? new Refusal(wordsOf(error)) : error;
      }
    },
  }),
};
