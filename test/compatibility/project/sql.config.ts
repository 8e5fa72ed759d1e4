/** A user's config file as it was written for `902ee51c`. Never edit it. */
import { defineConfig, defineService, sqlTransactions } from 'pitchpole';

const database = (name: string, commit: string) =>
  defineService({
    name,
    nodes: 1,
    container: () => ({
      image: 'postgres:15',
      command: ['postgres', '-c', `synchronous_commit=${commit}`, '-c', 'wal_writer_delay=10s'],
      environment: { POSTGRES_PASSWORD: 'only-for-tests' },
      ports: [5432],
      dataFolder: '/var/lib/postgresql/data',
    }),
    survives: 'power-loss',
    clients: sqlTransactions({ protocol: 'postgres', isolation: 'serializable', consistency: 'serializable' }),
    scenario: { rate: 10 },
  });

export default defineConfig({
  targets: [database('synced', 'on'), database('unsynced', 'off')],
  builtIn: false,
  world: 'sim',
});
