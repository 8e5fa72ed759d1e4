import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { damage } from './agent/disk/storage.ts';
import { createFiles } from './entry/files.ts';
import { nodeFolder } from './nodes/fleet.ts';
import { defaultDataFolder as dataFolder } from './storage/mounts.ts';

test('a fault finds a file by the name that its node has given it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-files-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // As in a container: faults are given the whole volume.
  const own = join(folder, relative(dataFolder, nodeFolder));
  mkdirSync(own);
  const disk = createFiles(own, (handler) => handler());
  for (const file of ['my pages', 'log']) disk.append(file, new Uint8Array(8));
  await damage(folder, { kind: 'truncate', bytes: 3, file: '^my pages$' });
  expect(disk.list().map((file) => [file, disk.read(file)?.length])).toEqual([
    ['log', 8],
    ['my pages', 5],
  ]);
});
