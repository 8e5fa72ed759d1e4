/** Observes every database of a PostgreSQL server: through logical decoding if the server allows it, and else by snapshots. */

import { posix } from 'node:path';
import type { SystemContainer } from '../../core/model/stack/container.ts';
import type { Json } from '../../core/model/types.ts';
import { repositoryOf } from '../../core/util/image-choice.ts';
import type { StoreConnection } from '../../service/stores/drivers.ts';
import type { Store } from '../../service/stores/find.ts';
import { createPgoutputDecoder, tableName } from './pgoutput.ts';
import { createPublication } from './postgres-publication.ts';
import { type Yielding, yieldTemplates } from './postgres-templates.ts';
import { maxRows, snapshots } from './snapshots.ts';
import { type Change, joined, lockWaitSeconds, type Observe, reconnecting, type Source } from './source.ts';

/** Adds `wal_level=logical` if the container is known to start the server with its command. A level of the user's stays. */
export function withLogicalDecoding(container: SystemContainer): SystemContainer {
  const { image, build, entrypoint, command = [] } = container;
  const [program = '-'] = command;
  const isUsualImage = /^(postgres|postgis|pgvector|timescaledb)$/.test(posix.basename(repositoryOf(image)));
  const isImplied = program.startsWith('-') && isUsualImage && build === undefined && entrypoint === undefined;
  if (
    (!isImplied && posix.basename(program) !== 'postgres') ||
    command.some((word) => /wal[-_]level|max.wal.senders/.test(word))
  )
    return container;
  return { ...container, command: [...(isImplied ? ['postgres'] : []), ...command, '-c', 'wal_level=logical'] };
}

interface Table {
  readonly name: string;
  /** See `rootName`. */
  readonly root: string;
  /** As SQL. */
  readonly quoted: string;
  readonly oid: number;
  /**
   * Its rows are logged, and can be published whole. Otherwise `REPLICA IDENTITY FULL` would make the server refuse its updates:
   * with a generated column from version 18, or if a publication of the user's lists its columns.
   */
  readonly canPublish: boolean;
}

interface DatabaseConnection extends StoreConnection {
  /** It was ended for `yieldTemplates`, and has lost its slot. */
  hasYielded: boolean;
}

export const observePostgres: Observe = async (store, address, opened) => {
  const connections: Yielding[] = [];
  const open = (database: Store['database']): DatabaseConnection => {
    const { query, close, disconnect } = reconnecting({ ...store, database }, address);
    opened(close);
    const connection = { query, close, hasYielded: false };
    connections.push({
      database: String(database),
      disconnect() {
        connection.hasYielded = true;
        disconnect();
      },
    });
    return connection;
  };
  const first = open(store.database);
  const { rows } = await first.query(databasesQuery, []);
  const hasRoots = (await first.query("SELECT FROM pg_proc WHERE proname = 'pg_partition_root'", [])).rows.length > 0;
  const sources: Source[] = [];
  const sequences: string[] = [];
  for (const [index, [database]] of rows.entries()) {
    const connection = database === store.database ? first : open(String(database));
    const tables = await tablesOf(connection, hasRoots);
    const published = tables.filter(({ canPublish }) => canPublish);
    // Another `wal_level`, a missing right or a lock that is held for long leaves only snapshots.
    const decoded =
      published.length === 0
        ? undefined
        : await decoding(connection, published, `pitchpole_${index}`).catch(() => undefined);
    if (decoded !== undefined) sources.push(decoded);
    if (tables.length > 0 || connection === first)
      sources.push(await snapshotsOf(connection, hasRoots, decoded === undefined ? [] : published));
    for (const [schema, table, column] of (await connection.query(sequencesQuery, [])).rows)
      sequences.push(`${tableName(String(schema), String(table))}.${column}`);
  }
  // Only a container has a loopback address. The simulator allows no real timer.
  if (address.startsWith('127.0.0.1:')) {
    const { query } = open(store.database);
    opened(yieldTemplates(async (statement) => (await query(statement, [])).rows, connections));
  }
  const isBlocked = async (): Promise<boolean> => (await first.query(blockedQuery, [])).rows.length > 0;
  return Object.assign(joined(sources), { isBlocked, sequences });
};

export const blockedQuery = 'SELECT FROM pg_locks WHERE NOT granted LIMIT 1';

/** Conditions on `pg_class c`. */
export const canPublish = `relpersistence = 'p'
       AND NOT EXISTS (SELECT FROM pg_publication_rel r WHERE prrelid = c.oid AND to_jsonb(r) ->> 'prattrs' <> '')
       AND (current_setting('server_version_num')::int < 180000
         OR NOT EXISTS (SELECT FROM pg_attribute a WHERE attrelid = c.oid AND to_jsonb(a) ->> 'attgenerated' <> ''))`;
export const isUsersTable = `relkind = 'r' AND relpersistence <> 't' AND nspname NOT IN ('pg_catalog', 'information_schema')
       AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = c.oid AND classid = 'pg_class'::regclass AND deptype = 'e')`;

/**
 * The name of the partitioned table that `c` is a part of, or its own. Changes are reported under this name, because equal requests
 * may write to different partitions. From version 12.
 */
export const rootName = `(SELECT concat_ws('.', nullif(s.nspname, 'public'), r.relname)
       FROM pg_class r JOIN pg_namespace s ON s.oid = r.relnamespace WHERE r.oid = coalesce(pg_partition_root(c.oid), c.oid))`;

/** Every write gives its row a new place or a new transaction. */
export const contentVersion = "concat(count(*), ' ', sum(hashtext(concat(ctid, xmin))))";

/** Decoding reads only what is on disk, and the application may commit without waiting for that. */
export const flushQuery = `SELECT pg_logical_emit_message(true, 'pitchpole', '') WHERE pg_current_wal_flush_lsn() < pg_current_wal_insert_lsn()`;

export const changesQuery = (
  slot: string,
): string => `SELECT encode(data, 'hex'), xid FROM pg_logical_slot_get_binary_changes('${slot}', NULL, NULL,
        'proto_version', '1', 'publication_names', '${slot}')`;

export const databasesQuery = `SELECT datname FROM pg_database
  WHERE datallowconn AND NOT datistemplate AND has_database_privilege(oid, 'CONNECT') ORDER BY 1`;

const sequencesQuery = `SELECT table_schema, table_name, column_name FROM information_schema.columns
  WHERE is_identity = 'YES' OR column_default LIKE 'nextval(%'`;

async function tablesOf(
  connection: StoreConnection,
  hasRoots: boolean,
  except: readonly Table[] = [],
): Promise<readonly Table[]> {
  const { rows } = await connection.query(
    `SELECT nspname, relname, format('%I.%I', nspname, relname), c.oid, ${canPublish}, ${hasRoots ? rootName : 'NULL'}
     FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
     WHERE ${isUsersTable}
       AND (c.oid <> ALL ($1::oid[]) OR NOT (${canPublish}))
     ORDER BY 1, 2`,
    [except.map(({ oid }) => oid)],
  );
  return rows.map(([schema, table, quoted, oid, canPublish, root]) => ({
    name: tableName(String(schema), String(table)),
    root: String(root ?? tableName(String(schema), String(table))),
    quoted: String(quoted),
    oid: Number(oid),
    canPublish: canPublish === true,
  }));
}

async function decoding(connection: DatabaseConnection, tables: readonly Table[], slot: string): Promise<Source> {
  const run = async (text: string) => (await connection.query(text, [])).rows;
  if ((await run('SHOW wal_level'))[0]?.[0] !== 'logical') throw new Error('the server does not log rows');
  async function prepare(): Promise<void> {
    await run(`SET lock_timeout = '${lockWaitSeconds}s'; SET synchronous_commit = local`);
    // The slot ends with its connection.
    await run(
      "SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'statement_timeout')",
    );
  }
  const createSlot = `SELECT pg_create_logical_replication_slot('${slot}', 'pgoutput', true)`;
  await prepare();
  // One at a time, because holding several such locks could deadlock with a background job.
  for (const { quoted } of tables)
    await run(`SET LOCAL synchronous_commit = off; ALTER TABLE ${quoted} REPLICA IDENTITY FULL`);
  // With FOR ALL TABLES, the server would refuse the updates of a later table that has no primary key.
  await run(
    createPublication(
      slot,
      tables.map(({ quoted }) => quoted),
    ),
  );
  await run(createSlot);
  const gaps = new Set<string>();
  const truncated = new Set<string>();
  const decode = createPgoutputDecoder(truncated);
  const roots = new Map(tables.map(({ name, root }) => [name, root]));
  const first = [await latestRows(connection, tables)];
  return {
    method: 'logical decoding',
    altered: ['wal_level=logical', 'REPLICA IDENTITY FULL and a publication for its tables'],
    get unseen() {
      return [...gaps];
    },
    get truncated() {
      return [...new Set([...truncated].map((name) => roots.get(name) ?? name))];
    },
    async drain() {
      if (first.length > 0) return first.splice(0).flat();
      if (connection.hasYielded) {
        await prepare();
        await run(createSlot);
        connection.hasYielded = false;
        gaps.add('the changes in a database around the time at which it was copied as a template');
      }
      await run(flushQuery);
      const rows = await run(changesQuery(slot));
      const changes = rows.flatMap(([hex]) => decode(Buffer.from(String(hex), 'hex')));
      return underRoots(changes, roots);
    },
  };
}

const underRoots = (changes: readonly Change[], roots: ReadonlyMap<string, string>): readonly Change[] =>
  changes.map((change) => ({ ...change, table: roots.get(change.table) ?? change.table }));

/** The rows in the last two pages of each table, where new ones go. */
async function latestRows(connection: StoreConnection, tables: readonly Table[]): Promise<readonly Change[]> {
  const found: Change[][] = [];
  for (const { root: table, quoted } of tables) {
    const { rows } = await connection.query(
      `SELECT to_jsonb(t.*) FROM ONLY ${quoted} t
       WHERE ctid >= (SELECT format('(%s,0)', greatest(pg_relation_size($1::regclass) / 8192 - 2, 0))::tid)`,
      [quoted],
    );
    found.push(rows.map(([row]) => ({ table, row: row as Json, isNew: true })));
  }
  return found.flat();
}

/** Also covers the tables that are created later. */
async function snapshotsOf(connection: StoreConnection, hasRoots: boolean, except: readonly Table[]): Promise<Source> {
  let tables: readonly Table[] = [];
  /** Keeps a partition that was dropped, because its rows are then reported as gone. */
  const roots = new Map<string, string>();
  const versionOf = ({ quoted }: Table, index: number): string =>
    `SELECT ${index}, ${contentVersion} FROM ONLY ${quoted}`;
  const source = await snapshots({
    async versions(skipped) {
      tables = await tablesOf(connection, hasRoots, except);
      for (const { name, root } of tables) roots.set(name, root);
      const wanted = tables.filter(({ name }) => !skipped.has(name));
      if (wanted.length === 0) return new Map();
      const { rows } = await connection.query(wanted.map(versionOf).join(' UNION ALL '), []);
      return new Map(rows.map(([index, version]) => [wanted[Number(index)]?.name ?? '', String(version)]));
    },
    async rows(name) {
      const { quoted } = tables.find((table) => table.name === name) as Table;
      const { rows } = await connection.query(`SELECT to_jsonb(t.*) FROM ONLY ${quoted} t LIMIT ${maxRows + 1}`, []);
      return rows.map(([row]) => row as Json);
    },
  });
  const { drain } = source;
  source.drain = async () => underRoots(await drain(), roots);
  return Object.assign(source, tables.length === 0 && { method: '' });
}
