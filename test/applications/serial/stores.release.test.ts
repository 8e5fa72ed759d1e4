/** A planted race and its fix, on a real server of each store that can be observed. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { defineService, flow } from '#api/index';
import type { SystemContainer } from '#harness/core/model/stack/container';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { targetImage } from '#harness/worlds/docker/images/images';
import { provideOfficialImages } from '../../examples/images.ts';
import { root, run } from '../../testing/program.ts';
import { mongodb } from '../protocols/servers.ts';
import { contentOf } from '../secrets/leaky-service.ts';
import { tryPoints } from './try-points.ts';

const password = 'example-password';
const postgres = { image: 'postgres:15', ports: [5432], environment: { POSTGRES_PASSWORD: password } };
const servers: readonly [store: string, method: string, server: () => SystemContainer | Promise<SystemContainer>][] = [
  ['postgres', 'logical decoding', () => postgres],
  ['postgres', 'snapshots', () => ({ ...postgres, command: ['postgres', '-c', 'wal_level=replica'] })],
  [
    'mariadb',
    'snapshots',
    () => ({
      image: 'mariadb:10.11',
      ports: [3306],
      environment: { MARIADB_ROOT_PASSWORD: password, MARIADB_DATABASE: 'app' },
    }),
  ],
  [
    'mongodb',
    'snapshots',
    async () => ({
      image: await targetImage(mongodb.recipe, { engine: connectEngine() }),
      command: ['/opt/mongodb/conda/bin/mongod', '--bind_ip_all', '--dbpath', '/tmp'],
      ports: [27017],
    }),
  ],
  ['redis', 'snapshots', () => ({ image: 'redis:7', ports: [6379] })],
];

beforeAll(async () => {
  for (const example of ['shop', 'payouts'] as const) await provideOfficialImages(example);
}, 1_200_000);

describe.each(servers)('%s by %s', { timeout: 900_000 }, (store, method, server) => {
  const apiOf = (race: string): SystemContainer => ({
    image: 'node:lts-slim',
    command: ['node', '/app/counter.cjs'],
    environment: { STORE: store, RACE: race },
    mounts: [
      { from: join(root, 'test/applications/serial/counter.cjs'), to: '/app/counter.cjs' },
      { from: join(root, 'node_modules'), to: '/node_modules' },
    ],
    ports: [8080],
    after: ['db'],
  });

  async function races(race: '0' | '1') {
    const db = await server();
    const target = defineService({
      name: 'counter',
      nodes: ['api'],
      helpers: () => ({ db }),
      container: () => apiOf(race),
      actions: {
        count: flow()
          .step('create', ({ key, post }) => post(`/${key}/create`))
          .step('add', ({ key, post }) => post(`/${key}/add`))
          .read('value', ({ key, get }) => get(`/${key}`)),
      },
    });
    return tryPoints(target, 'races', 'docker');
  }

  test('no output has a secret from the store', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'pitchpole-stores-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const config = `import { defineService, flow } from 'pitchpole';
      const [api, db] = ${JSON.stringify([apiOf('1'), await server()])};
      const count = ['create', 'add']
        .reduce((all, step) => all.step(step, ({ key, post }) => post('/' + key + '/' + step)), flow())
        .read('value', ({ key, get }) => get('/' + key));
      const service = { name: 'counter', nodes: ['api'], helpers: () => ({ db }), container: () => api, actions: { count } };
      export default { builtIn: false, targets: [defineService(service)], reporter: ['list', 'html', 'junit', 'github'] };`;
    writeFileSync(join(folder, 'pitchpole.config.mjs'), config);
    const { code, out, err } = await run(
      'run counter/races -w docker --action count.add --results r'.split(' '),
      folder,
    );
    expect([code, err], out).toEqual([1, expect.stringMatching(/found race\/count\.add: .*\n +replay .* --point /)]);
    const all = [out, err, ...readdirSync(join(folder, 'r')).map((name) => contentOf(join(folder, 'r', name)))].join();
    expect(all.match(/.{0,80}canaryValue/)?.[0]).toBeUndefined();
    expect(/became \*{3}\d+\*{3}/.test(all)).toBe(true);
  });

  test('the lost update is found in the store, and its fix passes', async () => {
    const { ids, anomalies, sweep } = await races('1');
    expect(sweep.account).toEqual([
      expect.stringContaining(`Observed db by ${method}`),
      'Rewound the stores between the tries.',
    ]);
    expect(ids).toEqual(['race/count.add']);
    expect(anomalies[0]?.because).toMatch(/but `.*\.n` rose by 2\. One after the other, it rose by 4\./);
    expect(JSON.stringify(anomalies[0]?.comparison)).toMatch(store === 'redis' ? /db\.<name>/ : /counters\.n/);
    expect(await races('0')).toMatchObject({ valid: 'valid', doubts: [], sweep: { partial: false } });
  });
});
