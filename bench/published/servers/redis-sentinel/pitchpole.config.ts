// Redis with two replicas and three Sentinels.
import { defineService, replication } from 'pitchpole';
import { only, started, three } from '../kit.ts';
import { client, command } from '../redis.ts';

const sentinels = ['s1', 's2', 's3'];

export default only(
  defineService({
    name: 'service',
    nodes: [...three, ...sentinels],
    clientNodes: three,
    groups: { redis: { nodes: three, quorum: 1 }, sentinels: { nodes: sentinels, electionTimeout: '2s' } },
    container: (node) => ({ ...started(import.meta.url, 6379)(node), image: 'redis:7' }),
    async assemble(addresses) {
      const views = await Promise.all(sentinels.map((node) => command(String(addresses[node]), 'info', 'sentinel')));
      const isComplete = views.every((view) => view.includes('slaves=2,sentinels=3'));
      return isComplete ? 'each Sentinel knows the others, and both replicas' : undefined;
    },
    implements: replication({
      catchUpWithin: '30s',
      maxLoss: 'unbounded',
      failoverWithin: '30s',
      electionTimeout: '2s',
      maxWritePause: '2s',
      rejoins: true,
      survives: 'kill',
      client,
    }),
  }),
);
