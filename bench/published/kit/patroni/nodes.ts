/** Three nodes with PostgreSQL under Patroni, and three members of etcd. */
import type { SystemContainer } from 'pitchpole';
import { scripted } from '../containers.ts';

export const databases = ['n1', 'n2', 'n3'];

export const etcd = {
  nodes: ['e1', 'e2', 'e3'],
  electionTimeout: '1250ms' as const,
  inspect: 'POST /v3/maintenance/status' as const,
  leads: (state: Readonly<Record<string, unknown>>) => Object(state.header).member_id === state.leader,
};

/** `settings` are added to Patroni's dynamic configuration. */
export const container =
  (settings: Readonly<Record<string, boolean | number>>) =>
  (node: string): SystemContainer => {
    const image = 'python:3.11-slim';
    if (etcd.nodes.includes(node)) return { ...scripted('start.sh', 'beside', node, 2379), image };
    const database = scripted('start.sh', 'beside', node, 5432, 8008);
    const SETTINGS = Object.entries(settings)
      .map(([name, value]) => `${name}: ${value}`)
      .join('\n    ');
    return { ...database, image, environment: { ...database.environment, SETTINGS }, after: etcd.nodes };
  };
