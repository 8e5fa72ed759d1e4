/** Rewinds the databases of a PostgreSQL server, from version 12. It needs a superuser, as the usual images have. */

import { blockedQuery, databasesQuery } from '../postgres.ts';
import { type Yielding, yieldTemplates } from '../postgres-templates.ts';
import type { Restore } from '../rewind.ts';
import { serialColumnsOf } from './counters.ts';
import { PostgresDatabase } from './postgres-database.ts';
import { rewinderOf } from './rows.ts';
import { lockTimeoutSeconds, type OpenRewinder, type Run, replica, sessionOf, withRetries } from './session.ts';

const settings = {
  // Neither triggers nor foreign keys act.
  session_replication_role: 'replica',
  // Statements and errors quote rows, and the run keeps the server's log.
  log_min_messages: 'panic',
  lock_timeout: `${lockTimeoutSeconds}s`,
  statement_timeout: '0',
  idle_session_timeout: '0',
  synchronous_commit: 'local',
  default_transaction_isolation: 'read committed',
  // Values must survive the way through text.
  client_encoding: 'UTF8',
  standard_conforming_strings: 'on',
  extra_float_digits: '3',
  DateStyle: 'ISO',
  // Rows must be read in their order.
  max_parallel_workers_per_gather: '0',
  jit: 'off',
};
/** Leaves out those that the server's version lacks. */
const settingsQuery = `SELECT set_config(key, value, false) FROM json_each_text('${JSON.stringify(settings)}')
  WHERE current_setting(key, true) IS NOT NULL`;

export const rewindPostgres: OpenRewinder = async (own) => {
  const sessions: Yielding[] = [];
  function open(database = own.store.database): Run {
    const session = sessionOf({ ...own, store: { ...own.store, database } }, (run) => run(settingsQuery));
    sessions.push({ database: String(database), disconnect: session.disconnect });
    return session.run;
  }
  const run = open();
  if ((await run('SELECT pg_is_in_recovery()'))[0]?.[0] === true) return replica;
  own.opened(yieldTemplates(open(), sessions));
  const listDatabases = async (): Promise<string[]> => (await withRetries(() => run(databasesQuery))).map(String);
  const names = await listDatabases();
  const databases = names.map((name) => new PostgresDatabase(() => open(name)));
  const rewinders = databases.map(rewinderOf);
  // A connection to one of these would keep the suite that made it from dropping it.
  let later: readonly string[] = [];
  async function findLater(): Promise<void> {
    later = (await listDatabases()).filter((name) => !names.includes(name));
  }
  return {
    async mark() {
      await findLater();
      const restores: Restore[] = [];
      for (const { mark } of rewinders) restores.push(await mark());
      return async (options) => {
        await findLater();
        for (const restore of restores) await restore(options);
      };
    },
    unrewound: () => [
      ...new Set(rewinders.flatMap(({ unrewound }) => unrewound())),
      ...databases.flatMap(({ leftovers }) => [...leftovers.data]),
      ...later.map((name) => `the database \`${name}\`, which was created during the run`),
    ],
    sequences: () =>
      databases.flatMap(({ tables }) =>
        serialColumnsOf([...tables.values()].map(({ root, columns }) => ({ name: root, columns }))),
      ),
    source: {
      method: 'logical decoding',
      get unseen() {
        return databases.flatMap(({ skipped, leftovers }) => [...skipped.values(), ...leftovers.unseen]);
      },
      drain: async () => (await Promise.all(databases.map((database) => database.drain()))).flat(),
      isBlocked: async () => (await withRetries(() => run(blockedQuery))).length > 0,
    },
  };
};
