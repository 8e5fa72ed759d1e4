/** The numbers are the rows of one table. */
import { type Endpoint, ownName, type Session, type SessionOptions } from '#harness/databases/family';
import { close, open } from '../connection.ts';

const undefinedTable = '42P01';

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
