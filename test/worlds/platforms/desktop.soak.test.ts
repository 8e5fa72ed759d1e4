/** An imitation of Docker Desktop: the engine is behind a proxy, and its monotonic clock is an hour behind pitchpole's. */
import { chownSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { startDesktopProxy } from './desktop-proxy.ts';
import { startDocker } from './engines.ts';
import { type ShellOptions, useMachine, userId } from './machine.ts';

const { doctor, shell, home, socket } = useMachine(startDocker);
let desktop: ShellOptions;

beforeAll(async () => {
  const path = join(home(), 'desktop.sock');
  const proxy = await startDesktopProxy(path, socket());
  chownSync(path, userId, userId);
  desktop = { env: { DOCKER_HOST: `unix://${path}` }, prefix: ['unshare', '--time', '--fork', '--monotonic=3600'] };
  return () => proxy.close();
});

test('doctor passes', async () => {
  expect(await doctor(desktop)).toMatchObject({ cut: { ok: true }, kill: { ok: true } });
});

test('every flaw of a split brain is reproduced', { timeout: 1_500_000 }, async () => {
  const { stdout } = await shell('npx pitchpole run consensus/split-brain -w docker', desktop);
  expect(stdout).toMatch(/consensus\/split-brain +PASS \(reproduced\)/);
});
