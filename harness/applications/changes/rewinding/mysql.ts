/** Rewinds MySQL or MariaDB. It reads each table whose checksum has changed, because a cascade shows in no log and no trigger. */

import { NotRewound } from '../rewind.ts';
import { maxRows, tooLarge } from '../snapshots.ts';
import { renamingCells } from './cells.ts';
import { type Counter, serialColumnsOf } from './counters.ts';
import { Journal } from './journal.ts';
import {
  countDefinitions,
  guardTriggers,
  isDefining,
  lenientMode,
  readCounters,
  readDefinitions,
  readTables,
  rewindingVariable,
  type Table,
} from './mysql-catalog.ts';
import { readChecksums, readRows, statementsOf } from './mysql-rows.ts';
import { type Edit, rewinderOf } from './rows.ts';
import { lockTimeoutSeconds, type OpenRewinder, type Run, replica, sessionOf, withRetries } from './session.ts';

export const rewindMysql: OpenRewinder = async (own) => {
  const { run } = sessionOf(own, prepare);
  // Only a privileged user may ask.
  if ((await run('SHOW REPLICA STATUS').catch(() => [])).length > 0) return replica;
  const journal = new Journal();
  const skipped = new Map<string, string>();
  const versions = new Map<string, string>();
  let tables: ReadonlyMap<string, Table> = new Map();
  let objects: ReadonlyMap<string, string> = new Map();
  let definitions = Number.NaN;
  const tableOf = (name: string): Table => tables.get(name) as Table;

  /** A statement of our own, after which the catalog need not be read again. */
  async function alter(statement: string): Promise<void> {
    await run(statement);
    definitions++;
  }
  async function readCatalog(): Promise<void> {
    const count = await countDefinitions(run);
    if (count === definitions) return;
    const isFinal = !(await isDefining(run));
    tables = await readTables(run, own.store);
    objects = await readDefinitions(run);
    definitions = isFinal ? count : Number.NaN;
    for (const { name, kind, quoted } of tables.values()) {
      // With a cache, it does not tell its next value.
      if (kind === 'SEQUENCE') await alter(`ALTER SEQUENCE ${quoted} NOCACHE`);
      else if (kind !== 'BASE TABLE') skipped.set(name, `\`${name}\`, which is a ${kind} table`);
    }
    for (const name of [...versions.keys()].filter((one) => !tables.has(one))) {
      journal.replace(name, []);
      versions.delete(name);
    }
  }
  async function pull(): Promise<void> {
    await readCatalog();
    const followed = [...tables.values()].filter(({ name, kind }) => kind !== 'SEQUENCE' && !skipped.has(name));
    const sums = await readChecksums(run, followed);
    for (const [index, table] of followed.entries()) {
      const sum = sums[index];
      const version = `${sum} ${table.shape}`;
      if (versions.get(table.name) === version) continue;
      const rows = await readRows(run, table);
      if (rows.length > maxRows) skipped.set(table.name, tooLarge(table.name));
      else journal.replace(table.name, rows);
      // A write may have come between the checksum and the rows, and may be undone later.
      const isStable = (await readChecksums(run, [table]))[0] === sum;
      versions.set(table.name, isStable ? version : '');
    }
  }
  async function write(edits: readonly Edit[]): Promise<void> {
    for (const { table } of edits) {
      if (tableOf(table).triggers.length > 0) await guardTriggers(run, tableOf(table));
      versions.set(table, '');
    }
    const statementsFor = (hasTransactions: boolean): readonly string[] =>
      edits
        .filter(({ table }) => tableOf(table).hasTransactions === hasTransactions)
        .flatMap((edit) => statementsOf(tableOf(edit.table), edit));
    for (const statement of ['BEGIN', ...statementsFor(true), 'COMMIT', ...statementsFor(false)]) await run(statement);
  }
  async function writeCounters(counters: readonly Counter[]): Promise<void> {
    for (const { name, next } of counters) {
      const { kind, quoted } = tableOf(name);
      await alter(
        kind === 'SEQUENCE'
          ? `ALTER SEQUENCE ${quoted} RESTART ${next}`
          : `ALTER TABLE ${quoted} AUTO_INCREMENT = ${next}`,
      );
    }
  }
  await withRetries(pull);
  return {
    ...rewinderOf({
      journal,
      skipped,
      write,
      pull: () => withRetries(pull),
      renaming: (renames) => renamingCells(renames, ['latin1']),
      definitions: () => objects,
      shapes: () => new Map([...tables].map(([name, { shape }]) => [name, shape])),
      // InnoDB sorts any other table by its key.
      keepsOrder: (name) => !tableOf(name).columns.some(({ isKey }) => isKey),
      counters: { read: () => readCounters(run, own.store, tables), write: writeCounters },
    }),
    sequences: () => serialColumnsOf(tables.values()),
  };
};

const secondsPerDay = 86_400;

async function prepare(run: Run): Promise<void> {
  await run('SET NAMES utf8mb4');
  await run(`SET ${rewindingVariable} = 1, ${lenientMode}, foreign_key_checks = 0, autocommit = 1, time_zone = '+00:00',
    sql_safe_updates = 0, lock_wait_timeout = ${lockTimeoutSeconds}, innodb_lock_wait_timeout = ${lockTimeoutSeconds},
    wait_timeout = ${secondsPerDay}, long_query_time = ${secondsPerDay}
    /*!80003 , information_schema_stats_expiry = 0 */`);
  // The slow log may also take each statement that uses no index. In MySQL, only a privileged user can prevent that.
  await run(`SET min_examined_row_limit = ${2 ** 32 - 1}`).catch(() => {});
  // It locks no gaps between rows.
  await run('SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED');
  if (Number((await run('SELECT @@general_log'))[0]?.[0]) === 0) return;
  await run('SET sql_log_off = 1').catch(() => {
    throw new NotRewound('its user lacks the right to keep rows out of the general log');
  });
}
