import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { cachedFolder, openCache } from './cache.ts';

test('an unused folder is removed only if the cache made it', async () => {
  const home = mkdtempSync(join(tmpdir(), 'pitchpole-cache-'));
  vi.stubEnv('XDG_CACHE_HOME', home);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(home, { recursive: true });
  });
  const old = await cachedFolder('native', 'old', async () => {});
  const foreign = join(openCache(), 'native-0123456789abcdef');
  mkdirSync(foreign);
  for (const name of readdirSync(openCache())) utimesSync(join(openCache(), name), 0, 0);
  const fresh = await cachedFolder('native', 'new', async () => {});
  expect([old, foreign, fresh].map((folder) => existsSync(folder))).toEqual([false, true, true]);
});
