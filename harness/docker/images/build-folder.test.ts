import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withBuildFolder } from './build-folder.ts';

test('a build removes its own folder and that of a dead process, but not that of a running one', async () => {
  await withBuildFolder(async (living) => {
    const dead = living.replace(`+${process.pid}+`, `+${spawnSync('true').pid}+`);
    mkdirSync(dead);
    let own = living;
    await withBuildFolder(async (folder) => {
      own = folder;
    });
    expect([living, dead, own].map((folder) => existsSync(folder))).toEqual([true, false, false]);
  });
});
