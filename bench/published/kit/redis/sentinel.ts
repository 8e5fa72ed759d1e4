/** A primary with two replicas and three Sentinels. */
import { defineService, type ReplicationOptions, replication, type Target } from 'pitchpole';
import { scripted } from '../containers.ts';
import { client, command } from './client.ts';

export const servers = ['n1', 'n2', 'n3'];
const sentinels = ['s1', 's2', 's3'];

/** Only nodes that know each other by name may get another address. */
export const watched = (knownBy: 'address' | 'name', hooks: ReplicationOptions['hooks'] = {}): Target =>
  defineService({
    name: 'service',
    nodes: [...servers, ...sentinels],
    clientNodes: servers,
    groups: { servers: { nodes: servers, quorum: 1 }, sentinels: { nodes: sentinels } },
    tolerates: knownBy === 'name' ? ['new-address'] : [],
    container(node) {
      const container = scripted('redis/sentinel.sh', 'app/env', node, 6379);
      return { ...container, environment: { ...container.environment, KNOWN_BY: knownBy } };
    },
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
      hooks,
    }),
  });
