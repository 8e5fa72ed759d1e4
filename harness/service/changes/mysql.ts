/** Observes MySQL or MariaDB by snapshots of the tables whose checksum has changed. */
import { toJson } from '../json.ts';
import type { Store } from '../stores/find.ts';
import { maxRows, snapshots } from './snapshots.ts';
import { lockWaitSeconds, type Observe, reconnecting } from './source.ts';

export const quote = (name: unknown): string => `\`${String(name).replaceAll('`', '``')}\``;
export const nameIn = ({ database }: Store, schema: unknown, table: unknown): string =>
  schema === database ? String(table) : `${schema}.${table}`;

export const isUsers = "table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')";
const tablesQuery = `SELECT table_schema, table_name FROM information_schema.tables
  WHERE table_type NOT IN ('VIEW', 'SEQUENCE', 'TEMPORARY') AND ${isUsers} ORDER BY 1, 2`;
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
  const tables = new Map<string, string>();
  const source = await snapshots({
    async versions(skipped) {
      tables.clear();
      for (const [schema, table] of (await query(tablesQuery, [])).rows)
        tables.set(nameOf(schema, table), `${quote(schema)}.${quote(table)}`);
      const names = [...tables.keys()].filter((name) => !skipped.has(name));
      if (names.length === 0) return new Map();
      const { rows } = await query(`CHECKSUM TABLE ${names.map((name) => tables.get(name)).join(', ')}`, []);
      return new Map(names.map((name, index) => [name, String(rows[index]?.[1])]));
    },
    async rows(name) {
      const { columns, rows } = await query(`SELECT * FROM ${tables.get(name)} LIMIT ${maxRows + 1}`, []);
      return rows.map((row) => toJson(Object.fromEntries(columns.map((column, index) => [column, row[index]]))));
    },
  });
  return Object.assign(source, { sequences });
};
