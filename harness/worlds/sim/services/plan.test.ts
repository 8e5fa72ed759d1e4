import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { SystemContainer } from '#harness/core/model/stack/container';
import type { ServiceProgram } from '#harness/core/model/stack/service-program';
import type { Target } from '#harness/core/model/target';
import { messageWithHint } from '#harness/core/util/errors';
import { type ProgramPlan, planOf } from './plan.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'pitchpole-plan-')));
afterAll(() => rmSync(folder, { recursive: true }));

const scripts = {
  start: 'npm run serve -- --port $PORT',
  serve: 'MODE=fast node dist/main',
  logged: 'node api.js | tee log',
  prewarm: 'node cache.js',
  warm: 'node api.js',
};
const files = {
  'app/package.json': JSON.stringify({ scripts }),
  'app/api.js': '',
  'app/start.sh': '#!/bin/sh\nset -e\nif true; then\nfi',
  'app/dist/main.js': '',
  key: '',
};
for (const [name, text] of Object.entries(files)) {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}
const app = join(folder, 'app');
const simple = 'FROM node:22\nWORKDIR /srv\nCOPY *.js package.json ./\nCMD ["node", "api.js"]';

type Settings = Partial<SystemContainer>;

function plans(containers: Record<string, Settings>, programs: Record<string, ServiceProgram> = {}) {
  const container = (id: string): SystemContainer => ({ image: 'shop-api', ports: [], ...containers[id] });
  const system = { container, programs: () => programs };
  return planOf({ name: 'shop', system } as Partial<Target> as Target, {}, Object.keys(containers));
}

const plan = (container: Settings, program: ServiceProgram = {}) =>
  plans({ api: container }, { api: program }).api as ProgramPlan & { options?: unknown };
const built = (inline: string, more: Settings = {}): Settings => ({ build: { context: app, inline }, ...more });

function refusalOf(attempt: () => unknown): string {
  try {
    return `no refusal: ${JSON.stringify(attempt())}`;
  } catch (error) {
    return messageWithHint(error);
  }
}

describe('a Node.js program is found', () => {
  test('from the command of its Dockerfile', () => {
    expect(plan(built(simple)).options).toMatchObject({
      main: { entry: 'api.js', cwd: '/srv', args: [] },
      settings: { root: app, workingFolder: '/srv' },
    });
  });

  test('through stages, scripts and variables, in files that the build creates', () => {
    const dockerfile = `
      ARG HOME=/app
      FROM node:22 AS build
      ARG HOME
      WORKDIR \${HOME}
      # COPY missing .
      COPY --chown=node package*.json ./
      RUN <<END
      CMD not an instruction
END
      FROM node:22-slim
      ENV PORT=80 \\
          NODE_ENV="production"
      WORKDIR /srv
      COPY --from=build /app .
      STOPSIGNAL SIGINT
      ENTRYPOINT ["dumb-init", "--"]
      CMD npm start`;
    expect(plan(built(dockerfile, { environment: { PORT: '3000' } })).options).toMatchObject({
      main: {
        entry: 'dist/main',
        args: ['--port', '3000'],
        env: { PORT: '3000', NODE_ENV: 'production', MODE: 'fast' },
      },
      stopSignal: 'SIGINT',
    });
  });

  test('where `programs` says, whatever the image, and the result says so', () => {
    const program = { entry: join(app, 'dist/main.js'), environment: { B: '2' } };
    expect(plan({ image: 'redis', command: ['redis-server'], environment: { A: '1' } }, program)).toMatchObject({
      kind: 'node',
      options: {
        main: { entry: program.entry, args: [], env: { A: '1', B: '2' } },
        settings: { root: app },
        substitutions: ['its `entry` ran in place of the command `redis-server`'],
      },
    });
  });
});

test.each([
  ['curl -f http://localhost:3000/health?deep=1 || exit 1', { port: 3000, path: '/health?deep=1' }],
  [`node -e "fetch('http://127.0.0.1:8080')"`, { port: 8080, path: '/' }],
])('the health check `%s` becomes a request', (command, healthCheck) => {
  expect(plan(built(simple, { healthCheck: { command } }))).toMatchObject({ healthCheck });
});

test.each([
  ['docker.io/library/postgres:15-alpine', { kind: 'postgres', options: { version: '15-alpine' } }],
  ['valkey/valkey:8@sha256:abc', { kind: 'redis', options: { version: '8', flavor: 'valkey' } }],
])('the image %s is a server', (image, expected) => {
  const mounts = [{ from: app, to: '/docker-entrypoint-initdb.d' }];
  const found = plan({ image, command: ['-c', 'fsync=off'], mounts });
  expect(found).toMatchObject(expected);
  expect(found.options).toMatchObject({ args: ['-c', 'fsync=off'], mounts: { '/docker-entrypoint-initdb.d': app } });
});

test.each<[Settings, ServiceProgram]>([
  [{ image: 'bitnami/redis', user: '1001' }, {}],
  [built('FROM python\nCMD ["python", "app.py"]'), {}],
  [{ image: 'node:lts-slim', command: ['/app/server'] }, {}],
  [{ image: 'redis' }, { server: 'linux' }],
  [{ image: 'postgres:15', entrypoint: ['bash', '-c', 'pg_basebackup && exec postgres'] }, {}],
  [{ image: 'node:lts-slim', command: ['/app/server'], mounts: [{ from: process.execPath, to: '/app/server' }] }, {}],
])('any other container runs its own Linux program (%#)', (container, program) => {
  expect(plan(container, { ...program, ignore: ['inotify_init1'] })).toMatchObject({
    kind: 'linux',
    ignoredGaps: ['inotify_init1'],
  });
  expect(refusalOf(() => plan(container, { ...program, args: [] }))).toContain('`args` does not apply');
});

test('the image of a server runs as a Linux program only if it starts something else', () => {
  expect(plan({ image: 'redis:7', command: ['redis-sentinel', '/etc/sentinel.conf'] }).kind).toBe('linux');
  expect(plan({ image: 'redis:7', entrypoint: ['/start.sh'] }, { ignore: ['entrypoint'] }).kind).toBe('redis');
});

describe('a refusal', () => {
  test.each<[string, Settings]>([
    ['`node api.js | tee log` needs a real shell', built(simple, { command: ['npm', 'run', 'logged'] })],
    [
      'line 3 of `/srv/start.sh`, `if true; then`, needs a real shell',
      built(`${simple}\nCOPY start.sh .`, { command: ['./start.sh'] }),
    ],
    ['`cache.js` was not found', built(simple, { command: ['yarn', 'warm'] })],
    ['`npm ci && npm start` installs packages', built(simple, { command: ['sh', '-c', 'npm ci && npm start'] })],
    ['has the flag `--workspaces`', built(simple, { command: ['npm', 'start', '--workspaces'] })],
    ['requires the variable `KEY`', built(simple, { command: ['sh', '-c', 'set -u; node api.js $KEY'] })],
    ['`dist/main.js` was not found', built(`${simple}\nRUN npm ci --omit=dev`, { command: ['node', 'dist/main.js'] })],
    ['`build/main.js` was not found', built(simple, { command: ['node', 'build/main.js'] })],
    ['`--cpu-prof` is not supported', built(simple, { command: ['node', '--cpu-prof', 'api.js'] })],
    ["programs: { api: { ignore: ['mem_limit', 'user'] } }", built(simple, { memory: 1e9, user: 'node' })],
    ["ignore: ['read_only', 'shm_size']", { image: 'postgres', runtimeOptions: { read_only: true, shm_size: 1 } }],
    ["['post_start', 'pre_stop']", { image: 'redis', postStart: [{ command: ['a'] }], preStop: [{ command: ['b'] }] }],
    ["['volumes_from']", { image: 'redis', volumesFrom: [{ node: 'db' }] }],
    ["['subpath']", { image: 'redis', mounts: [{ volume: 'v', to: '/v', subpath: 'a' }] }],
    ['`healthcheck` would have no effect', built(simple, { healthCheck: { command: './check.sh' } })],
    ['`configs` would have no effect', { image: 'redis', mounts: [{ content: 'port 1', to: '/redis.conf' }] }],
  ])('says: %s', (text, container) => {
    expect(refusalOf(() => plan(container))).toContain(text);
  });

  test('names each service once', () => {
    const writer = built(simple, { mounts: [{ volume: 'uploads', to: '/uploads' }] });
    expect(refusalOf(() => plans({ 'api-1': writer, 'api-2': writer, db: { image: 'mysql', cpus: 1 } }))).toMatch(
      /^`shop` cannot be simulated: in `api`, `volumes` would have no effect; in `db`, `cpus` [^;]*$/,
    );
  });

  test('is lifted by `ignore`, which takes only known keys', () => {
    expect(plan(built(simple, { cpus: 2 }), { ignore: ['cpus'] }).kind).toBe('node');
    expect(refusalOf(() => plan(built(simple), { ignore: ['cpu'] }))).toContain('`ignore` has `cpu`');
  });

  test('catches a program for an unknown service', () => {
    expect(refusalOf(() => plans({ api: built(simple) }, { web: {} }))).toContain('`programs` names `web`');
  });
});

test.each([
  ['COPY --parents dist/main.js .', 'COPY --parents'],
  ['COPY --link --exclude=*.md . .', 'COPY --exclude'],
  ['COPY <<EOF a.json\n{}\nEOF', 'COPY <<'],
  ['COPY --from=assets /out .', 'COPY --from=assets'],
  ['ADD data.tar.gz /data', 'ADD data.tar.gz'],
  ['ADD https://files.example/a.json .', 'ADD <URL>'],
  [`ENV MAJOR=\${VERSION%%.*}`, `\${VERSION%…}`],
  ['ONBUILD ENV A=1\nFROM 0', 'ONBUILD'],
  ['INCLUDE other', 'INCLUDE'],
])('a Dockerfile with %j is refused by name, if the image needs that stage', (lines, name) => {
  const stage = `${simple}\n${lines}`;
  expect(refusalOf(() => plan(built(stage)))).toContain(`its Dockerfile has \`${name}\``);
  expect(refusalOf(() => plan(built(`${stage}\n${simple}`)))).toMatch(/^no refusal/);
  expect(JSON.stringify(plan(built(stage), { entry: join(app, 'api.js') }))).toContain(`${name}\` in its Dockerfile`);
});

test('a stage that files are copied from must be understood too, but a tool from another image is only named', () => {
  const copying = `FROM node\nCOPY --parents a .\n${simple}\nCOPY --from=0 /a .`;
  expect(refusalOf(() => plan(built(copying)))).toContain('has `COPY --parents`');
  expect(JSON.stringify(plan(built(`${simple}\nCOPY --from=tools /tini /bin/`)))).toContain('`COPY --from=tools` in');
});

test.each([
  ['copies `gone.json`', { inline: `${simple}\nCOPY api.js gone.json ./` }],
  ['copies `gone/`', { inline: `FROM node\nADD gone/ /a\n${simple}\nCOPY --from=0 /a .` }],
  ['no refusal', { inline: `FROM node\nCOPY unused .\n${simple}\nCOPY optional* ./dist/ ./` }],
  ['gone` does not exist', { context: join(folder, 'gone') }],
  ['no `Dockerfile` in', {}],
  ['no stage `prod`', { inline: simple, target: 'prod' }],
])('what a build lacks is named: %s', (text, build) => {
  expect(refusalOf(() => plan({ build: { context: app, ...build } }))).toContain(text);
});
