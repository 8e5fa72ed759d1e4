import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Controls } from '#harness/core/model/driver';
import { reservePorts } from '../capture/ports.ts';
import type { Watch } from '../capture/proxy.ts';
import { serve } from '../server.fixture.ts';
import { createSuite } from './suite.ts';

const post = "fetch(process.env.BASE_URL + '/notes', { method: 'POST' })";
/** The script runs in a grandchild. */
const commandOf = (script: string): string[] => ['sh', '-c', '"$0" -e "$1"; exit', process.execPath, script];
const unwatched: Watch = async () => async () => {};

async function record(words: string[], watch = unwatched, change: object = {}, answer = (): unknown => 201) {
  const { address, close } = await serve({ 'POST /notes': answer });
  onTestFinished(close);
  const controls = {
    connect: () => ({ address: () => address }),
    cluster: { now: () => 0 },
    sleep: () => sleep(5),
    ...change,
  };
  return createSuite({ words, folder: '.' }, () => reservePorts({ name: 'app' }, [])).record(
    controls as unknown as Controls,
    watch,
    1e9,
  );
}

/** A script that sends a request, and then holds a connection for as long as it lives. */
async function lingering(start = post) {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const started = once(server, 'connection') as Promise<[Socket]>;
  const words = commandOf(`${start}.then(() => net.connect(${(server.address() as AddressInfo).port}, '127.0.0.1'))`);
  return { words, started, ended: started.then(([socket]) => once(socket.resume(), 'close')) };
}

test('parallel writes pass one at a time, even if one is as slow as a long poll, and a failure is reported', async () => {
  const log: number[] = [];
  const watch: Watch = async (sent) => {
    log.push(sent.status);
    return async ({ status }) => void log.push(status);
  };
  const words = commandOf(`Promise.all([${post}, ${post}]).then(() => process.exit(3))`);
  const { failure, hasFailed } = await record(words, watch, {}, () => sleep(log.length === 1 ? 2200 : 0, 201));
  expect(hasFailed).toBe(true);
  expect([log, failure]).toEqual([[0, 201, 0, 201], 'The suite ended with exit code 3.']);
});

test('an error of the watcher ends the recording', async () => {
  const { words } = await lingering();
  await expect(record(words, async () => () => Promise.reject(new Error('no store')))).rejects.toThrow('no store');
});

test('the time limit stops all processes of the suite', async () => {
  const { words, started, ended } = await lingering();
  let now = 0;
  void started.then(() => {
    now = 2e9;
  });
  expect((await record(words, unwatched, { cluster: { now: () => now } })).failure).toMatch(/stopped after 1 s/);
  await ended;
});

test('an interruption stops all processes of the suite', async () => {
  const { words, started, ended } = await lingering();
  const interrupted = () => started.then(() => Promise.reject(new Error('stopped')));
  await expect(record(words, unwatched, { sleep: interrupted })).rejects.toThrow('stopped');
  await ended;
});

test('a suite that ignores SIGTERM does not outlive a killed pitchpole', async () => {
  const { words, started, ended } = await lingering("process.on('SIGTERM', () => {}); Promise.resolve()");
  const module = JSON.stringify(new URL('command.ts', import.meta.url));
  const script = `require('jiti').createJiti(${module}).import(${module}).then((m) => m.runCommand(${JSON.stringify(words)}, {}))`;
  const parent = spawn(process.execPath, ['-e', script], { stdio: 'ignore' });
  await started;
  parent.kill('SIGKILL');
  await ended;
});

test('a suite without a request is refused, with the likely cause', async () => {
  await expect(record(['sh', '-c', 'exit 7'])).rejects.toThrow(/code 7. No request.*own process/);
  await expect(
    record(commandOf("fetch(process.env.BASE_URL.replace('http', 'https')).catch(() => {})")),
  ).rejects.toThrow('use HTTPS');
  await expect(record(['absent'])).rejects.toThrow('`absent` was not found');
});

test("the path of the user's BASE_URL is kept", async () => {
  vi.stubEnv('BASE_URL', 'http://127.0.0.1:1/notes');
  onTestFinished(() => void vi.unstubAllEnvs());
  const paths: string[] = [];
  await record(
    commandOf("fetch(process.env.BASE_URL, { method: 'POST' })"),
    async () =>
      async ({ path }) =>
        void paths.push(path),
  );
  expect(paths).toEqual(['/notes']);
});
