/** A table of keys and values in PostgreSQL, for `replication`. */
import pg from 'pg';
import type { ContractCall } from 'pitchpole';

type Call<Input = null> = ContractCall<Input, pg.Client>;

async function connect(address: string): Promise<pg.Client> {
  const session = new pg.Client(`postgres://postgres@${address}/postgres`).on('error', () => {});
  await session.connect();
  return session;
}

export async function createTable(address: string): Promise<void> {
  const session = await connect(address);
  await session.query('create table kv (key text primary key, value int, padding text)').finally(() => session.end());
}

export const client = {
  open: ({ node, address }: ContractCall) => connect(address(node)),
  close: ({ session }: Call) => session.end(),
  read: async ({ session, key }: Call) =>
    (await session.query('select value from kv where key = $1', [key])).rows[0]?.value ?? null,
  write: ({ session, key, input, padding }: Call<number> & { padding?: string }) =>
    session.query('insert into kv values ($1, $2, $3) on conflict (key) do update set value = $2, padding = $3', [
      key,
      input,
      padding,
    ]),
  delete: async ({ session, key }: Call) =>
    (await session.query('delete from kv where key = $1', [key])).rowCount === 1,
  isPrimary: async ({ session }: Call) =>
    !(await session.query('select pg_is_in_recovery() as standby')).rows[0].standby,
};
