/** Observes every database of a PostgreSQL server: through logical decoding if the server allows it, and else by snapshots. */
import { posix } from 'node:path';
import type { SystemContainer } from '../../core/model/container.ts';
import type { Json } from '../../core/model/types.ts';
import { repositoryOf } from '../../core/util/image-choice.ts';
import { connect, type StoreConnection } from '../stores/drivers.ts';
import type { Store } from '../stores/find.ts';
import { createPgoutputDecoder, tableName } from './pgoutput.ts';
import { maxRows, snapshots } from './snapshots.ts';
import { type Change, joined, type Observe, type Source } from './source.ts';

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
  /** As SQL. */
  readonly quoted: string;
  readonly isLogged: boolean;
}

export const observePostgres: Observe = async (store, address, opened) => {
  const open = (database: Store['database']): StoreConnection => {
    const connection = connect({ ...store, database }, address);
    opened(connection.close);
    return connection;
  };
  const first = open(store.database);
  const { rows } = await first.query(databasesQuery, []);
  const sources: Source[] = [];
  for (const [index, [database]] of rows.entries()) {
    const connection = database === store.database ? first : open(String(database));
    const tables = await tablesOf(connection);
    const logged = tables.filter(({ isLogged }) => isLogged);
    // Another `wal_level`, a missing right or a lock that is held for long leaves only snapshots.
    const decoded =
      logged.length === 0 ? undefined : await decoding(connection, logged, `pitchpole_${index}`).catch(() => undefined);
    const rest = tables.filter(({ isLogged }) => decoded === undefined || !isLogged);
    if (decoded !== undefined) sources.push(decoded);
    if (rest.length > 0) sources.push(await snapshotsOf(connection, rest));
  }
  const isBlocked = async (): Promise<boolean> =>
    (await first.query('SELECT FROM pg_locks WHERE NOT granted LIMIT 1', [])).rows.length > 0;
  return Object.assign(joined(sources), { isBlocked });
};

const databasesQuery = `SELECT datname FROM pg_database
  WHERE datallowconn AND NOT datistemplate AND has_database_privilege(oid, 'CONNECT') ORDER BY 1`;

async function tablesOf(connection: StoreConnection): Promise<readonly Table[]> {
  const { rows } = await connection.query(
    `SELECT nspname, relname, format('%I.%I', nspname, relname), relpersistence = 'p'
     FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
     WHERE relkind = 'r' AND relpersistence <> 't' AND nspname NOT IN ('pg_catalog', 'information_schema')
       AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = c.oid AND classid = 'pg_class'::regclass AND deptype = 'e')
     ORDER BY 1, 2`,
    [],
  );
  return rows.map(([schema, table, quoted, isLogged]) => ({
    name: tableName(String(schema), String(table)),
    quoted: String(quoted),
    isLogged: isLogged === true,
  }));
}

async function decoding(connection: StoreConnection, tables: readonly Table[], slot: string): Promise<Source> {
  const run = async (text: string) => (await connection.query(text, [])).rows;
  if ((await run('SHOW wal_level'))[0]?.[0] !== 'logical') throw new Error('the server does not log rows');
  await run("SET lock_timeout = '5s'; SET synchronous_commit = local");
  // One at a time, because holding several such locks could deadlock with a background job.
  for (const { quoted } of tables)
    await run(`SET LOCAL synchronous_commit = off; ALTER TABLE ${quoted} REPLICA IDENTITY FULL`);
  // With FOR ALL TABLES, the server would refuse the updates of a later table that has no primary key.
  await run(`CREATE PUBLICATION ${slot} FOR TABLE ${tables.map(({ quoted }) => `ONLY ${quoted}`).join(', ')}`);
  await run(`SELECT pg_create_logical_replication_slot('${slot}', 'pgoutput', true)`);
  const decode = createPgoutputDecoder();
  const first = [await latestRows(connection, tables)];
  return {
    method: 'logical decoding',
    altered: ['wal_level=logical', 'REPLICA IDENTITY FULL and a publication for its tables'],
    async drain() {
      if (first.length > 0) return first.splice(0).flat();
      // Decoding reads only what is on disk, and the application may commit without waiting for that.
      await run(
        `SELECT pg_logical_emit_message(true, 'pitchpole', '') WHERE pg_current_wal_flush_lsn() < pg_current_wal_insert_lsn()`,
      );
      const rows = await run(`SELECT encode(data, 'hex') FROM pg_logical_slot_get_binary_changes('${slot}', NULL, NULL,
        'proto_version', '1', 'publication_names', '${slot}')`);
      return rows.flatMap(([hex]) => decode(Buffer.from(String(hex), 'hex')));
    },
  };
}

/** The rows in the last two pages of each table, where new ones go. */
async function latestRows(connection: StoreConnection, tables: readonly Table[]): Promise<readonly Change[]> {
  const found: Change[][] = [];
  for (const { name: table, quoted } of tables) {
    const { rows } = await connection.query(
      `SELECT to_jsonb(t.*) FROM ONLY ${quoted} t
       WHERE ctid >= (SELECT format('(%s,0)', greatest(pg_relation_size($1::regclass) / 8192 - 2, 0))::tid)`,
      [quoted],
    );
    found.push(rows.map(([row]) => ({ table, row: row as Json, isNew: true })));
  }
  return found.flat();
}

function snapshotsOf(connection: StoreConnection, tables: readonly Table[]): Promise<Source> {
  // Every write gives its row a new place or a new transaction.
  const versionOf = ({ quoted }: Table, index: number): string =>
    `SELECT ${index}, concat(count(*), ' ', sum(hashtext(concat(ctid, xmin)))) FROM ONLY ${quoted}`;
  return snapshots({
    async versions(skipped) {
      const wanted = tables.filter(({ name }) => !skipped.has(name));
      const { rows } = await connection.query(wanted.map(versionOf).join(' UNION ALL '), []);
      return new Map(rows.map(([index, version]) => [wanted[Number(index)]?.name ?? '', String(version)]));
    },
    async rows(name) {
      const { quoted } = tables.find((table) => table.name === name) as Table;
      const { rows } = await connection.query(`SELECT to_jsonb(t.*) FROM ONLY ${quoted} t LIMIT ${maxRows + 1}`, []);
      return rows.map(([row]) => row as Json);
    },
  });
}
