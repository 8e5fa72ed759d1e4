/** Rewinds the files and stubs of an application, restarts it, and shows that nothing outside the run is written. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { type Observer, observe } from '#harness/applications/changes/observer';
import { restartApplication } from '#harness/applications/changes/restart';
import { NotRewound } from '#harness/applications/changes/rewind';
import type { RunningStack } from '#harness/core/model/target';
import { createRandom } from '#harness/core/util/random';
import { connectEngine, ownerLabel, runLabel } from '#harness/worlds/docker/engine/engine';
import { owner } from '#harness/worlds/docker/engine/owner';
import { ownContainer, ownFolders } from '#harness/worlds/docker/nodes/own-container';
import { provideImages } from '../../examples/images.ts';
import { type Stack, servers, startStack } from './stack.ts';

/** Runs the body of a request in a shell. It opens its port before it can answer. */
const program = `
const fs = require('node:fs');
if (fs.existsSync('/uploads/broken')) process.exit(1);
process.env.WORK = fs.mkdtempSync('/tmp/work');
fs.mkdirSync('/uploads/index', { recursive: true });
fs.openSync('/uploads/index/open.db', 'a');
const readyAt = Date.now() + 1000;
require('node:http').createServer(async (request, response) => {
  if (Date.now() < readyAt) return response.writeHead(503).end('starting');
  const text = await require('node:stream/consumers').text(request);
  if (!text.startsWith('charge ')) return response.end(require('node:child_process').spawnSync('sh', ['-c', text]).stdout);
  response.end(await (await fetch('http://pay.example/charges', { method: 'POST', headers: { key: text } })).text());
}).listen(8080);`;

const marked = { counters: 'marked' } as const;
const docker = (...words: string[]): string => execFileSync('docker', words, { encoding: 'utf8' }).trim();
const send = async (body: string): Promise<string> =>
  (await (await fetch(`http://${stack.connect().address('api')}`, { method: 'POST', body })).text()).trim();
let stack: Stack;
let observer: Observer;
let usersFolder: string;

beforeAll(async () => {
  await provideImages(['node:lts-slim']);
  usersFolder = mkdtempSync(join(tmpdir(), 'pitchpole-rewind-'));
  const shared = { volume: 'shared', to: '/shared' };
  const mounts = [
    shared,
    { volume: 'uploads', to: '/uploads' },
    { from: usersFolder, to: '/uploads/bound' },
    { content: 'older than the container', to: '/opt/old' },
    { copy: usersFolder, to: '/copied' },
  ];
  const api = { image: 'node:lts-slim', command: ['node', '-e', program], ports: [8080], mounts };
  stack = await startStack(
    { api, db: { ...(await servers.redis()), mounts: [shared] } },
    {
      'pay.example': { idempotencyKey: 'key', 'POST /charges': ({ id }, log) => `${id} after ${log.effects().length}` },
    },
  );
  observer = await observe(stack.connect(), (row) => row, stack.sleep);
  await vi.waitUntil(async () => (await send('echo up')) === 'up', 20_000);
  return async () => {
    observer.close();
    await stack.close();
    rmSync(usersFolder, { recursive: true });
  };
}, 1_200_000);

test('after random changes to a volume and the layer, each rewind gives the listing of its mark', async () => {
  const random = createRandom(1);
  const path = (): string => `${random.pick(['/uploads', '/srv'])}/${random.pick(['a', 'b', 'a/c', 'a/c/d'])}`;
  const change = (): string =>
    random.pick([
      `mkdir -p ${path()}`,
      `printf '\\377${random.int(0, 9)}' > ${path()}`,
      `echo more >> ${path()}`,
      `rm -rf ${path()}`,
      `mv ${path()} ${path()}`,
      `ln -s /srv/b ${path()}`,
      `chown -h 7:8 ${path()}`,
      `chmod 2750 ${path()}`,
    ]);
  const list = () => send(`find /uploads /srv -printf '%p %y %m %U %G %l\\n' -type f -exec md5sum {} + | sort`);
  const marks = [];
  for (let step = 0; step < 40; step++) {
    marks.push({ mark: await observer.mark(), listing: await list() });
    await send(Array.from({ length: 6 }, change).join(';'));
    if (random.chance(0.5)) continue;
    const { mark, listing } = random.pick(marks);
    await observer.rewind(mark, marked);
    expect(await list(), `step ${step}`).toBe(listing);
  }
  expect(new Set(marks.map(({ listing }) => listing)).size).toBeGreaterThan(10);
});

test("logs, open files and their neighbors, a store's volume and a file of the image stay as they are", async () => {
  const mark = await observer.mark();
  const files = '/uploads/new/app.log /uploads/index/open.db /uploads/index/segment /shared/data /opt/old';
  await send(`mkdir /uploads/new; printf x | tee ${files} /uploads/new/other /uploads/new/17.lock /opt/other`);
  await observer.rewind(mark, marked);
  expect(await send(`cat ${files}; ls /uploads/new`)).toBe('xxxxxapp.log');
  expect(observer.unrewound().join()).toContain('`/uploads` of api, which are named like logs');
  expect(observer.unrewound().join()).toMatch(
    /`\/opt` of api, .*the image.*`\/uploads` of api, which a process has open/,
  );
});

test("a user's folder is not written, through a mount, a copy or a link", async () => {
  await send('mkdir /uploads/swapped; echo mine > /uploads/swapped/file');
  const mark = await observer.mark();
  writeFileSync(join(usersFolder, 'new'), '');
  await send('touch /copied/new; rm -r /uploads/swapped; ln -s bound /uploads/swapped');
  const volume = (await stack.connect().stack?.ownFolders?.(['api']))?.find(({ path }) => path === '/uploads');
  for (const [path, code] of Object.entries({
    'bound/new': 'EXDEV',
    'swapped/new': 'ENOTDIR',
    '../copied/new': 'EINVAL',
  }))
    await expect(volume?.write([{ path }])).rejects.toMatchObject({ code });
  await observer.rewind(mark, marked);
  expect([readdirSync(usersFolder), await send('ls /copied; cat /uploads/swapped/file')]).toEqual([['new'], 'mine']);
});

test("another's database is not written, even if an address or a handle leads to it", async () => {
  const decoy = docker('run', '-d', '-p', '127.0.0.1::6379', 'redis:7', 'redis-server', '--protected-mode', 'no');
  onTestFinished(() => void docker('rm', '-fv', decoy), 60_000);
  const misled = { ...stack.connect(), address: () => docker('port', decoy, '6379') };
  const own = () => ownContainer({ container: connectEngine().getContainer(decoy) }, stack.runId);
  const outcomes = [];
  for (const connection of [misled, { ...misled, stack: { ...(misled.stack as RunningStack), own } }]) {
    const { mark, rewind, close } = await observe(connection, (row) => row, stack.sleep);
    const before = await mark();
    docker('exec', decoy, 'redis-cli', 'incr', 'count');
    outcomes.push(await rewind(before, marked).catch(String).finally(close));
  }
  expect(docker('exec', decoy, 'redis-cli', 'get', 'count')).toBe('2');
  expect(outcomes).toEqual([undefined, expect.stringContaining('not a container of this run')]);
});

test('a writable bind mount, an external volume and a volume on a host path get no handle', async () => {
  const { runId: run } = stack;
  const labels = ['--label', `${runLabel}=${run}`, '--label', `${ownerLabel}=${owner()}`];
  const onHost = ['-o', 'type=none', '-o', 'o=bind', '-o', `device=${usersFolder}`];
  const volumes = [labels, [], [...labels, ...onHost]].map((options) => docker('volume', 'create', ...options));
  onTestFinished(() => void docker('volume', 'rm', '-f', ...volumes));
  const id = docker(
    'create',
    ...labels,
    ...[...volumes, usersFolder].flatMap((source, index) => ['-v', `${source}:/${index}`]),
    'node:lts-slim',
    'true',
  );
  onTestFinished(() => void docker('rm', id));
  const engine = connectEngine();
  const folders = await ownFolders([{ id, container: engine.getContainer(id) }], [], {
    run,
    engine,
    agent: { ask: vi.fn() },
  });
  expect(folders.map(({ path }) => path)).toEqual(['/', '/0']);
});

test("a stub's log, keys and IDs go backwards and forwards", async () => {
  const before = await observer.mark();
  await send('charge a');
  await observer.drain();
  const after = await observer.mark();
  await observer.rewind(before, { counters: 'ahead' });
  expect([await send('charge b'), await send('charge a')]).toEqual(['req_1001 after 0', 'req_1002 after 1']);
  expect((await observer.drain()).providers).toHaveLength(2);
  await observer.rewind(after, marked);
  expect([await send('charge b'), await send('charge a')]).toEqual(['req_2 after 1', 'req_1 after 0']);
  expect((await observer.drain()).providers).toHaveLength(1);
});

test('a restart spares the store, waits for an answer, and keeps what the new process has set up', async () => {
  const mark = await observer.mark();
  await send('touch /uploads/tried');
  await restartApplication(stack, () => observer.rewind(mark, marked));
  await observer.rewind(mark, marked);
  expect(await send('ls -d $WORK /uploads/tried')).toMatch(/^\/tmp\/work\w+$/);
  const events = stack.recorder.soFar().events.filter(({ at, kind }) => at > 0 && kind !== 'note');
  expect(events.map(({ node, kind }) => `${node} ${kind}`)).toEqual(['api killed', 'api started']);
});

test('an application that does not come back is reported', async () => {
  await send('touch /uploads/broken');
  await expect(restartApplication(stack, async () => {})).rejects.toThrow(NotRewound);
});
