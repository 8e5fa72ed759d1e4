/** The numbers are the rows of one table. */
import type { Client } from 'pg';
import { errorMessage } from '#harness/core/util/errors';
import {
  DatabaseRefused,
  type Endpoint,
  LoginRefused,
  ownName,
  type Session,
  type SessionOptions,
} from '#harness/databases/family';
import { library } from '#harness/service/library';

const undefinedTable = '42P01';

export async function open({ host, port, tls, login }: Endpoint): Promise<Client> {
  const { Client } = library<typeof import('pg')>('pg');
  const { user, database = 'postgres' } = login;
  // As a function, an empty password keeps the driver from looking in the user's variables and files.
  const client = new Client({ host, port, user, password: () => login.password, database, ssl: tls ?? false });
  client.on('error', () => {});
  try {
    await client.connect();
    return client;
  } catch (error) {
    close(client);
    throw asRefusal(error);
  }
}

/** `end` would wait for the server. */
export const close = (client: Client): void => void client.connection.stream.destroy();

/** PgBouncer gives all its errors one code, and the driver's own have none. */
function asRefusal(error: unknown): unknown {
  const [code, message] = [String(Object(error).code), errorMessage(error)];
  if (['3D000', '42501'].includes(code) || /pg_hba|no such database/.test(message)) return new DatabaseRefused(message);
  return code.startsWith('28') || /password|auth|no such user|SSL|certificate/i.test(message)
    ? new LoginRefused(message)
    : error;
}

export async function connect(endpoint: Endpoint, { writes }: SessionOptions): Promise<Session> {
  const client = await open(endpoint);
  const level = writes.synchronous_commit;
  async function read(): Promise<number[]> {
    const { rows } = await client.query<{ value: number }>(`select value from ${ownName}`);
    return rows.map(({ value }) => value);
  }
  async function leads(): Promise<boolean> {
    const { rows } = await client.query<{ follows: boolean }>('select pg_is_in_recovery() as follows');
    return rows[0]?.follows === false;
  }
  return {
    prepare: () => client.query(`create table if not exists ${ownName} (value integer not null)`),
    // The statements of one request are one transaction, also behind a pooler.
    add: (value) =>
      client.query(
        `${level === undefined ? '' : `set local synchronous_commit = '${level}';`}insert into ${ownName} values (${value})`,
      ),
    read,
    readCopy: () =>
      read().catch((error: unknown) => (Object(error).code === undefinedTable ? [] : Promise.reject(error))),
    leads,
    async promote() {
      await client.query("alter system set synchronous_standby_names = ''");
      await client.query('select pg_reload_conf()');
      if (!(await leads())) await client.query('select pg_promote()');
    },
    close: () => close(client),
  };
}
