// Tests Redis replication through its own driver: `npm install ioredis`, then `npx pitchpole run`.
// To see a failover lose acknowledged writes, remove the line with `wait`.
import { Redis } from 'ioredis';
import { composeFile, defineConfig, defineService, replication } from 'pitchpole';

/** A retry would hide an unknown outcome, so each call has its own connection. */
function connect<Result>(address: string, use: (redis: Redis) => Promise<Result>): Promise<Result> {
  const options = { retryStrategy: () => null, commandTimeout: 2000, enableReadyCheck: false, disableClientInfo: true };
  const redis = new Redis(`redis://${address}`, options).on('error', () => {});
  return use(redis).finally(() => redis.disconnect());
}

const offsetOf = async (redis: Redis) => Number(/master_repl_offset:(\d+)/.exec(await redis.info('replication'))?.[1]);

const replicas = defineService({
  name: 'replicas',
  ...composeFile('compose.yaml'),
  clientNodes: ['redis1', 'redis2', 'redis3'],
  recordCalls: false,
  implements: replication({
    catchUpWithin: '5s',
    maxStaleness: '5s',
    maxLoss: 'none', // while only the primary fails, and the replica with the most data is promoted
    fenced: true,
    client: {
      read: ({ node, key, address }) => connect(address(node), async (redis) => JSON.parse(`${await redis.get(key)}`)),
      write: ({ node, key, input, address }) =>
        connect(address(node), async (redis) => {
          await redis.set(key, input);
          if ((await redis.wait(1, 1000)) < 1) throw new Error('no replica confirmed the write');
        }),
      isPrimary: ({ node, address }) => connect(address(node), async (redis) => (await redis.role())[0] === 'master'),
    },
    hooks: {
      async promote({ input: candidates, address, exec }) {
        const offsets = await Promise.all(candidates.map((node) => connect(address(node), offsetOf)));
        const best = String(candidates[offsets.indexOf(Math.max(...offsets))]);
        for (const node of candidates)
          await exec(node, ['redis-cli', '-e', 'replicaof', ...(node === best ? ['no', 'one'] : [best, 6379])]);
      },
      rejoin: ({ node, input, exec }) => exec(node, ['redis-cli', '-e', 'replicaof', input, 6379]),
      switchover: ({ node, input, exec }) => exec(node, ['redis-cli', '-e', 'failover', 'to', input, 6379]),
    },
  }),
});

export default defineConfig({ targets: [replicas], builtIn: false, world: 'docker' });
