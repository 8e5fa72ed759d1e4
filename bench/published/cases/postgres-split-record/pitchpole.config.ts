// A primary and two streaming standbys, one of which confirms each commit. There is no failover: a primary that crashes is restarted.
import pg from 'pg';
import { type ContractCall, defineService, replication } from 'pitchpole';
import { only, scripted } from '../../kit/containers.ts';

type Call<Input = null> = ContractCall<Input, pg.Client>;

async function connect(address: string): Promise<pg.Client> {
  const session = new pg.Client(`postgres://postgres@${address}/postgres`).on('error', () => {});
  await session.connect();
  return session;
}

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: (node) => ({
      ...scripted('start.sh', 'app/env', node, 5432),
      after: node === 'n1' ? [] : ['n1'],
      stopSignal: 'SIGINT',
      healthCheck: { command: 'pg_isready -h 127.0.0.1 -U postgres' },
    }),
    async setup({ address }) {
      const session = await connect(address('n1'));
      await session
        .query('create table kv (key text primary key, value int, padding text)')
        .finally(() => session.end());
    },
    implements: replication({
      catchUpWithin: '30s',
      maxLoss: 'none',
      toleratesRestart: true,
      survives: 'power-loss',
      client: {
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
      },
    }),
  }),
);
