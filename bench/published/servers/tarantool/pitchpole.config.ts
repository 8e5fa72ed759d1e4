// Tarantool with one primary, two replicas and a synchronous space.
import { type ContractCall, defineService, replication } from 'pitchpole';
import { driver, only, started } from '../kit.ts';

interface Connection {
  on(event: 'error', listener: () => void): this;
  connect(): Promise<void>;
  disconnect(): void;
  eval<Result>(code: string, ...values: unknown[]): Promise<Result[]>;
}
type Call<Input = null> = ContractCall<Input, Connection>;

const Tarantool = driver<new (address: string, settings: object) => Connection>('tarantool-driver');

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 3301),
    implements: replication({
      catchUpWithin: '20s',
      maxLoss: 'none',
      toleratesRestart: true,
      client: {
        async open({ node, address }: ContractCall) {
          const connection = new Tarantool(address(node), { lazyConnect: true, retryStrategy: null });
          await connection.on('error', () => {}).connect();
          return connection;
        },
        close: ({ session }: Call) => session.disconnect(),
        write: ({ session, key, input }: Call<number>) => session.eval('box.space.test:replace({...})', key, input),
        async read({ session, key }: Call) {
          const [row] = await session.eval<[string, number] | null>('return box.space.test:get(...)', key);
          return row?.[1] ?? null;
        },
        isPrimary: async ({ session }: Call) => (await session.eval('return box.info.ro'))[0] === false,
      },
    }),
  }),
);
