/** What rewinding must know about the tables, counters and triggers of MySQL or MariaDB. */
import { sumBy } from 'es-toolkit';
import { groupBy } from '#harness/core/util/groups';
import type { Store } from '#harness/service/stores/find';
import type { Counter } from './counters.ts';
import type { Run } from './session.ts';

export interface Column {
  readonly name: string;
  readonly type: string;
  readonly charset: string | null;
  readonly isKey: boolean;
  readonly isSerial: boolean;
}

export interface Table {
  readonly name: string;
  readonly schema: string;
  readonly quoted: string;
  /** Such as `BASE TABLE` or `SEQUENCE`. */
  readonly kind: string;
  readonly hasTransactions: boolean;
  /** Without the generated ones. */
  readonly columns: readonly Column[];
  readonly shape: string;
  /** The name, time, event and definer of those that a rewind would fire, in their order. */
  readonly triggers: readonly (readonly string[])[];
}

export const quote = (name: unknown): string => `\`${String(name).replaceAll('`', '``')}\``;
export const nameIn = ({ database }: Store, schema: unknown, table: unknown): string =>
  schema === database ? String(table) : `${schema}.${table}`;

export const isUsers = "table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')";

/** It is set only in the rewinder's session. */
export const rewindingVariable = '@pitchpole_rewinding';
/** Takes back every value that a table can hold, such as an ID of 0. */
export const lenientMode = "sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'";

/** Such as `ALTER TABLE orders …`. */
const definingStatement = /^\s*(create|alter|drop|rename)\s/i;
/** All but the body of `CREATE TRIGGER … FOR EACH ROW body;`. */
const aroundTriggerBody = /^.*?\bFOR\s+EACH\s+ROW\b|;\s*$/gis;

export async function readTables(run: Run, store: Store): Promise<ReadonlyMap<string, Table>> {
  const byTable = async (query: string) =>
    groupBy((await run(query)) as readonly string[][], ([schema, table]) => nameIn(store, schema, table));
  // The tables of these engines are on other servers, or made of other tables.
  const tables = await byTable(`SELECT table_schema, table_name,
      IF(engine IN ('FEDERATED', 'CONNECT', 'SPIDER', 'S3', 'MRG_MyISAM'), engine, CONVERT(table_type USING ascii)), engine
    FROM information_schema.tables WHERE table_type NOT IN ('VIEW', 'TEMPORARY') AND ${isUsers} ORDER BY 1, 2`);
  const columns =
    await byTable(`SELECT table_schema, table_name, column_name, CAST(column_type AS CHAR), character_set_name,
      CAST(column_key AS CHAR), extra FROM information_schema.columns WHERE ${isUsers} ORDER BY ordinal_position`);
  const triggers =
    await byTable(`SELECT trigger_schema, event_object_table, trigger_name, action_timing, event_manipulation, definer
    FROM information_schema.triggers WHERE trigger_schema <> 'sys' AND event_manipulation <> 'UPDATE'
      AND action_statement NOT LIKE '%${rewindingVariable}%' ORDER BY action_order`);
  const isGenerated = (column: readonly string[]): boolean => /(VIRTUAL|STORED) GENERATED/.test(column.at(-1) ?? '');
  return new Map(
    [...tables].map(([name, [[schema = '', table, kind = '', engine]]]): [string, Table] => {
      const all = columns.get(name) ?? [];
      const hasPlainKey = !all.some((column) => isGenerated(column) && column.includes('PRI'));
      const stored = all
        .filter((column) => !isGenerated(column))
        .map(([, , column = '', type = '', charset = null, key, extra = '']) => ({
          name: column,
          type,
          charset,
          isKey: hasPlainKey && key === 'PRI',
          isSerial: extra.includes('auto_increment'),
        }));
      const quoted = `${quote(schema)}.${quote(table)}`;
      const firing = triggers.get(name)?.map((trigger) => trigger.slice(2)) ?? [];
      return [
        name,
        {
          name,
          schema,
          quoted,
          kind,
          hasTransactions: engine === 'InnoDB',
          columns: stored,
          shape: JSON.stringify(all),
          triggers: firing,
        },
      ];
    }),
  );
}

/** How many statements have begun that may change a definition. Reading that is much faster than reading the catalog. */
export async function countDefinitions(run: Run): Promise<number> {
  const rows = await run(
    "SHOW GLOBAL STATUS WHERE variable_name RLIKE '^Com_(create|alter|drop|rename)_(table|db|index|trigger|sequence|view|procedure|function|event)$'",
  );
  return sumBy(rows, ([, count]) => Number(count));
}

/** See `RowStore.definitions`. */
export async function readDefinitions(run: Run): Promise<ReadonlyMap<string, string>> {
  const queries = {
    databases: 'SELECT schema_name FROM information_schema.schemata',
    tables: `SELECT table_schema, table_name FROM information_schema.tables WHERE table_type <> 'VIEW' AND ${isUsers}`,
    views: `SELECT table_schema, table_name, CRC32(view_definition) FROM information_schema.views WHERE ${isUsers}`,
    indexes: `SELECT table_name, index_name FROM information_schema.statistics WHERE ${isUsers}`,
    triggers: 'SELECT trigger_name FROM information_schema.triggers',
    routines:
      "SELECT routine_name, CRC32(routine_definition) FROM information_schema.routines WHERE routine_schema <> 'sys'",
    events: 'SELECT event_name FROM information_schema.events',
  };
  const definitions = new Map<string, string>();
  for (const [kind, query] of Object.entries(queries)) definitions.set(kind, (await run(query)).toSorted().join('\n'));
  return definitions;
}

export const isDefining = async (run: Run): Promise<boolean> =>
  (await run('SHOW PROCESSLIST')).some((row) => row.some((cell) => definingStatement.test(String(cell))));

const integerBits: Readonly<Record<string, bigint>> = { tinyint: 8n, smallint: 16n, mediumint: 24n, int: 32n };

export async function readCounters(
  run: Run,
  store: Store,
  tables: ReadonlyMap<string, Table>,
): Promise<readonly Counter[]> {
  const counters: Counter[] = [];
  const rows = await run(
    `SELECT table_schema, table_name, auto_increment FROM information_schema.tables WHERE ${isUsers}`,
  );
  for (const [schema, table, value] of rows) {
    const name = nameIn(store, schema, table);
    const { kind, quoted, columns = [] } = tables.get(name) ?? {};
    const type = columns.find(({ isSerial }) => isSerial)?.type;
    if (kind === 'SEQUENCE') {
      const [row = []] = await run(
        `SELECT next_not_cached_value, increment, IF(increment < 0, minimum_value, maximum_value) FROM ${quoted}`,
      );
      const [next = 1n, step, limit = 1n] = row.map((cell) => BigInt(String(cell)));
      counters.push({ name, table: name, next, step: step || 1n, limit });
    } else if (kind === 'BASE TABLE' && type !== undefined) {
      const bits = (integerBits[type.replace(/\W.*/, '')] ?? 64n) - (type.includes('unsigned') ? 0n : 1n);
      counters.push({ name, table: name, next: BigInt(String(value || 1)), step: 1n, limit: 2n ** bits - 1n });
    }
  }
  return counters;
}

/** No session can turn triggers off, so each gets a condition around its body. */
export async function guardTriggers(run: Run, { schema, quoted, triggers }: Table): Promise<void> {
  await run(`USE ${quote(schema)}`);
  await run(`LOCK TABLES ${quoted} WRITE`);
  for (const [name = '', time, event, definer = ''] of triggers) {
    const [[, mode, definition] = []] = await run(`SHOW CREATE TRIGGER ${quote(name)}`);
    const body = String(definition).replace(aroundTriggerBody, '');
    const account = definer
      .split(/@(?=[^@]*$)/)
      .map(quote)
      .join('@');
    const create = (as: string) =>
      run(`CREATE DEFINER = ${account} TRIGGER ${quote(as)} ${time} ${event} ON ${quoted} FOR EACH ROW
        IF ${rewindingVariable} IS NULL THEN ${body}\n; END IF`);
    await run(`SET sql_mode = '${mode}'`);
    // A copy comes first, so that the trigger is not lost if the server refuses the new form.
    await create('pitchpole_copy');
    await run(`DROP TRIGGER ${quote(name)}`);
    await create(name);
    await run('DROP TRIGGER pitchpole_copy');
  }
  await run(`SET ${lenientMode}`);
  await run('UNLOCK TABLES');
}
