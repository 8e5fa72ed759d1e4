/** Starts containers as a run does, for the tests and the benchmark of rewinding. */
import { defineService, type Stub } from '#api/index';
import { createRecorder } from '#harness/core/history/history';
import type { Controls } from '#harness/core/model/driver';
import type { SystemContainer } from '#harness/core/model/stack/container';
import type { ImageRecipe } from '#harness/core/model/target';
import { createRandom } from '#harness/core/util/random';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { targetImage } from '#harness/worlds/docker/images/images';
import { createDockerWorld } from '#harness/worlds/docker/world';
import { image as vitess } from '#targets/systems/vitess/image';
import { provideImages } from '../../examples/images.ts';
import { mongodb } from '../protocols/servers.ts';

export interface Stack extends Controls {
  readonly runId: string;
  close(): Promise<void>;
}

const password = 'example-password';
const built = (recipe: ImageRecipe): Promise<string> => targetImage(recipe, { engine: connectEngine() });
const official = (name: Parameters<typeof provideImages>[0][number]): Promise<string> =>
  provideImages([name]).then(() => name);
const postgres = async (...settings: string[]): Promise<SystemContainer> => ({
  image: await official('postgres:15'),
  command: ['postgres', ...settings.flatMap((setting) => ['-c', setting])],
  ports: [5432],
  environment: { POSTGRES_PASSWORD: password },
});
const mysqld = '/opt/vitess-stores/conda/bin/mysqld --user=root --datadir=/tmp/data --performance-schema=0';

export const servers = {
  postgres: () => postgres(),
  'postgres by snapshots': () => postgres('wal_level=replica', 'log_statement=all'),
  mariadb: async () => ({
    image: await official('mariadb:10.11'),
    ports: [3306],
    environment: { MARIADB_ROOT_PASSWORD: password, MARIADB_DATABASE: 'app' },
  }),
  mysql: async () => ({
    image: await built(vitess.upon as ImageRecipe),
    command: ['sh', '-c', `${mysqld} --initialize-insecure && exec ${mysqld} --skip-log-bin --init-file=/init.sql`],
    mounts: [{ to: '/init.sql', content: 'CREATE DATABASE app;\nCREATE USER app;\nGRANT ALL ON app.* TO app;\n' }],
    ports: [3306],
    // Not root, as with `MYSQL_RANDOM_ROOT_PASSWORD`.
    environment: { MYSQL_DATABASE: 'app', MYSQL_USER: 'app' },
  }),
  mongodb: async () => ({
    image: await built(mongodb.recipe),
    command: ['/opt/mongodb/conda/bin/mongod', '--bind_ip_all', '--dbpath', '/tmp'],
    ports: [27017],
  }),
  redis: async () => ({
    image: await official('redis:7'),
    command: ['redis-server', '--protected-mode', 'no', '--enable-debug-command', 'yes'],
    ports: [6379],
  }),
} satisfies Record<string, () => Promise<SystemContainer>>;

const latest: ImageRecipe = { name: 'latest-stores', packages: [], conda: ['postgresql=18.6', 'redis-server=8.8.0'] };
const latestBin = '/opt/latest-stores/conda/bin';

export const latestServers = {
  postgres: async () => ({
    image: await built(latest),
    user: 'nobody',
    command: [
      'sh',
      '-c',
      `${latestBin}/initdb -U postgres -E UTF8 --no-sync && echo host all all all trust >> $PGDATA/pg_hba.conf &&
        exec ${latestBin}/postgres -h '*' -c wal_level=logical`,
    ],
    environment: { PGDATA: '/tmp/data' },
    healthCheck: { command: [`${latestBin}/pg_isready`] },
    ports: [5432],
  }),
  redis: async () => ({
    image: await built(latest),
    command: [`${latestBin}/redis-server`, '--protected-mode', 'no'],
    ports: [6379],
  }),
} satisfies Record<string, () => Promise<SystemContainer>>;

/** The first container takes the clients' requests. */
export async function startStack(
  containers: Readonly<Record<string, SystemContainer>>,
  stubs: Readonly<Record<string, Stub>> = {},
): Promise<Stack> {
  const nodes = Object.keys(containers);
  const clientNodes = nodes.slice(0, 1);
  const target = defineService({
    name: 'rewinding',
    nodes,
    clientNodes,
    stubs,
    container: (node) => ({ ...(containers[node] as SystemContainer), dockerDefaults: true }),
    clients: { register: () => ({ invoke() {}, close() {} }) },
  });
  const variant = { ...target.reference, observesChanges: true };
  const recorder = createRecorder({
    pitchpole: 2,
    target: target.name,
    world: 'docker',
    seed: 1,
    variant,
    nodes,
    concurrency: 1,
    workload: 'none',
    schedule: [],
  });
  const roles = target.roles(nodes.length);
  const { cluster, connection, runId, close } = await createDockerWorld({
    target,
    variant,
    roles,
    seed: 1,
    recorder,
    messages: false,
  });
  const connect = () => connection(0, nodes[0] as string);
  return {
    cluster,
    clientNodes,
    recorder,
    runId,
    close,
    connect,
    sleep: cluster.sleep,
    random: createRandom(1),
    perform: () => Promise.reject(new Error('a rewind performs no operations')),
    invoke: () => 0,
    mask: (text) => text,
  };
}
