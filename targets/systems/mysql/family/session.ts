/** The numbers are the rows of one table. */
import { type Endpoint, ownName, type Session } from '#harness/databases/family';
import { open as openConnection } from '../connection.ts';

export type Row = Readonly<Record<string, string | null>>;

export interface Database {
  query(text: string): Promise<readonly Row[]>;
  close(): void;
}

/** For a stack that names no database. */
const ownDatabase = 'pitchpole';

/** Each value is text, whichever type this server gives it. */
export async function open(endpoint: Endpoint): Promise<Database> {
  const { connection, end } = await openConnection(endpoint);
  return {
    query: async (sql) => (await connection.promise().query({ sql, typeCast: (field) => field.string() }))[0] as Row[],
    close: end,
  };
}

/** The result of `SHOW VARIABLES` or `SHOW STATUS`, by names in lower case. */
export async function valuesOf({ query }: Database, what: string): Promise<Readonly<Record<string, string>>> {
  const rows = await query(`show ${what}`);
  return Object.fromEntries(rows.map(({ Variable_name: name, Value: value }) => [name?.toLowerCase(), value ?? '']));
}

/** A query that the server refuses has no rows. A lost connection stays an error. */
export const ifAnswered = (error: unknown): readonly Row[] | Promise<never> =>
  Object(error).fatal ? Promise.reject(error) : [];

/** Undefined if the server follows no other, or if the login may not ask. Servers have one spelling or the other. */
export async function sourceOf({ query }: Database): Promise<Row | undefined> {
  const rows = await query('show replica status').catch(() => query('show slave status').catch(ifAnswered));
  const spelled = (name: string): string => name.replace('Master', 'Source').replace('Slave', 'Replica');
  const own = rows.find(({ Channel_Name: channel }) => !channel?.startsWith('group_replication'));
  return own && Object.fromEntries(Object.entries(own).map(([name, value]) => [spelled(name), value]));
}

/** The members of its replication group. Empty if the server has no such plugin. */
export const groupOf = ({ query }: Database): Promise<readonly Row[]> =>
  query(
    'select member_id = @@server_uuid as isOwn, member_state as state, member_role as role from performance_schema.replication_group_members',
  ).catch(ifAnswered);

export async function isPrimary(database: Database): Promise<boolean> {
  const own = (await groupOf(database)).find(({ isOwn }) => isOwn === '1' || isOwn === null);
  return own === undefined
    ? (await sourceOf(database)) === undefined
    : own.state === 'ONLINE' && own.role === 'PRIMARY';
}

export async function connect(endpoint: Endpoint): Promise<Session> {
  const database = await open(endpoint);
  const { query, close } = database;
  const hasDatabase = endpoint.login.database !== undefined;
  const table = hasDatabase ? ownName : `${ownDatabase}.${ownName}`;
  const read = async (): Promise<number[]> =>
    (await query(`select value from ${table}`)).map(({ value }) => Number(value));
  const isMissing = (error: unknown): boolean => ['ER_NO_SUCH_TABLE', 'ER_BAD_DB_ERROR'].includes(Object(error).code);
  return {
    async prepare() {
      if (!hasDatabase) await query(`create database if not exists ${ownDatabase}`);
      await query(`create table if not exists ${table} (value int primary key)`);
    },
    add: (value) => query(`insert into ${table} values (${value})`),
    read,
    readCopy: () => read().catch((error: unknown) => (isMissing(error) ? [] : Promise.reject(error))),
    leads: () => isPrimary(database),
    async promote() {
      await query('stop replica').catch(() => query('stop slave'));
      await query('reset replica all').catch(() => query('reset slave all'));
      await query('set global read_only = off');
      const waiting = await valuesOf(database, "global variables like 'rpl\\_semi\\_sync\\_%\\_enabled'");
      for (const name of Object.keys(waiting).filter((one) => /^rpl_semi_sync_(source|master)_enabled$/.test(one)))
        await query(`set global ${name} = off`);
    },
    close,
  };
}
