// PostgreSQL at SERIALIZABLE, for `npm run bench -- generated --transactions`.
import { defineConfig, defineService, sqlTransactions } from 'pitchpole';

const service = defineService({
  name: 'db',
  container: () => ({
    image: 'postgres:15',
    environment: { POSTGRES_PASSWORD: 'only-for-tests', PGDATA: '/var/lib/postgresql/data/db' },
    ports: [5432],
    dataFolder: '/var/lib/postgresql/data',
  }),
  survives: 'power-loss',
  clients: sqlTransactions({
    protocol: 'postgres',
    isolation: 'serializable',
    consistency: 'serializable',
  }),
});

export default defineConfig({ targets: [service], builtIn: false, world: 'docker' });
