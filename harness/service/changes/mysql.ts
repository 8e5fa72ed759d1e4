/** Observes MySQL or MariaDB by snapshots of the tables whose checksum has changed. */
import { toJson } from '../json.ts';
import { connect } from '../stores/drivers.ts';
import { maxRows, snapshots } from './snapshots.ts';
import type { Observe } from './source.ts';

const tablesQuery = `SELECT table_schema, table_name FROM information_schema.tables WHERE table_type = 'BASE TABLE'
  AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY 1, 2`;

export const observeMysql: Observe = async (store, address, opened) => {
  const { query, close } = connect(store, address);
  opened(close);
  const quote = (name: unknown): string => `\`${String(name).replaceAll('`', '``')}\``;
  const tables = new Map(
    (await query(tablesQuery, [])).rows.map(([schema, table]) => [
      schema === store.database ? String(table) : `${schema}.${table}`,
      `${quote(schema)}.${quote(table)}`,
    ]),
  );
  return snapshots({
    async versions(skipped) {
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
};
