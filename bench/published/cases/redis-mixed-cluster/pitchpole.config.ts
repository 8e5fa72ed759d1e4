// One shard has nearly all slots and two replicas. Two more primaries have one slot each, and vote in its failovers.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { type ContractCall, defineService, replication } from 'pitchpole';
import { only, scripted } from '../../kit/containers.ts';

type Call<Input = null> = ContractCall<Input, Redis>;

const slots = { n1: [2, 16_383], v1: [0, 0], v2: [1, 1] };

async function connect(address: string): Promise<Redis> {
  const redis = new Redis(`redis://${address}`, { retryStrategy: () => null, lazyConnect: true }).on('error', () => {});
  await redis.connect();
  return redis;
}

async function command(address: string, name: string, ...words: (string | number)[]): Promise<string> {
  const redis = await connect(address);
  return String(await redis.call(name, ...words).finally(() => redis.disconnect()));
}

async function assemble(addresses: Readonly<Record<string, string>>): Promise<string | undefined> {
  const cluster = (node: string, ...words: (string | number)[]): Promise<string> =>
    command(String(addresses[node]), 'cluster', ...words);
  const nodes = Object.keys(addresses);
  if ((await cluster('n1', 'info')).includes('cluster_slots_assigned:0')) {
    for (const [node, range] of Object.entries(slots)) await cluster(node, 'addslotsrange', ...range);
    const [, ip = ''] = /laddr=([\d.]+)/.exec(await command(String(addresses.n1), 'client', 'info')) ?? [];
    for (const node of nodes.slice(1)) await cluster(node, 'meet', ip, 6379);
  }
  const primary = await cluster('n1', 'myid');
  for (const node of ['n2', 'n3']) await cluster(node, 'replicate', primary);
  const views = await Promise.all(nodes.map((node) => cluster(node, 'nodes')));
  return views.every((view) => view.match(/slave/g)?.length === 2) ? 'each node knows both replicas' : undefined;
}

async function switchover({ input, address }: ContractCall<string>): Promise<void> {
  await command(address(input), 'cluster', 'failover');
  for (let turn = 0; turn < 50; turn++) {
    if ((await command(address(input), 'role')).startsWith('master')) return;
    await sleep(120);
  }
  throw new Error(`${input} did not become the primary.`);
}

export default only(
  defineService({
    name: 'service',
    nodes: ['n1', 'n2', 'n3', 'v1', 'v2'],
    clientNodes: ['n1', 'n2', 'n3'],
    container: (node) => scripted('start.sh', 'beside', node, 6379),
    upgrade: { environment: { PATH: '/app/env/bin:/usr/bin:/bin' } },
    assemble,
    implements: replication({
      catchUpWithin: '30s',
      maxLoss: 'unbounded',
      failoverWithin: '30s',
      rejoins: true,
      toleratesRestart: true,
      // The braces put all keys into one slot.
      client: {
        async open({ node, address }: ContractCall) {
          const session = await connect(address(node));
          await session.readonly();
          return session;
        },
        close: ({ session }: Call) => session.disconnect(),
        read: async ({ session, key }: Call) => JSON.parse(String(await session.get(`{a}${key}`))),
        write: ({ session, key, input }: Call<number>) => session.set(`{a}${key}`, input),
        delete: async ({ session, key }: Call) => (await session.del(`{a}${key}`)) === 1,
        isPrimary: async ({ session }: Call) => (await session.role())[0] === 'master',
      },
      hooks: { switchover },
    }),
  }),
);
