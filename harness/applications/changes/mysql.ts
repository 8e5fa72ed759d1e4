/** Observes MySQL or MariaDB by snapshots of the tables whose checksum has changed. */

import { toJson } from '../../service/json.ts';
import { isLockTimeout } from './rewind.ts';
import { countDefinitions, isDefining, isUsers, nameIn, readTables, type Table } from './rewinding/mysql-catalog.ts';
import { readChecksums } from './rewinding/mysql-rows.ts';
import { type Run, withRetries } from './rewinding/session.ts';
import { maxRows, snapshots } from './snapshots.ts';
import { lockWaitSeconds, type Observe, reconnecting } from './source.ts';

const sequencesQuery = `SELECT table_schema, table_name, column_name FROM information_schema.columns
  WHERE (extra LIKE '%auto_increment%' OR column_default LIKE 'nextval(%') AND ${isUsers}`;
const limitLockWait = `SET lock_wait_timeout = ${lockWaitSeconds}`;

export const observeMysql: Observe = async (store, address, opened) => {
  const { query, close } = reconnecting(store, address, limitLockWait);
  opened(close);
  await query(limitLockWait, []);
  const nameOf = (schema: unknown, table: unknown): string => nameIn(store, schema, table);
  const sequences = (await query(sequencesQuery, [])).rows.map(
    ([schema, table, column]) => `${nameOf(schema, table)}.${column}`,
  );
  const run: Run = async (statement) => (await query(statement, [])).rows;
  let tables: ReadonlyMap<string, Table> = new Map();
  let definitions = Number.NaN;
  async function versions(skipped: ReadonlySet<string>): Promise<ReadonlyMap<string, string>> {
    const count = await countDefinitions(run);
    if (count !== definitions) {
      const isFinal = !(await isDefining(run));
      tables = await readTables(run, store);
      definitions = isFinal ? count : Number.NaN;
    }
    const followed = [...tables.values()].filter(({ name, kind }) => kind !== 'SEQUENCE' && !skipped.has(name));
    const sums = await readChecksums(run, followed);
    return new Map(followed.map(({ name }, index) => [name, String(sums[index])]));
  }
  const source = await snapshots({
    // A fixture may drop a table in between.
    versions: (skipped) =>
      versions(skipped).catch((error: unknown) =>
        isLockTimeout(error) ? Promise.reject(error) : withRetries(() => versions(skipped)),
      ),
    async rows(name) {
      const { columns, rows } = await query(`SELECT * FROM ${tables.get(name)?.quoted} LIMIT ${maxRows + 1}`, []);
      return rows.map((row) => toJson(Object.fromEntries(columns.map((column, index) => [column, row[index]]))));
    },
  });
  return Object.assign(source, { sequences });
};
