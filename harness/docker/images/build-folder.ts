/** The folder in which an image is put together. It holds hundreds of megabytes, so its name says whose it is: a killed process leaves it. */
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fateOf, owner } from '../engine/owner.ts';

export async function inFolder(work: (folder: string) => Promise<void>): Promise<void> {
  await removeDeadFolders();
  // A colon would split the paths that tools are given.
  const folder = await mkdtemp(join(tmpdir(), `pitchpole-image-${owner().replaceAll(':', '+')}-`));
  try {
    await work(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function removeDeadFolders(): Promise<void> {
  for (const name of await readdir(tmpdir())) {
    const label = /^pitchpole-image-(.+)-\w+$/.exec(name)?.[1];
    if (label === undefined || fateOf(label.replaceAll('+', ':')) !== 'dead') continue;
    // Another user's stays.
    await rm(join(tmpdir(), name), { recursive: true, force: true }).catch(() => {});
  }
}
