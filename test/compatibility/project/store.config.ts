/** A user's config file as it was written for `5dab48c2`. Never edit it. */
import { defineConfig, defineService, log } from 'pitchpole';

// The journal never syncs its file.
const store = defineService({
  name: 'store',
  nodes: 1,
  container: () => ({
    image: 'node:lts-slim',
    command: ['sh', '-c', 'cd /data && exec node /journal.mjs'],
    mounts: [{ from: new URL('./journal.mjs', import.meta.url), to: '/journal.mjs' }],
    ports: [8080],
    dataFolder: '/data',
  }),
  implements: log({
    survives: 'power-loss',
    client: {
      append: ({ input, post }) => post(`/${encodeURIComponent(input)}`),
      poll: ({ input, get }) => get(`/${input}`),
    },
  }),
});

export default defineConfig({ targets: [store], world: 'docker' });
