import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { containerOptions, type Placement } from '../docker/nodes/container-options.ts';
import { type ComposeOptions, composeFile } from './compose-file.ts';

// differential.test.ts covers both resolvers.
vi.stubEnv('PITCHPOLE_COMPOSE', 'built-in');

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'pitchpole-compose-')));
const file = join(folder, 'compose.yaml');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function read(text: string, options?: ComposeOptions) {
  writeFileSync(file, `name: shop\n${text}`);
  return composeFile(pathToFileURL(file), options);
}
const containers = (text: string, options?: ComposeOptions) => read(text, options).helpers([], {});

test('the services in `nodes` are nodes, and the others are helpers', () => {
  writeFileSync(join(folder, '.env'), 'TAG=1.4\n');
  const { container, helpers } = read(`
services:
  store:
    image: "store:\${TAG}"
    command: serve --greeting "good day" --price $$5
    environment: [PEERS=store1, PITCHPOLE_TEST_UNSET]
    ports: ["127.0.0.1:8080:80/tcp", "53:53/udp"]
    expose: ["9000-9001", "54/udp"]
    restart: on-failure:3
    stop_signal: SIGINT
    stop_grace_period: 1m30s
    hostname: one
    init: true
    volumes: ["state:/var/lib/store/"]
    depends_on:
      db: { condition: service_healthy }
      cache: { condition: service_started }
      schema: { condition: service_completed_successfully }
  db:
    build: .
    mem_limit: 1g
    container_name: shop-db
    networks: { default: { aliases: [postgres] } }
    healthcheck: { test: pg_isready, interval: 2s, timeout: 30s, retries: 4, start_period: 1.5s }
  cache: { image: cache, healthcheck: { disable: true } }
  schema: { image: schema }
volumes: { state: {} }
`);
  expect(container('store', ['store'], {})).toEqual({
    image: 'store:1.4',
    origin: expect.objectContaining({ containerName: 'shop-store-1', targets: { state: '/var/lib/store' } }),
    command: ['serve', '--greeting', 'good day', '--price', '$5'],
    environment: { PEERS: 'store1' },
    ports: [80, 9000, 9001],
    restart: { on: 'failure', maxAttempts: 3 },
    stopSignal: 'SIGINT',
    stopTimeout: 90e9,
    unsetVariables: ['PITCHPOLE_TEST_UNSET'],
    hostname: 'one',
    aliases: ['shop-store-1', 'one'],
    init: true,
    dataFolder: '/var/lib/store',
    mounts: [],
    after: expect.arrayContaining(['db', 'cache', 'schema']),
    conditions: { db: 'healthy', cache: 'started' },
    dockerDefaults: true,
  });
  expect(helpers(['store'], {})).toEqual({
    db: expect.objectContaining({
      image: 'shop-db',
      memory: 2 ** 30,
      aliases: ['shop-db', 'postgres'],
      healthCheck: { command: 'pg_isready', every: 2e9, within: 30e9, retries: 4, startPeriod: 1.5e9 },
    }),
    cache: expect.objectContaining({ healthCheck: { command: [], disabled: true } }),
    schema: expect.objectContaining({ once: true }),
  });
});

test('each replica is a container, and the name of the service resolves to all of them', () => {
  const project = read(`
services:
  api: { image: api, deploy: { replicas: 2 }, volumes: [/data] }
  off: { image: off, deploy: { replicas: 0 } }
  front: { image: front, depends_on: [api, off] }
`);
  expect(project.replicas('api')).toEqual(['api-1', 'api-2']);
  expect(project.helpers([], {})).toEqual({
    'api-1': expect.objectContaining({ aliases: ['api', 'shop-api-1'], dataFolder: '/data', mounts: [] }),
    'api-2': expect.objectContaining({ aliases: ['api', 'shop-api-2'], dataFolder: '/data', mounts: [] }),
    front: expect.objectContaining({ after: ['api-1', 'api-2'] }),
  });
  expect(() => project.container('api', ['api'], {})).toThrow('has 2 replicas of `api`');
  expect(() => project.replicas('off')).toThrow('replicas: 0');
});

describe('mounts', () => {
  test('a writable bind mount is a copy, which its readers see too', () => {
    mkdirSync(join(folder, 'settings'));
    const { writer, reader } = containers(`
services:
  writer: { image: a, volumes: ["./shared:/out", "./settings:/settings:ro"] }
  reader: { image: a, volumes: ["./shared:/in:ro"] }
`);
    expect(writer?.mounts).toEqual([
      { copy: join(folder, 'shared'), to: '/out' },
      { from: join(folder, 'settings'), to: '/settings', writable: false },
    ]);
    expect(reader?.mounts).toEqual([{ copy: join(folder, 'shared'), to: '/in', writable: false }]);
    expect(writer?.dataFolder).toBeUndefined();
  });

  test('a missing read-only folder is empty if Compose would create it', () => {
    const long = '{ type: bind, source: ./absent, target: /long, read_only: true }';
    expect(containers(`services: { a: { image: a, volumes: ["./absent:/short:ro", ${long}] } }`).a?.mounts).toEqual([
      { copy: join(folder, 'absent'), to: '/short', writable: false },
      { from: join(folder, 'absent'), to: '/long', writable: false },
    ]);
  });

  test("an external or remote volume is a new one, with a notice, and one that binds the user's folder is a copy", () => {
    const { a } = containers(`
services: { a: { image: a, volumes: ["old:/old", "nfs:/nfs:nocopy", "bound:/bound"] } }
volumes:
  old: { external: true }
  nfs: { driver_opts: { type: nfs, o: addr=files.invalid, device: ":/rows" } }
  bound: { driver: local, driver_opts: { type: none, o: bind, device: ./rows } }
`);
    expect(a?.mounts).toEqual([
      { volume: 'old', to: '/old' },
      { volume: 'nfs', to: '/nfs', noCopy: true },
      { copy: join(folder, 'rows'), to: '/bound' },
    ]);
    expect(a?.notices).toEqual([expect.stringContaining('`old` (`external`)'), expect.stringContaining('`nfs`')]);
  });

  test('a volume in memory is a `tmpfs`, so that a restart empties it', () => {
    const { a } = containers(`
services: { a: { image: a, volumes: ["ram:/data"] } }
volumes: { ram: { driver_opts: { type: tmpfs, device: tmpfs } } }
`);
    expect([a?.mounts, a?.dataFolder, a?.runtimeOptions]).toEqual([[], undefined, { tmpfs: { '/data': '' } }]);
  });

  test('a `subpath` is no data folder', () => {
    const use = '{ type: volume, source: v, target: /data, volume: { subpath: a } }';
    const { a } = containers(`services: { a: { image: a, volumes: [${use}] } }\nvolumes: { v: {} }`);
    expect([a?.mounts, a?.dataFolder]).toEqual([[{ volume: 'v', to: '/data', subpath: 'a' }], undefined]);
  });

  test('an anonymous volume belongs to one container', () => {
    const all = containers('services: { a: { image: a, scale: 2, volumes: [/app/node_modules] } }');
    expect(all['a-1']?.mounts).toHaveLength(1);
    expect(all['a-1']?.mounts).not.toEqual(all['a-2']?.mounts);
  });

  test('secrets and configs are read-only files', () => {
    writeFileSync(join(folder, '.env'), 'TOKEN=abc\n');
    const { a } = containers(`
services:
  a:
    image: a
    secrets: [key, { source: token, target: t, uid: "7", mode: 0400 }]
    configs: [motd]
secrets: { key: { file: ./key.pem }, token: { environment: TOKEN } }
configs: { motd: { content: hello } }
`);
    expect(a?.mounts).toEqual([
      { from: join(folder, 'key.pem'), to: '/run/secrets/key', writable: false },
      { content: 'abc', to: '/run/secrets/t', uid: 7, mode: 0o400 },
      { content: 'hello', to: '/motd' },
    ]);
  });

  mkdirSync(join(folder, 'pg'));
  writeFileSync(join(folder, 'app.conf'), '');
  const storage = (volumes: readonly string[], options?: ComposeOptions) =>
    containers(
      `services: { a: { image: a, volumes: ${JSON.stringify(volumes)} } }\nvolumes: { v1: {}, v2: {} }`,
      options,
    ).a;

  test.each([
    [['./pg:/var/lib/postgresql/data'], '/var/lib/postgresql/data'],
    [['./not-yet-created:/state'], '/state'],
    [['v1:/conf:ro', 'v2:/state'], '/state'],
    [['v1:/conf', 'v2:/state'], '/state'],
    [['./init:/docker-entrypoint-initdb.d', './pg:/pg'], '/pg'],
    [['v1:/var/log/app', './pg:/var/lib/app'], '/var/lib/app'],
    [['.:/app', 'v1:/state'], '/state'],
    [['.:/app', '/app/node_modules'], undefined],
    [['./pg:/usr/src/app', './not-yet-created:/uploads'], '/uploads'],
    [['./pg:/usr/local/etc/redis'], undefined],
    [['./pg:/conf'], undefined],
    [['./app.conf:/app.conf'], undefined],
    [['./init:/docker-entrypoint-initdb.d'], undefined],
  ])('the data folder of %j is %s', (volumes, expected) => {
    expect(storage(volumes)?.dataFolder).toBe(expected);
  });

  test('the build context and the working directory hold the program, not its data', () => {
    const { a, b } = containers(`
services:
  a: { build: ./pg, volumes: ["./pg:/opt/data-api"] }
  b: { image: b, working_dir: /srv, volumes: ["./b:/srv"] }
`);
    expect([a?.dataFolder, b?.dataFolder]).toEqual([undefined, undefined]);
  });

  test('among several likely data folders, only the user chooses', () => {
    const volumes = ['v1:/wal', 'v2:/tables'];
    expect(storage(volumes)).toMatchObject({ dataFolderCandidates: ['/wal', '/tables'] });
    expect(storage(volumes)?.dataFolder).toBeUndefined();
    expect(storage(volumes, { dataFolders: { a: '/wal' } })).toMatchObject({
      dataFolder: '/wal',
      mounts: [{ volume: 'v2', to: '/tables' }],
    });
  });
});

test('one message names every unsupported key', () => {
  const attempt = () =>
    containers(`
services:
  a: { image: a, privileged: true, read_only: false, cap_add: [NET_ADMIN], x-note: ignored }
  b: { image: b, volumes: [{ type: npipe, target: /tmp }], networks: { default: { link_local_ips: [10.0.0.2] } } }
`);
  const keys = ['a.privileged', 'a.cap_add', 'type: npipe', 'default.link_local_ips'];
  for (const key of keys) expect(attempt).toThrow(key);
  expect(attempt).not.toThrow(/read_only|x-note/);
});

test.each([
  ['cap_add: [CHOWN, cap_sys_time]', 'cap_add: cap_sys_time'],
  ['cap_add: [ALL]', 'cap_add: ALL'],
  ['cap_add: [DAC_READ_SEARCH]', 'cap_add: DAC_READ_SEARCH'],
  ['security_opt: ["seccomp:unconfined"]', 'security_opt: seccomp:unconfined'],
  ['sysctls: { vm.max_map_count: 262144, net.core.somaxconn: 1 }', 'sysctls: vm.max_map_count'],
  ['oom_score_adj: -500', 'oom_score_adj: -500'],
  ['ipc: host', 'ipc: host'],
  ['cgroup: host', 'cgroup: host'],
  ['network_mode: host', 'network_mode: host'],
  ['pid: host', 'pid'],
  ['volumes_from: ["container:mine"]', 'volumes_from.0: container:mine'],
  ['post_start: [{ command: id, privileged: true }]', 'post_start.0.privileged'],
  ['volumes: [{ type: volume, target: /v, volume: { subpath: ../x } }]', 'volumes.0.volume.subpath: ../x'],
])('of `%s`, only what could reach the host is refused', (keys, refused) => {
  expect(() => containers(`services: { a: { image: a, ${keys} } }`)).toThrow(`honour: \`services.a.${refused}\`.`);
});

test('a fixed address is replaced with a notice, unless the file refers to it', () => {
  const withPeer = (peer: string) =>
    containers(`services: { a: { image: a, command: "${peer}", networks: { default: { ipv4_address: 10.0.0.2 } } } }`)
      .a;
  expect(withPeer('10.0.0.20')).toMatchObject({ notices: [expect.stringContaining('ipv4_address')] });
  expect(withPeer('10.0.0.20')).not.toHaveProperty('address');
  expect(withPeer('10.0.0.2:80')).toMatchObject({ address: '10.0.0.2' });
  expect(withPeer('10.0.0.2:80')).not.toHaveProperty('notices');
});

test('fixed addresses that are in use and in two subnets are refused', () => {
  const service = (address: string) =>
    `{ image: a, command: ${address}, networks: { default: { ipv4_address: ${address} } } }`;
  expect(() => containers(`services: { a: ${service('10.0.0.2')}, b: ${service('10.0.1.2')} }`)).toThrow(
    'the `ipv4_address` of `b`',
  );
});

test('a container that is defined by hand cannot get such a value either', () => {
  const setting = { image: 'a', ports: [], runtimeOptions: { cap_add: ['SYS_TIME'] } };
  expect(() => containerOptions(setting, 'a', { id: 'a' } as Placement)).toThrow('cap_add: SYS_TIME');
});

test.each([
  ['services: { a: { image: a, read_only: true, configs: [c] } }\nconfigs: { c: { content: x } }', 'read_only'],
  ['services: { a: { command: go } }', 'image'],
  ['services: { a: { image: "$' + '{NOWHERE:?say which}" } }', 'NOWHERE'],
  ['services: { b: { image: b } }', 'has no service `a`'],
  ['services: { a: { image: a, expose: ["1-999"] } }', '999 ports'],
  ['services: { a: { image: a, secrets: [s] } }\nsecrets: { s: { environment: NOWHERE } }', 'NOWHERE'],
  [
    'services: { a: { image: a, links: ["x:db"] }, b: { image: b, links: ["y:db"] }, x: { image: x }, y: { image: y } }',
    'the name `db`',
  ],
])('refuses %s', (text, reason) => {
  expect(() => read(text).container('a', ['a'], {})).toThrow(reason);
});

test('refuses unknown options, and options for unknown services', () => {
  expect(() => composeFile(file, { profile: 'x' } as ComposeOptions)).toThrow('no option `profile`');
  expect(() => containers('services: { a: { image: a } }', { ports: { b: [1] } })).toThrow('has no service `b`');
});

test('`describe` gives the nodes, published ports and image of each service that has containers', () => {
  const { describe } = read(
    `
services:
  api:
    image: shop:1
    scale: 2
    ports: ["8080:80", "53:53/udp"]
    depends_on: { migrate: { condition: service_completed_successfully } }
  db: { build: ., expose: [5432] }
  migrate: { image: shop:1 }
  off: { image: shop:1, scale: 0 }
`,
    { ports: { db: [5432] } },
  );
  expect(describe()).toEqual({
    api: {
      nodes: ['api-1', 'api-2'],
      isJob: false,
      publishedPorts: [80],
      hostPorts: [{ port: 80, hostPort: 8080 }],
      image: 'shop:1',
    },
    db: { nodes: ['db'], isJob: false, publishedPorts: [], image: 'shop-db' },
    migrate: { nodes: ['migrate'], isJob: true, publishedPorts: [], image: 'shop:1' },
  });
});

test('a service is internal only if all its networks are', () => {
  const all = containers(`
services:
  db: { image: db, networks: [back] }
  api: { image: api, networks: [back, front] }
  other: { image: other }
networks: { back: { internal: true }, front: {} }`);
  expect(Object.keys(all).filter((id) => all[id]?.internal)).toEqual(['db']);
});
