// Asynchronous replicas under Patroni. In its failsafe mode, the primary needs either a majority of etcd or all replicas.
// This config promises only the former, because `maxWritePause` is refused if the first group has no replica to spare.
import { defineService, replication } from 'pitchpole';
import { only } from '../../kit/containers.ts';
import { container, databases, etcd } from '../../kit/patroni/nodes.ts';
import { client, createTable } from '../../kit/postgres.ts';

const ask = async <Answer>(path: string): Promise<Answer> =>
  (await fetch(`http://n1:8008${path}`)).json() as Promise<Answer>;

const members = async () =>
  (await ask<{ members: { name: string; role: string; state: string }[] }>('/cluster')).members;

export default only(
  defineService({
    name: 'service',
    nodes: [...databases, ...etcd.nodes],
    clientNodes: databases,
    groups: { db: { nodes: databases, quorum: 1 }, etcd },
    // By default, a replica that is 1 MB behind is not promoted.
    container: container({ failsafe_mode: true, maximum_lag_on_failover: 2 ** 30 }),
    async assemble() {
      const known = Object.keys((await ask<object | null>('/failsafe')) ?? {});
      const replicas = (await members()).filter(({ state }) => state === 'streaming');
      return known.length === 3 && replicas.length === 2 ? 'the failsafe mode knows both replicas' : undefined;
    },
    async setup({ address }) {
      const primary = (await members()).find(({ role }) => role === 'leader');
      await createTable(address(String(primary?.name)));
    },
    implements: replication({
      catchUpWithin: '2m',
      maxLoss: 'unbounded',
      failoverWithin: '2m',
      electionTimeout: '22s',
      maxWritePause: '5s',
      rejoins: true,
      survives: 'power-loss',
      client,
      hooks: {
        switchover: ({ at, node, input }) => at(node, 8008).post('/switchover', { leader: node, candidate: input }),
      },
    }),
  }),
);
