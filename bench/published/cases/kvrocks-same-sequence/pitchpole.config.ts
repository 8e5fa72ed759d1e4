// A primary and two asynchronous replicas. An operator promotes the replica that has the most, and points the other nodes to it.
import { type ContractCall, defineService, replication } from 'pitchpole';
import { isControl, only, scripted } from '../../kit/containers.ts';
import { client, command } from '../../kit/redis/client.ts';

const port = 6666;

async function setPrimary(address: string, ...primary: (string | number)[]): Promise<void> {
  await command(address, 'slaveof', ...primary);
  await command(address, 'config', 'rewrite');
}

async function promote({ input, address }: ContractCall<readonly string[]>): Promise<void> {
  const replicas = await Promise.all(
    input.map(async (node) => {
      const [, offset] = /master_repl_offset:(\d+)/.exec(await command(address(node), 'info', 'replication')) ?? [];
      return { node, offset: Number(offset) };
    }),
  );
  const [successor = '', ...others] = replicas.toSorted((a, b) => b.offset - a.offset).map(({ node }) => node);
  await setPrimary(address(successor), 'no', 'one');
  for (const node of others) await setPrimary(address(node), successor, port);
}

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: (node) => ({
      ...scripted('start.sh', 'app/env', node, port),
      command: [isControl ? 'yes' : 'no'],
      after: node === 'n1' ? [] : ['n1'],
    }),
    implements: replication({
      catchUpWithin: '60s',
      maxLoss: 'unbounded',
      toleratesRestart: true,
      survives: 'kill',
      client,
      hooks: { promote, rejoin: ({ node, input, address }) => setPrimary(address(node), input, port) },
    }),
  }),
);
