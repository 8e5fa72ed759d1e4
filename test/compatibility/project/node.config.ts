/** A user's config file as it was written for `902ee51c`. Never edit it. */
import { defineConfig, defineService, httpClient } from 'pitchpole';

const lists = (name: string, SYNC: string) =>
  defineService({
    name,
    nodes: 3,
    container: () => ({
      image: 'node:lts-slim',
      command: ['node', '/lists.mjs'],
      mounts: [{ from: new URL('./lists.mjs', import.meta.url), to: '/lists.mjs' }],
      environment: { SYNC },
      ports: [80],
      dataFolder: '/data',
    }),
    programs: {},
    clients: {
      set: httpClient(
        { add: ({ key, input, get }) => get(`/add/${key}/${input}`), read: ({ key, get }) => get(`/read/${key}`) },
        { timeoutMs: 500 },
      ),
    },
    survives: 'power-loss',
    electionTimeout: '300ms',
    inspect: '/status',
    leads: ({ leads }) => leads === true,
    hooks: { leave: ({ input, get }) => get(`/leave/${input}`), join: ({ input, get }) => get(`/join/${input}`) },
    scenario: { recoverWithin: '5s', rate: 10 },
  });

export default defineConfig({ targets: [lists('synced', '1'), lists('unsynced', '0')], builtIn: false, world: 'sim' });
