/** A user's config file as it was written for `902ee51c`. Never edit it. `app/registers` is a static build of `registers.c`. */
import { defineConfig, defineService, httpClient } from 'pitchpole';

const registers = (name: string, ...words: string[]) =>
  defineService({
    name,
    nodes: 1,
    container: () => ({
      image: 'pitchpole-test/absent',
      command: ['/app/registers', ...words],
      mounts: [{ from: new URL('./app', import.meta.url), to: '/app' }],
      ports: [8080],
      dataFolder: '/data',
    }),
    clients: {
      register: httpClient({
        write: ({ key, input, get }) => get(`/${key}/${input}`),
        read: ({ key, get }) => get(`/${key}`),
      }),
    },
    survives: 'power-loss',
    scenario: { recoverWithin: '5s', rate: 10, workloadOptions: { casShare: 0 } },
  });

export default defineConfig({
  targets: [registers('synced'), registers('unsynced', '--no-sync')],
  builtIn: false,
  world: 'sim',
});
