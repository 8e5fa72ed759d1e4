import { defineConfig, defineService, httpClient } from 'pitchpole';

const db = defineService({
  name: 'db',
  nodes: 2,
  container: () => ({
    image: 'node:lts-slim',
    command: ['/app/manager'],
    mounts: [{ from: new URL('app', import.meta.url), to: '/app' }],
    environment: { FLAW: process.env.FLAW ?? '' },
    ports: [8080],
    dataFolder: '/data',
  }),
  clients: {
    register: httpClient(
      {
        write: ({ key, input, put }) => put(`/kv/${key}`, input),
        read: async ({ key, get }) => JSON.parse(String(await get(`/kv/${key}`))),
      },
      { timeoutMs: 500 },
    ),
  },
  survives: 'kill',
  electionTimeout: '300ms',
  tolerates: ['full-disk', 'killed-process', 'late-dns', 'new-address'],
  scenario: { recoverWithin: '5s', rate: 30 },
});

export default defineConfig({ targets: [db], builtIn: false });
