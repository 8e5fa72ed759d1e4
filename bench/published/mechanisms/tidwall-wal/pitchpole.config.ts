import { defineConfig, defineService, log } from 'pitchpole';

const wal = defineService({
  name: 'wal',
  nodes: 1,
  container: () => ({
    image: 'node:lts-slim',
    command: ['/server', `-bug=${process.env.BUG ?? ''}`],
    mounts: [{ from: new URL('./server', import.meta.url), to: '/server' }],
    ports: [8080],
    dataFolder: '/data',
  }),
  implements: log({
    survives: 'power-loss',
    detectsDamage: true,
    reportsExpiry: true,
    client: {
      append: ({ input, post }) => post(`/records/${input}`),
      poll: ({ input, get }) => get(`/records/${input}`),
    },
    hooks: { trim: ({ input, post }) => post(`/trim/${input}`) },
  }),
});

export default defineConfig({
  targets: [wal],
  builtIn: false,
  world: 'docker',
  knownFailures: [
    {
      pattern: 'wal/crash-states',
      finding: 'disk-full/write:N',
      until: '2099-12-31',
      because: 'cases/current-tidwall-wal/known.sh shows it in this release',
    },
  ],
});
