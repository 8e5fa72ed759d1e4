// Valkey Cluster. One shard has all slots and two replicas. Two more primaries have one slot each, and vote in its failovers.
import { type ContractCall, defineService, replication } from 'pitchpole';
import { only, started, three, waitFor } from '../kit.ts';
import { type Call, client, command } from '../redis.ts';

const slots = { n1: [2, 16_383], v1: [0, 0], v2: [1, 1] };

async function assemble(addresses: Readonly<Record<string, string>>): Promise<string | undefined> {
  const cluster = (node: string, ...words: (string | number)[]) =>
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

/** All keys are in one slot of the shard. */
const inShard = <Input>(call: Call<Input>): Call<Input> => ({ ...call, key: `{a}${call.key}` });

/** Valkey gives a manual failover up after five seconds. */
async function switchover({ input, address }: ContractCall<string>): Promise<void> {
  await command(address(input), 'cluster', 'failover');
  await waitFor(`${input} to become the primary`, 120, async () =>
    (await command(address(input), 'role')).startsWith('master'),
  );
}

export default only(
  defineService({
    name: 'service',
    nodes: [...three, 'v1', 'v2'],
    clientNodes: three,
    container: started(import.meta.url, 6379),
    assemble,
    implements: replication({
      catchUpWithin: '30s',
      maxLoss: 'unbounded',
      failoverWithin: '30s',
      rejoins: true,
      client: {
        ...client,
        async open(call: ContractCall) {
          const session = await client.open(call);
          await session.readonly();
          return session;
        },
        read: (call: Call) => client.read(inShard(call)),
        write: (call: Call<number>) => client.write(inShard(call)),
        delete: async (call: Call) => (await call.session.del(inShard(call).key)) === 1,
      },
      hooks: { switchover },
    }),
  }),
);
