// A primary and two asynchronous replicas. There is no failover: a primary that crashes is restarted.
import { type ContractCall, defineService, replication } from 'pitchpole';
import { debian, driver, isControl, only } from '../../kit/containers.ts';

interface Connection {
  on(event: 'error', listener: () => void): this;
  connect(): Promise<void>;
  disconnect(): void;
  eval(code: string, ...values: unknown[]): Promise<unknown[]>;
}
type Call<Input = null> = ContractCall<Input, Connection>;

const Tarantool = driver<new (address: string, settings: object) => Connection>('tarantool-driver');

async function open({ node, address }: ContractCall): Promise<Connection> {
  const connection = new Tarantool(address(node), { lazyConnect: true, retryStrategy: null });
  await connection.on('error', () => {}).connect();
  return connection;
}

const evaluate = async (session: Connection, expression: string, ...values: unknown[]): Promise<unknown> =>
  (await session.eval(`return ${expression}`, ...values))[0];

async function snapshot(call: ContractCall): Promise<void> {
  const session = await open(call);
  await evaluate(session, 'box.snapshot()').finally(() => session.disconnect());
}

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: (node) => ({
      // The report keeps one snapshot. The default is two.
      ...debian('tarantool', '/app/init.lua', node, isControl ? '1000000' : '1'),
      ports: [3301],
      dataFolder: '/data',
      after: node === 'n1' ? [] : ['n1'],
    }),
    implements: replication({
      catchUpWithin: '30s',
      maxLoss: 'unbounded',
      electionTimeout: '4s',
      toleratesRestart: true,
      survives: 'kill',
      client: {
        open,
        close: ({ session }: Call) => session.disconnect(),
        read: async ({ session, key }: Call) =>
          Object(await evaluate(session, 'box.space.kv:get(...)', key))[1] ?? null,
        write: ({ session, key, input }: Call<number>) => evaluate(session, 'box.space.kv:replace({...})', key, input),
        isPrimary: async ({ session }: Call) => (await evaluate(session, 'box.info.ro')) === false,
      },
      hooks: { maintain: { snapshot } },
    }),
  }),
);
