/** Compose projects on a real engine: what the containers get, and that the user's files stay untouched. */
import {
  chmodSync,
  chownSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { defineService } from '../../assembly/define-service.ts';
import { createRecorder } from '../../core/history/history.ts';
import type { HistoryHeader } from '../../core/model/types.ts';
import { connectEngine, runLabel } from '../docker/engine/engine.ts';
import { buildImages } from '../docker/images/compose-build.ts';
import { baseImage } from '../docker/images/images.ts';
import { createDockerWorld } from '../docker/world.ts';
import { onPath } from '../sim/native/on-path.ts';
import { type ComposeOptions, composeFile } from './compose-file.ts';
import { hasCompose, testEnvironment } from './resolve/testing/fixtures.ts';

const engine = connectEngine();
const root = mkdtempSync(join(tmpdir(), 'pitchpole-compose-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** Runs the shell command in the body of each request, so that a test can look around inside the container. */
const server = `
import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
if (process.env.NEEDS && !existsSync(process.env.NEEDS)) process.exit(1);
process.on('SIGUSR2', () => process.exit(42));
createServer(async (request, response) => {
  const command = await text(request);
  if (command.startsWith('exit ')) process.exit(Number(command.slice(5)));
  response.end(execSync('(' + command + ') 2>&1 || true'));
}).listen(80);
`;

let image = '';
beforeAll(async () => {
  image = await baseImage({ engine });
});

function project(services: string): string {
  const folder = mkdtempSync(join(root, 'project-'));
  writeFileSync(join(folder, 'server.mjs'), server);
  const common = `x-app: &app { image: "${image}", command: node /server.mjs, expose: [80], configs: [server.mjs] }`;
  writeFileSync(join(folder, 'compose.yaml'), `${common}\nconfigs: { server.mjs: { file: server.mjs } }\n${services}`);
  return folder;
}

async function start(folder: string, nodes: readonly string[], options?: ComposeOptions, clientNodes = nodes) {
  const target = defineService({
    name: 'app',
    nodes,
    clientNodes,
    clients: {},
    ...composeFile(join(folder, 'compose.yaml'), options),
  });
  const roles = target.roles(target.defaultNodes);
  const recorder = createRecorder({ nodes: Object.keys(roles), schedule: [] } as unknown as HistoryHeader);
  const said: string[] = [];
  const world = await createDockerWorld({
    target,
    variant: {},
    roles,
    seed: 1,
    recorder,
    messages: false,
    powerCuttable: true,
    progress: (text) => said.push(text),
  });
  const sh = async (node: string, body: string): Promise<string> => {
    const response = await fetch(`http://${world.connection(0, node).address(node)}`, {
      method: 'POST',
      body,
      headers: { connection: 'close' },
    });
    return (await response.text()).trim();
  };
  const injectAndHeal = async (kind: 'kill' | 'wipe' | 'power' | 'stop', node: string) => {
    const { evidence, heal } = await world.cluster.inject({ kind, nodes: [node] });
    expect([evidence, await heal()]).toMatchObject([{ took: true }, { took: true }]);
    return evidence.how;
  };
  // Each exit during the start leaves a note, and their number depends on timing.
  const eventsOf = (id: string) =>
    recorder.soFar().events.flatMap(({ node, kind }) => (node === id && kind !== 'note' ? [kind] : []));
  return { world, sh, injectAndHeal, eventsOf, said };
}

/** The content and metadata of everything in a folder. */
const snapshot = (folder: string) =>
  ['.', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })].sort().map((name) => {
    const stats = lstatSync(join(folder, name));
    const { mode, uid, mtimeMs, ctimeMs } = stats;
    return { name, mode, uid, mtimeMs, ctimeMs, bytes: stats.isFile() ? readFileSync(join(folder, name), 'hex') : '' };
  });

test("kill, power and wipe act on a copy, and the user's folder stays byte-identical", async () => {
  const folder = project(`
services:
  db:
    <<: *app
    volumes: ["./pg:/var/lib/db", "./db.conf:/var/lib/db/db.conf", "./outbox:/outbox"]
  reader:
    <<: *app
    volumes: ["./outbox:/inbox:ro"]
`);
  mkdirSync(join(folder, 'pg/base'), { recursive: true });
  writeFileSync(join(folder, 'pg/base/table'), 'precious');
  symlinkSync('base/table', join(folder, 'pg/link'));
  writeFileSync(join(folder, 'db.conf'), 'fsync=on');
  chmodSync(join(folder, 'pg'), 0o700);
  if (process.getuid?.() === 0) chownSync(join(folder, 'pg'), 999, 999);
  const before = snapshot(folder);

  const { world, sh, injectAndHeal } = await start(folder, ['db', 'reader']);
  try {
    expect(await sh('db', 'cd /var/lib/db; cat link; echo; ls -A; stat -c %a .')).toBe(
      'precious\nbase\ndb.conf\nlink\n700',
    );
    if (process.getuid?.() === 0) expect(await sh('db', 'stat -c %u /var/lib/db')).toBe('999');
    await sh(
      'db',
      'cd /var/lib/db; echo changed > base/table; echo fsync=off > db.conf; echo mail > /outbox/1; sync -f .',
    );
    expect(await sh('reader', 'cat /inbox/1; touch /inbox/2')).toMatch(/^mail\n.*Read-only/);

    await injectAndHeal('kill', 'db');
    await sh('db', 'echo unsynced > /var/lib/db/late');
    await injectAndHeal('power', 'db');
    expect(await sh('db', 'cd /var/lib/db; cat base/table; cat late 2>/dev/null')).toBe('changed');
    await injectAndHeal('wipe', 'db');
    expect(await sh('db', 'cd /var/lib/db; ls -A; cat db.conf')).toBe('db.conf\nfsync=off');

    const { evidence } = await world.cluster.inject({ kind: 'wipe', nodes: ['reader'] });
    expect(evidence).toMatchObject({ took: false, nothingToDo: true });
  } finally {
    await world.close();
  }
  expect(snapshot(folder)).toEqual(before);
  const { Volumes } = await engine.listVolumes({ filters: { label: [`${runLabel}=${world.runId}`] } });
  expect(Volumes).toEqual([]);
});

test('a writable mount over the size limit is refused', async () => {
  const folder = project('services: { db: { <<: *app, volumes: ["./big:/data"] } }');
  mkdirSync(join(folder, 'big'));
  writeFileSync(join(folder, 'big/file'), Buffer.alloc(2 ** 21));
  await expect(start(folder, ['db'], { maxCopyBytes: 2 ** 20 })).rejects.toMatchObject({
    code: 'bad-usage',
    message: expect.stringContaining('big` is larger than 1 MiB'),
  });
});

test('the engine applies replicas, names, limits, secrets and signals', async () => {
  const folder = project(`
services:
  api:
    <<: *app
    deploy: { replicas: 2, resources: { limits: { memory: 200M } } }
    volumes: [/state]
  db:
    <<: *app
    hostname: primary
    environment: [LANG]
    init: true
    tty: true
    stop_signal: SIGUSR2
    links: ["api:backend"]
    secrets: [{ source: token, uid: "7", mode: 0400 }]
    volumes: ["words:/words:ro", "wal:/wal", "tables:/tables"]
secrets: { token: { environment: TOKEN } }
volumes: { words: {}, wal: {}, tables: {} }
`);
  writeFileSync(join(folder, '.env'), 'TOKEN=sesame\n');
  vi.stubEnv('LANG', undefined);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { world, sh, injectAndHeal } = await start(folder, ['api', 'db']);
  try {
    expect(world.cluster.nodes).toEqual(['api-1', 'api-2', 'db']);
    const addresses = [await sh('api-1', 'hostname -i'), await sh('api-2', 'hostname -i')].join('\n');
    for (const name of ['api', 'backend']) {
      expect(await sh('db', `getent ahostsv4 ${name} | cut -d' ' -f1 | sort -u`)).toBe(addresses);
    }
    expect(await sh('api', 'hostname')).toBe('api-1');
    await sh('api-1', 'touch /state/mine');
    expect([await sh('api-1', 'ls -A /state'), await sh('api-2', 'ls -A /state')]).toEqual(['mine', '']);
    const { HostConfig } = await engine.getContainer(`pitchpole-${world.runId}-api-2`).inspect();
    expect(HostConfig.Memory).toBe(200 * 2 ** 20);

    expect(await sh('db', 'hostname; cat /proc/1/comm')).toMatch(/^primary\n.*init/);
    expect(await sh('db', 'cd /run/secrets; stat -c "%u %a" token; cat token')).toBe('7 400\nsesame');
    expect([await sh('api', 'printenv LANG'), await sh('db', 'printenv LANG')]).toEqual(['C.UTF-8', '']);
    expect(await sh('db', 'touch /words/new')).toContain('Read-only');
    expect(await injectAndHeal('stop', 'db')).toContain('code 42');
    await expect(world.cluster.inject({ kind: 'wipe', nodes: ['db'] })).rejects.toThrow('/wal, /tables');
  } finally {
    await world.close();
  }
});

test('restart policies apply at start-up and during the run, but not while a fault holds the node down', async () => {
  const folder = project(`
services:
  worker: { <<: *app, restart: unless-stopped, environment: [NEEDS=/shared/ready], volumes: ["shared:/shared"] }
  once: { <<: *app, restart: "on-failure:1" }
  helper: { <<: *app, restart: always }
  setup: { image: "${image}", command: touch /shared/ready, volumes: ["shared:/shared"], depends_on: { helper: { condition: service_healthy } } }
volumes: { shared: {} }
`);
  const { world, sh, eventsOf } = await start(folder, ['worker', 'once']);
  const exitAndReturn = async (node: string): Promise<void> => {
    await expect(sh(node, 'exit 1')).rejects.toThrow();
    await vi.waitFor(async () => expect(await sh(node, 'echo back')).toBe('back'), { timeout: 30_000, interval: 100 });
  };
  try {
    const { heal } = await world.cluster.inject({ kind: 'kill', nodes: ['worker'] });
    await exitAndReturn('helper');
    await exitAndReturn('once');
    await expect(sh('once', 'exit 1')).rejects.toThrow();
    expect(eventsOf('worker')).toEqual(['started', 'killed']);
    await heal();
    await exitAndReturn('worker');
    await vi.waitFor(
      () => expect(eventsOf('worker')).toEqual(['started', 'killed', 'started', 'crashed', 'started']),
      30_000,
    );
    expect(eventsOf('once')).toEqual(['started', 'crashed', 'started', 'crashed']);
    await world.run(() => true);
  } finally {
    await world.close();
  }
});

test('a hardened container gets its restrictions, and faults still work on it', async () => {
  const folder = project(`
services:
  api: { <<: *app }
  db:
    <<: *app
    read_only: true
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE]
    security_opt: ["no-new-privileges:true"]
    ulimits: { nofile: { soft: 900, hard: 1000 } }
    shm_size: 8m
    tmpfs: ["/scratch:size=2m"]
    sysctls: { net.core.somaxconn: 77 }
    extra_hosts: ["outside:192.0.2.9"]
    volumes: ["rows:/var/lib/db", "./absent:/settings:ro"]
volumes: { rows: { external: true } }
`);
  const { world, sh, injectAndHeal, said } = await start(folder, ['api', 'db']);
  onTestFinished(world.close);
  expect(await sh('db', 'cat /proc/1/status')).toMatch(/CapBnd:\s0+400\n.*NoNewPrivs:\s1/s);
  expect(await sh('db', 'ulimit -Hn; cat /proc/sys/net/core/somaxconn')).toBe('1000\n77');
  expect(await sh('db', 'df -k --output=size /dev/shm /scratch')).toMatch(/8192\s+2048$/);
  expect(await sh('db', 'touch /new /settings/new')).toMatch(/Read-only.*\n.*Read-only/);
  expect(await sh('db', 'getent hosts outside')).toMatch(/^192\.0\.2\.9\s/);
  expect(said).toContainEqual(expect.stringContaining('`rows` (`external`)'));
  expect(readdirSync(folder)).not.toContain('absent');

  const nodes = ['db'];
  for (const fault of [
    { kind: 'pause', nodes },
    { kind: 'cut', grudge: new Map([['db', ['api']]]) },
    { kind: 'slow', nodes, mean: 20e6, jitter: 0 },
    { kind: 'clock', node: 'db', offset: 60e9 },
    { kind: 'files', nodes, count: 100 },
    { kind: 'disk-full', nodes },
    { kind: 'disk-read-only', nodes },
    { kind: 'disk-error', nodes, share: 1 },
  ] as const) {
    const { evidence, heal } = await world.cluster.inject(fault);
    expect([evidence, await heal()], fault.kind).toMatchObject([{ took: true }, { took: true }]);
  }
  await sh('db', 'touch /var/lib/db/row /scratch/row; sync -f /var/lib/db');
  await injectAndHeal('power', 'db');
  expect(await sh('db', 'ls /var/lib/db/row; ls /scratch')).toBe('/var/lib/db/row');
  await injectAndHeal('wipe', 'db');
  expect(await sh('db', 'ls /var/lib/db')).toBe('');
});

test('a limit that the engine cannot grant is refused by name', async () => {
  const folder = project('services: { db: { <<: *app, ulimits: { nofile: 4000000000 } } }');
  await expect(start(folder, ['db'])).rejects.toThrow('cannot apply the `ulimits`');
});

test('hooks run around starts and stops, and `volumes_from` shows what they wrote', async () => {
  const folder = project(`
services:
  api:
    <<: *app
    stop_signal: SIGUSR2
    volumes: [/state]
    post_start: [{ command: sh -c "echo $$WORD >> log", working_dir: /state, environment: [WORD=up] }]
    pre_stop: [{ command: sh -c "echo down >> /state/log; echo busy; exit 3" }]
  reader: { <<: *app, volumes_from: ["api:ro"] }
`);
  const { world, sh, injectAndHeal } = await start(folder, ['api', 'reader']);
  onTestFinished(world.close);
  expect(await injectAndHeal('stop', 'api')).toContain('`pre_stop` of api failed (exit code 3: busy)');
  expect(await sh('reader', 'cat /state/log; echo > /state/log')).toMatch(/^up\ndown\nup\n.*Read-only/);
});

test('start-up accepts a one-off task and an unused port, and reports a crash loop', { tags: 'release' }, async () => {
  const folder = project(`
services:
  api:
    <<: *app
    restart: always
    command: [sh, -c, "echo >> /starts; test $$(wc -l < /starts) = 3 && exec node /server.mjs; echo no library; exit 7"]
  billing: { <<: *app, ports: [9229] }
  migrate: { <<: *app, command: "true", restart: on-failure }
  worker: { <<: *app }
`);
  const { world, sh, injectAndHeal, eventsOf, said } = await start(
    folder,
    ['api', 'billing', 'migrate', 'worker'],
    {},
    ['api'],
  );
  onTestFinished(world.close);
  expect(said).toContain('api keeps exiting with code 7: no library');
  const { evidence } = await world.cluster.inject({ kind: 'kill', nodes: ['migrate'] });
  expect(evidence).toMatchObject({ nothingToDo: true });
  expect(eventsOf('migrate')).not.toContain('crashed');

  await injectAndHeal('kill', 'billing');
  expect(await world.cluster.inspect('billing')).toBeDefined();
  // After a fault, no exit is the end of a task.
  await expect(sh('worker', 'exit 0')).rejects.toThrow();
  await vi.waitFor(() => expect(eventsOf('worker')).toEqual(['started', 'crashed']), 30_000);
});

async function expectPresentSources(): Promise<void> {
  const name = `pitchpole-test/built-${process.pid}`;
  const build = '{ context: ., args: { MARK: "a b" } }';
  const folder = project(
    `services: { api: { image: ${name}, pull_policy: always, build: ${build} }, worker: { image: ${name} } }`,
  );
  const built = engine.getImage(name);
  const ids = new Set<string>();
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    for (const id of ids) await engine.getImage(id).remove();
  });
  const versionAfter = async (dockerfile: string, connection = connectEngine()): Promise<string | undefined> => {
    writeFileSync(join(folder, 'Dockerfile'), dockerfile);
    const { container } = composeFile(join(folder, 'compose.yaml'));
    const [api, worker] = [container('api', [], {}), container('worker', [], {})];
    expect(api.pull, 'a published image must not replace the build').toBeUndefined();
    await buildImages([worker, api], { engine: connection, offline: true }, [worker]);
    const { Id, Config } = await built.inspect();
    ids.add(Id);
    return Config.Labels.version;
  };
  await expect(versionAfter('ARG TAG=1\nFROM registry.invalid/base:$TAG')).rejects.toThrow(
    'download `registry.invalid/base:1`',
  );
  await expect(versionAfter(`FROM ${image}\nCOPY absent.txt /`)).rejects.toThrow('absent.txt');
  const ofCommand = connectEngine();
  expect(await versionAfter(`FROM ${image} AS base\nFROM base\nLABEL version=1`, ofCommand)).toBe('1');
  const changed = `FROM ${image}\nARG MARK\nLABEL version=2-$MARK`;
  expect(await versionAfter(changed, ofCommand), 'all runs of a command use one image').toBe('1');
  expect(await versionAfter(changed)).toBe('2-a b');
}

test.skipIf(!hasCompose('the build through Compose'))('each command builds an image from its present sources', () => {
  vi.stubEnv('PITCHPOLE_COMPOSE', testEnvironment().PITCHPOLE_COMPOSE);
  return expectPresentSources();
});

test('without Compose, it does so with `docker build`, unless that would leave out a key', async () => {
  const [docker = ''] = onPath('docker');
  const bin = project('');
  writeFileSync(join(bin, 'docker'), `#!/bin/sh\n[ "$1" != compose ] && exec '${docker}' "$@"`, { mode: 0o755 });
  vi.stubEnv('PATH', bin);
  vi.stubEnv('PITCHPOLE_COMPOSE', 'built-in');
  await expectPresentSources();
  const folder = project('services: { api: { build: { context: ., network: host } } }');
  const api = composeFile(join(folder, 'compose.yaml')).container('api', [], {});
  await expect(buildImages([api], { engine, offline: true })).rejects.toThrow('has `build.network`');
});
