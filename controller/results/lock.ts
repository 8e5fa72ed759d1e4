/** Keeps a second run out of a results folder, where it would delete the first one's files as those of an earlier run. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { owner, ownerStatus, splitOwner } from '../../harness/worlds/docker/engine/owner.ts';

/** The name says whose lock it is, so that it is never seen half written. */
const ownerOf = (name: string): string | undefined =>
  /^\.pitchpole-(.*)\.[\da-f-]{36}\.lock$/.exec(name)?.[1]?.replaceAll('+', ':');

export const isLock = (name: string): boolean => ownerOf(name) !== undefined;

/**
 * Returns the function that unlocks the folder. Each run writes its own lock before it looks for others, so two never both go on.
 *
 * @throws HarnessError if another run is writing there
 */
export function lockFolder(folder: string): () => void {
  const own = `.pitchpole-${owner().replaceAll(':', '+')}.${randomUUID()}.lock`;
  const unlock = (): void => rmSync(join(folder, own), { force: true });
  try {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, own), '');
  } catch {
    // Opening the store will say why the folder cannot be written.
    return () => {};
  }
  for (const name of readdirSync(folder)) {
    const other = ownerOf(name);
    if (other === undefined || name === own) continue;
    if (ownerStatus(other) === 'dead') {
      rmSync(join(folder, name), { force: true });
      continue;
    }
    unlock();
    const [host, pid] = splitOwner(other);
    throw new HarnessError({
      code: 'bad-usage',
      message: `Another run (process ${pid} on ${host}) is writing its results to \`${folder}\`.`,
      hint: `Wait for it, or pass another folder to --results. If it has ended, delete \`${name}\` there.`,
    });
  }
  return unlock;
}
