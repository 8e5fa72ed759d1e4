/**
 * Clients of one PostgreSQL server: a register, a set, a list, and transactions over several lists. Each speaks to the node that it is
 * told to, and to no other.
 */

import type { ClientFactory } from '../../../harness/core/model/target.ts';
import type { Completion, Invocation, Json, VariantSettings } from '../../../harness/core/model/types.ts';
import { wordsOf } from '../../../harness/core/util/errors.ts';
import { sessionClient } from '../parts/session-client.ts';
import { connect, type Database, isRefusal } from './connection.ts';

type Carry = (invocation: Invocation, database: Database, variant: VariantSettings) => Promise<Completion>;

const clientOf =
  (carry: Carry): ClientFactory =>
  (cluster, variant) =>
    sessionClient(cluster, {
      connect: (address) => (variant.readsAtStandbys === true ? connect(address) : connectToPrimary(address)),
      carry: (invocation, database) => carry(invocation, database, variant),
      isRefusal,
    });

/** As `target_session_attrs=primary` of the other client libraries. A primary ends all connections before it becomes a standby. */
async function connectToPrimary(address: string): Promise<Database> {
  const database = await connect(address);
  const { rows } = await database.query('select pg_is_in_recovery() as standby');
  if (rows[0]?.standby === false) return database;
  database.end();
  throw new Error('it is a standby');
}

const done: Completion = { type: 'ok', output: null };

/** `read`, `write`, `cas` of one key. */
export const registerClient = clientOf(async ({ action, input, key = '' }, { query }) => {
  switch (action) {
    case 'read': {
      const { rows } = await query('select value from registers where key = $1', [key]);
      return { type: 'ok', output: (rows[0]?.value ?? null) as Json };
    }
    case 'write':
      await query('insert into registers values ($1, $2) on conflict (key) do update set value = excluded.value', [
        key,
        input,
      ]);
      return done;
    case 'cas': {
      const [expected, replacement] = input as readonly [Json, Json];
      const { rowCount } =
        expected === null
          ? await query('insert into registers values ($1, $2) on conflict do nothing', [key, replacement])
          : await query('update registers set value = $3 where key = $1 and value = $2', [key, expected, replacement]);
      return rowCount === 1 ? done : { type: 'fail', error: 'precondition' };
    }
    default:
      throw new Error(`a register does not know the action ${action}`);
  }
});

/** `add` and `read` of a set: a row for each member. */
export const setClient = clientOf(async ({ action, input, key = '' }, { query }) => {
  if (action === 'read') {
    const { rows } = await query('select value from members where key = $1', [key]);
    return { type: 'ok', output: rows.map(({ value }) => value as Json) };
  }
  if (action !== 'add') throw new Error(`a set does not know the action ${action}`);
  await query('insert into members values ($1, $2)', [key, input]);
  return done;
});

const readList = 'select value from lists where key = $1';
const appendToList =
  'insert into lists values ($1, array[$2::integer]) on conflict (key) do update set value = lists.value || excluded.value';

/** `txn`: appends to lists and reads of them, in one transaction of the isolation level that the variant says. */
export const transactionClient = clientOf(async ({ input }, database, { isolation }) => {
  const steps = input as readonly (readonly ['append' | 'r', string, Json])[];
  const output: Json[] = [];
  let isCommitting = false;
  try {
    await database.query(`begin isolation level ${String(isolation).replace('-', ' ')}`);
    for (const [f, key, value] of steps) {
      const { rows } = await (f === 'r' ? database.query(readList, [key]) : database.query(appendToList, [key, value]));
      output.push(f === 'r' ? [f, key, (rows[0]?.value ?? []) as Json] : [f, key, value]);
    }
    isCommitting = true;
    const { command } = await database.query('commit');
    // What cannot be committed any more is rolled back, without an error.
    return command === 'COMMIT' ? { type: 'ok', output } : { type: 'fail', error: 'it was rolled back' };
  } catch (error) {
    if (isCommitting && !isRefusal(error)) throw error;
    // Who never asked for the commit has changed nothing: the server rolls back when the connection ends.
    if (isRefusal(error)) await database.query('rollback').catch(database.end);
    else database.end();
    return { type: 'fail', error: wordsOf(error) };
  }
});
