/** What rewinding must know about the tables and sequences of a PostgreSQL database. */
import { tableName } from '../pgoutput.ts';
import { canPublish, isUsersTable, rootName } from '../postgres.ts';
import type { Counters } from './counters.ts';
import type { Run } from './session.ts';

export interface Column {
  readonly name: string;
  readonly quoted: string;
  readonly type: string;
  readonly isKey: boolean;
  readonly isSerial: boolean;
}

export interface Table {
  readonly name: string;
  readonly quoted: string;
  /** See `rootName`. */
  readonly root: string;
  /** The condition that the rows of a partition meet, as SQL. */
  readonly bounds: string | null;
  /** Changes when the table is truncated, rewritten or created again. */
  readonly storage: string;
  /** Without the generated ones. */
  readonly columns: readonly Column[];
  readonly shape: string;
  readonly canPublish: boolean;
  readonly logsWholeRows: boolean;
  readonly publications: readonly string[];
  /** The triggers that fire even in a replica's session. */
  readonly triggers: readonly { readonly quoted: string; readonly mode: string }[];
}

export const literal = (text: string | null = null): string =>
  text === null ? 'NULL' : `'${text.replaceAll("'", "''")}'`;

export const firstUserOid = 16_384;
const versionOf = (catalog: string, oid: string): string =>
  `(SELECT sum(hashtext(xmin::text)) FROM ${catalog} WHERE ${oid} >= ${firstUserOid})`;

/** An expression whose value changes with every definition, with `TRUNCATE`, and with the first large object. */
export const catalogVersion = `concat_ws(' ', ${versionOf('pg_class', 'oid')}, ${versionOf('pg_attribute', 'attnum > 0 AND attrelid')},
  ${versionOf('pg_trigger', 'NOT tgisinternal AND oid')}, ${versionOf('pg_constraint', 'oid')}, ${versionOf('pg_sequence', 'seqrelid')},
  ${['pg_namespace', 'pg_proc', 'pg_enum', 'pg_rewrite', 'pg_policy'].map((catalog) => versionOf(catalog, 'oid'))},
  (SELECT sum(hashtext(rolname)) FROM pg_roles), EXISTS (SELECT FROM pg_largeobject_metadata))`;

const tablesQuery = `SELECT nspname, relname, json_build_object(
    'quoted', format('%I.%I', nspname, relname),
    'root', ${rootName},
    'bounds', CASE WHEN relispartition THEN pg_get_partition_constraintdef(c.oid) END,
    'storage', concat_ws(' ', c.oid, relfilenode, relnatts),
    'canPublish', ${canPublish},
    'logsWholeRows', relreplident = 'f',
    'publications', array(SELECT pubname FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE prrelid = c.oid),
    'triggers', array(SELECT json_build_object('quoted', quote_ident(tgname), 'mode', CASE tgenabled WHEN 'A' THEN 'ALWAYS' ELSE 'REPLICA' END)
      FROM pg_trigger WHERE tgrelid = c.oid AND tgenabled IN ('A', 'R')),
    'columns', array(SELECT json_build_object('name', attname, 'quoted', quote_ident(attname), 'type', format_type(atttypid, atttypmod),
        'isKey', EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p' AND attnum = ANY (conkey)
          AND NOT EXISTS (SELECT FROM pg_attribute g WHERE g.attrelid = c.oid AND g.attnum = ANY (conkey) AND g.attgenerated <> '')),
        'isSerial', attidentity <> '' OR atthasdef AND EXISTS (SELECT FROM pg_attrdef
          WHERE adrelid = c.oid AND adnum = attnum AND pg_get_expr(adbin, adrelid) LIKE 'nextval(%')
          OR attname IN (SELECT r.attname FROM pg_attribute r WHERE r.attrelid = pg_partition_root(c.oid) AND r.attidentity <> ''))
      FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum)),
    concat(array(SELECT contype FROM pg_constraint WHERE conrelid = c.oid ORDER BY 1),
      (SELECT count(*) FROM pg_index WHERE indrelid = c.oid AND indisunique))
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE ${isUsersTable} ORDER BY 1, 2`;

export async function readTables(run: Run): Promise<ReadonlyMap<string, Table>> {
  const tables = (await run(tablesQuery)).map(([schema, name, details, constraints]): Table => {
    const table = details as Omit<Table, 'name' | 'shape'>;
    return {
      ...table,
      name: tableName(String(schema), String(name)),
      shape: JSON.stringify([table.root, table.columns, constraints]),
    };
  });
  return new Map(tables.map((table) => [table.name, table]));
}

export interface Sequence {
  readonly name: string;
  readonly table: string;
  readonly start: bigint;
  readonly step: bigint;
  readonly limit: bigint;
}

const sequencesQuery = `SELECT format('%I.%I', nspname, c.relname), nspname, t.relname, seqstart, seqincrement,
    CASE WHEN seqincrement < 0 THEN seqmin
      ELSE least(seqmax, CASE atttypid WHEN 'int2'::regtype THEN 32767 WHEN 'int4'::regtype THEN 2147483647 END) END
  FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid JOIN pg_namespace n ON n.oid = relnamespace
    LEFT JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = c.oid AND deptype IN ('a', 'i')
    LEFT JOIN pg_class t ON t.oid = refobjid LEFT JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid
  WHERE c.relpersistence <> 't'
    AND NOT EXISTS (SELECT FROM pg_depend e WHERE e.classid = 'pg_class'::regclass AND e.objid = c.oid AND e.deptype = 'e')`;

export const readSequences = async (run: Run): Promise<readonly Sequence[]> =>
  (await run(sequencesQuery)).map(([name, schema, table, start, step, limit]) => ({
    name: String(name),
    table: tableName(String(schema), String(table)),
    start: BigInt(String(start)),
    step: BigInt(String(step)),
    limit: BigInt(String(limit)),
  }));

export const countersOf = (run: Run, sequences: () => readonly Sequence[]): Counters => ({
  async read() {
    if (sequences().length === 0) return [];
    const reads = sequences().map(
      ({ name, step }) => `(SELECT (last_value::numeric + is_called::int * (${step}))::text FROM ${name})`,
    );
    const values = (await run(`SELECT ARRAY[${reads}]`))[0]?.[0] as readonly string[];
    return sequences().map((sequence, index) => ({ ...sequence, next: BigInt(values[index] as string) }));
  },
  async write(counters) {
    const calls = counters.map(({ name, next, step }) => {
      const start = sequences().find((sequence) => sequence.name === name)?.start ?? next;
      const isCalled = (next - step - start) * step >= 0n;
      return `setval(${literal(name)}, ${isCalled ? next - step : next}, ${isCalled})`;
    });
    await run(`SET LOCAL synchronous_commit = off; SELECT ARRAY[${calls}]`);
  },
});
