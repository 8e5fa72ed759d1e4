import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { folderOf, install } from './install.ts';

const versions = { '@scope/queue': '1.2.3', ioredis: '5.0.0-rc.1' };
let root: string;

/** Puts a shell script on the PATH as `npm`. */
const fakeNpm = (script: string): void => writeFileSync(join(root, 'npm'), `#!/bin/sh\n${script}`, { mode: 0o755 });
const cached = (): string[] => readdirSync(dirname(folderOf(versions)));

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'pitchpole-install-'));
  vi.stubEnv('XDG_CACHE_HOME', root);
  vi.stubEnv('PATH', root);
  vi.stubEnv('PITCHPOLE_OFFLINE', '');
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true, force: true });
});

it('installs without scripts, also concurrently, and then works offline', async () => {
  fakeNpm('echo "$@" > arguments');
  const progress = vi.fn();
  await Promise.all([install(versions, { progress }), install(versions, {})]);
  const read = (file: string): string => readFileSync(join(folderOf(versions), file), 'utf8');
  expect(read('arguments')).toContain('--ignore-scripts');
  expect(JSON.parse(read('package.json')).dependencies).toEqual(versions);
  expect(cached()).toHaveLength(1);
  vi.stubEnv('PITCHPOLE_OFFLINE', '1');
  await install(versions, { progress });
  expect(progress.mock.calls).toEqual([[expect.stringContaining('Installing @scope/queue@1.2.3 and ioredis@')]]);
});

it.each([
  ['ETARGET', 'bad-usage', 'the registry has no such version'],
  ['ENOTFOUND', 'missing', 'npm failed with ENOTFOUND'],
])('explains %s and leaves nothing behind', async (npmCode, code, reason) => {
  fakeNpm(`echo "npm error code ${npmCode}" >&2; exit 1`);
  await expect(install(versions, {})).rejects.toMatchObject({ code, message: expect.stringContaining(reason) });
  expect(cached()).toEqual([]);
});

it('says if npm is missing or pitchpole is offline', async () => {
  await expect(install(versions, {})).rejects.toThrow('`npm` is not on the PATH');
  vi.stubEnv('PITCHPOLE_OFFLINE', '1');
  await expect(install(versions, {})).rejects.toThrow('pitchpole is offline');
});

it.each(['latest', '^1.2.3', '1.2', '../1.2.3', 'github:a/b'])('refuses the version %s', async (version) => {
  await expect(install({ queue: version }, {})).rejects.toThrow('is not an exact version of queue');
});

it('removes the folder of a killed installation, and no other', async () => {
  fakeNpm('');
  const [old, recent, foreign] = ['old', 'recent', 'foreign'].map((name) =>
    join(dirname(folderOf(versions)), `.installing-${name}`),
  );
  for (const folder of [old, recent, foreign]) mkdirSync(String(folder), { recursive: true });
  for (const folder of [old, recent]) writeFileSync(`${folder}/.pitchpole-packages`, '');
  for (const folder of [old, foreign]) utimesSync(String(folder), 0, 0);
  await install(versions, {});
  expect([old, recent, foreign].map((folder) => existsSync(String(folder)))).toEqual([false, true, true]);
});
