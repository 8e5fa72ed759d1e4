import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { withBuildFolder } from './build-folder.ts';

test('a build removes its own folder and that of a dead process, and no other', async () => {
  await withBuildFolder(async (living) => {
    const dead = living.replace(`+${process.pid}+`, `+${spawnSync('true').pid}+`);
    const foreign = `${dead}x`;
    for (const folder of [dead, foreign]) mkdirSync(folder);
    writeFileSync(join(dead, '.pitchpole-build'), basename(dead));
    let own = living;
    await withBuildFolder(async (folder) => {
      own = folder;
    });
    expect([living, foreign, dead, own].map((folder) => existsSync(folder))).toEqual([true, true, false, false]);
    rmdirSync(foreign);
  });
});
