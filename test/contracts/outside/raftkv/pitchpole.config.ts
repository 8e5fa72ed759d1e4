import { consensus, defineConfig, defineService } from 'pitchpole';
import { hooks } from './hooks.ts';

const flags = (process.env.FLAGS ?? '-verified-reads').split(' ');

const kv = defineService({
  name: 'kv',
  nodes: 3,
  container: (node, nodes) => ({
    image: 'node:lts-slim',
    command: ['/kv', '-id', node, '-peers', nodes.join(','), ...flags],
    mounts: [{ from: new URL('./kv', import.meta.url), to: '/kv' }],
    ports: [8080],
    dataFolder: '/data',
  }),
  inspect: '/status',
  leads: (state) => state.role === 'Leader' && { term: Number(state.term) },
  implements: consensus({
    electionTimeout: '2s',
    survives: 'power-loss',
    stableLeader: true,
    client: {
      read: ({ key, get }) => get(`/kv/${key}`),
      write: ({ key, input, put }) => put(`/kv/${key}`, input),
    },
    hooks: process.env.HOOKS ? hooks : {},
  }),
});

export default defineConfig({ targets: [kv], builtIn: false, world: 'docker' });
