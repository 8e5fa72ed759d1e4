/**
 * A temporary folder for building an image or a node's program. Its name identifies the owner, and a
 * later build removes it if that process was killed.
 */
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { owner, ownerStatus } from '../engine/owner.ts';

/** Holds the folder's name, which proves that the folder is a build's and not a copy. */
const markerName = '.pitchpole-build';

/** The caller removes it. */
export async function createBuildFolder(): Promise<string> {
  await removeDeadFolders();
  // A colon would split the path in some tools' arguments.
  const folder = await mkdtemp(join(tmpdir(), `pitchpole-image-${owner().replaceAll(':', '+')}-`));
  await writeFile(join(folder, markerName), basename(folder));
  return folder;
}

export async function withBuildFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
  const folder = await createBuildFolder();
  try {
    return await work(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function removeDeadFolders(): Promise<void> {
  for (const name of await readdir(tmpdir())) {
    const label = /^pitchpole-image-(.+)-\w+$/.exec(name)?.[1];
    if (label === undefined || ownerStatus(label.replaceAll('+', ':')) !== 'dead') continue;
    if ((await readFile(join(tmpdir(), name, markerName), 'utf8').catch(() => '')) !== name) continue;
    // Another user's folder cannot be removed.
    await rm(join(tmpdir(), name), { recursive: true, force: true }).catch(() => {});
  }
}
