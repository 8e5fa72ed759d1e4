import { randomUUID } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type cachedFolder, openCache } from './cache.ts';

let home: string;
let builds: number;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'pitchpole-cache-'));
  builds = 0;
  vi.stubEnv('XDG_CACHE_HOME', home);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

async function build(folder: string): Promise<void> {
  builds++;
  mkdirSync(join(folder, 'empty'));
  writeFileSync(join(folder, 'program'), 'whole', { mode: 0o755 });
}

/** Asks a new copy of the module, which knows as little as a later process does. */
async function lookUp(inputs = 'inputs', builder = build): Promise<string> {
  const copy: { cachedFolder: typeof cachedFolder } = await import(`${import.meta.dirname}/cache.ts?${randomUUID()}`);
  return copy.cachedFolder('native', inputs, builder);
}

function age(): void {
  for (const name of readdirSync(openCache())) utimesSync(join(openCache(), name), 0, 0);
}

test('an unused folder is removed only if the cache made it', async () => {
  const old = await lookUp('old');
  const foreign = join(openCache(), 'native-0123456789abcdef');
  mkdirSync(foreign);
  age();
  const fresh = await lookUp('new');
  expect([old, foreign, fresh].map((folder) => existsSync(folder))).toEqual([false, true, true]);
});

test('an intact folder is built once, even if its times were not restored', async () => {
  const folder = await lookUp();
  utimesSync(join(folder, 'program'), 0, 0);
  expect([await lookUp(), builds]).toEqual([folder, 1]);
});

test.each<[string, (folder: string) => void]>([
  ['a truncated file', (folder) => truncateSync(join(folder, 'program'), 2)],
  ['a changed file of the same size', (folder) => writeFileSync(join(folder, 'program'), 'wrong')],
  ['a missing file', (folder) => rmSync(join(folder, 'program'))],
  ['a file that is no longer executable', (folder) => chmodSync(join(folder, 'program'), 0o644)],
  ['a missing subfolder', (folder) => rmSync(join(folder, 'empty'), { recursive: true })],
  ['an additional file', (folder) => writeFileSync(join(folder, 'postmaster.pid'), '')],
  ['a truncated manifest', (folder) => truncateSync(join(folder, '../manifest.json'), 2)],
])('a folder with %s is built again, once', async (_, damage) => {
  damage(await lookUp());
  const folder = await lookUp();
  expect(readdirSync(folder).sort()).toEqual(['empty', 'program']);
  expect(readFileSync(join(folder, 'program'), 'utf8')).toBe('whole');
  expect([await lookUp(), builds]).toEqual([folder, 2]);
});

test('a large file is read again if its time has changed', async () => {
  const buildLarge = async (folder: string): Promise<void> => {
    await build(folder);
    truncateSync(join(folder, 'program'), 2 ** 25);
  };
  const folder = await lookUp('large', buildLarge);
  utimesSync(join(folder, 'program'), 0, 0);
  expect(await lookUp('large', buildLarge)).toBe(folder);
  writeFileSync(join(folder, 'program'), 'wrong', { flag: 'r+' });
  utimesSync(join(folder, 'program'), 0, 0);
  expect(await lookUp('large', buildLarge)).not.toBe(folder);
});

test('threads that find the same damage agree on one replacement', async () => {
  rmSync(join(await lookUp(), 'program'));
  const [one, other] = await Promise.all([lookUp(), lookUp()]);
  expect([other, existsSync(join(one, 'program'))]).toEqual([one, true]);
});

test('a damaged folder is removed after a week, although its replacement is in use', async () => {
  const damaged = await lookUp();
  rmSync(join(damaged, 'program'));
  await lookUp();
  age();
  const replacement = await lookUp();
  await lookUp('other');
  expect([damaged, replacement].map((folder) => existsSync(folder))).toEqual([false, true]);
});

test("someone else's folder with the name of an entry is neither used nor removed", async () => {
  const foreign = dirname(await lookUp());
  rmSync(openCache(), { recursive: true });
  mkdirSync(foreign, { recursive: true });
  writeFileSync(join(foreign, 'notes'), '');
  expect(readdirSync(await lookUp())).toContain('program');
  age();
  await lookUp('other');
  expect(readdirSync(foreign)).toEqual(['notes']);
});

test('others cannot read an entry, even if they can read the cache', async () => {
  chmodSync(openCache(), 0o755);
  expect(statSync(await lookUp()).mode & 0o077).toBe(0);
});

test('a cache that cannot be written serves what it has, and says what to do for the rest', async () => {
  const files = await lookUp();
  // Even root cannot write a file in the place of a folder.
  const stamp = `${dirname(files)}.last-used`;
  rmSync(stamp);
  mkdirSync(stamp);
  expect([await lookUp(), builds]).toEqual([files, 1]);
  rmSync(dirname(files), { recursive: true });
  await expect(lookUp()).rejects.toMatchObject({ code: 'missing', hint: expect.stringContaining('XDG_CACHE_HOME') });
});
