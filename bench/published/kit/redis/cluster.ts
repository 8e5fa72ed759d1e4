/** One shard has nearly all slots and two replicas. Two more primaries have one slot each, and vote in its failovers. */
import { type ContractCall, type ReplicationOptions, replication } from 'pitchpole';
import { client, command, connect, waitForPromotion } from './client.ts';

const slots = { n1: [2, 16_383], v1: [0, 0], v2: [1, 1] };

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

async function open({ node, address }: ContractCall) {
  const session = await connect(address(node));
  await session.readonly();
  return session;
}

async function switchover(call: ContractCall<string>): Promise<void> {
  await command(call.address(call.input), 'cluster', 'failover');
  await waitForPromotion(call);
}

/** A service without its containers, which run `redis/cluster.sh`. */
export const shardWith = (promises: Pick<ReplicationOptions, 'electionTimeout' | 'survives'> = {}) => ({
  name: 'service',
  nodes: ['n1', 'n2', 'n3', 'v1', 'v2'],
  clientNodes: ['n1', 'n2', 'n3'],
  assemble,
  implements: replication({
    catchUpWithin: '30s',
    maxLoss: 'unbounded',
    failoverWithin: '30s',
    rejoins: true,
    toleratesRestart: true,
    ...promises,
    client: { ...client, open },
    hooks: { switchover },
  }),
});
