import { composeFile, consensus, defineConfig, defineService } from 'pitchpole';

const kv = defineService({
  name: 'kv',
  ...composeFile(new URL('./compose.yaml', import.meta.url)),
  nodes: ['n1', 'n2', 'n3'],
  inspect: '/status',
  leads: (state) => state.role === 'leader' && { term: Number(state.term) },
  implements: consensus({
    electionTimeout: '1s',
    survives: 'power-loss',
    client: {
      read: ({ key, get }) => get(`/kv/${key}`),
      write: ({ key, input, put }) => put(`/kv/${key}`, input),
    },
  }),
});

export default defineConfig({ targets: [kv], builtIn: false, world: 'docker' });
