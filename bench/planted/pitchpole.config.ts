/** The same service for each library. `build.ts` puts its program into `app`. */
import { consensus, defineConfig, defineService } from 'pitchpole';

const service = defineService({
  name: 'service',
  nodes: 3,
  container: (node, nodes) => ({
    image: 'node:lts-slim',
    mounts: [{ from: new URL('./app', import.meta.url), to: '/app' }],
    ports: [8080],
    // Low thresholds, as docs/reference/search.md advises: a snapshot every 10 to 20 s, and no log kept.
    command: ['/app/server', '-id', node, '-peers', nodes.join(), '-snapshot-every', '10s', '-trailing-logs', '0'],
    environment: { MUTANT: process.env.MUTANT ?? 'control', MARKERS: process.env.MARKERS ?? '0' },
    dataFolder: '/data',
  }),
  inspect: '/status',
  leads: (state) => state.role === 'Leader' && { term: Number(state.term) },
  implements: consensus({
    electionTimeout: '1s',
    survives: 'power-loss',
    client: {
      read: ({ key, get }) => get(`/versioned/${key}`),
      write: ({ key, input, put }) => put(`/kv/${key}`, input),
      cas: ({ key, input, post }) => post(`/cas/${key}`, input),
      delete: ({ key, post }) => post(`/delete/${key}`),
    },
    hooks: {
      snapshot: ({ post }) => post('/snapshot'),
      transfer: ({ input, post }) => post(`/transfer/${input}`),
      leave: ({ input, post }) => post(`/leave/${input}`),
      join: ({ input, post }) => post(`/join/${input}`),
    },
  }),
});

export default defineConfig({ targets: [service], builtIn: false, world: 'docker', publicVariables: ['MUTANT'] });
