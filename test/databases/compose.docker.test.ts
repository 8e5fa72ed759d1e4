/** The release suite has all families and all their faults. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { run } from '../testing/program.ts';
import { sampleOf } from '../testing/sample.ts';
import { folderOf, runStack, safe, stacks } from './stacks.ts';

test('Redis loses writes in a restart, and the result names the setting but not the password', async () => {
  const folder = await folderOf('redis');
  const { code, out, err, settings, everything } = await runStack(folder, ['cache/restart', '--max-downtime', '1m']);
  expect({ code, settings }).toEqual({ code: 1, settings: { 'cache/restart': ['appendonly'] } });
  expect(err).toMatch(/^cache: Redis [\d.]+, one server$/m);
  expect(out).toContain('`appendonly` is `no`');
  expect(out).toMatch(/replay +npx pitchpole replay cache\/restart .*--compose compose.yaml --max-downtime 1m/);
  expect(everything).not.toContain(stacks.redis.password);
});

test('the advice names the line of an override file beside the Compose file that was given', {
  tags: 'release',
}, async () => {
  const folder = await folderOf('redis');
  const lines = ['services:', '  cache:', '    command: redis-server --appendonly no'];
  writeFileSync(join(folder, 'compose.override.yaml'), lines.join('\n'));
  const { out } = await runStack(folder, ['cache/restart', '--compose', 'compose.yaml']);
  expect(out).toContain('`appendonly` is `no` (compose.override.yaml:3)');
});

test('Redis loses none if that advice is followed', async () => {
  const { code, out } = await runStack(await folderOf('redis'), ['cache/restart', ...safe]);
  expect(code, out).toBe(0);
  expect(out).toMatch(/None of \d+ acknowledged writes was lost/);
});

test('a cluster of etcd loses the data that is beside its volumes', async () => {
  const { code, err, settings } = await runStack(await folderOf('etcd'), ['etcd/recreate']);
  expect(code).toBe(1);
  expect(err).toContain('a cluster of 3');
  expect(settings['etcd/recreate']).toContain('data-dir');
});

test.each(
  sampleOf([
    ['a private address', '^(10|172|192.168)[.]', {}],
    ['the fixed address that the file refers to', '172.29.8.200', { ipv4_address: '172.29.8.200' }],
  ]),
)('a server gets %s, as with Compose', async (_, address, network) => {
  const folder = await folderOf('redis');
  const command = `sh -c 'hostname -i | grep -E "${address}" && exec redis-server --protected-mode no'`;
  const cache = { command, networks: { default: network } };
  writeFileSync(join(folder, 'more.yaml'), JSON.stringify({ services: { cache } }));
  const { code, out, err } = await run(
    ['run', '--list', '--compose', 'compose.yaml', '--compose', 'more.yaml'],
    folder,
  );
  expect(code, err).toBe(0);
  expect(out).toMatch(/^cache\/power-loss$.*About \d+ s in all/ms);
});

test('a wrong login is refused without being repeated', async () => {
  const { code, out, err } = await run(['run', '--login', ':not-the-one'], await folderOf('redis'));
  expect(code).toBe(64);
  expect(err).toContain('No server of cache accepts the login of --login.');
  expect(out + err).not.toContain('not-the-one');
});

test('a stack without a known server does not pass', async () => {
  const folder = await folderOf('redis');
  const file = join(folder, 'compose.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/command: .*/, 'command: sleep 100000'));
  const { code, err } = await run(['run'], folder);
  expect(code).toBe(3);
  expect(err).toContain('compose.yaml has no database that pitchpole knows: cache, because it listens on no port');
});

test('a database that does not start keeps the others from passing', async () => {
  const folder = await folderOf('redis');
  writeFileSync(join(folder, 'more.yaml'), 'services:\n  broken: { image: "redis:7", command: --no-such-setting 1 }\n');
  const { code, err } = await run(['run', ...safe, '--compose', 'more.yaml'], folder);
  expect(code).toBe(64);
  expect(err).toContain('broken exited with code 1');
});

test('a database whose start script keeps failing under a restart policy keeps the others from passing', async () => {
  const folder = await folderOf('redis');
  // Most looks find it running, with only a shell.
  const broken = {
    image: 'redis:7',
    restart: 'unless-stopped',
    entrypoint: ['bash', '-c', 'read -t 3 <> <(:); echo "Error: no password"; exit 1'],
  };
  writeFileSync(join(folder, 'more.yaml'), JSON.stringify({ services: { broken } }));
  const { code, err } = await run(['run', '--list', ...safe, '--compose', 'more.yaml'], folder);
  expect(code).toBe(64);
  expect(err).toContain('broken exited with code 1 (Error: no password) and keeps restarting');
});

test('a database that stays up but never answers makes the passes of the others partial', {
  tags: 'release',
}, async () => {
  const folder = await folderOf('redis');
  const silent = { image: 'redis:7', command: 'redis-server --port 0 --unixsocket /tmp/redis.sock' };
  const idle = { image: 'redis:7', entrypoint: 'sleep infinity' };
  writeFileSync(join(folder, 'more.yaml'), JSON.stringify({ services: { silent, idle } }));
  const { code, out } = await runStack(folder, ['cache/restart', ...safe, '--compose', 'more.yaml']);
  expect(code, out).toBe(0);
  expect(out).toMatch(/PASS \(partial\).*silent was not tested/s);
  expect(out).not.toContain('idle was not tested');
});
