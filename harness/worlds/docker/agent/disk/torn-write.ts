/**
 * Torn writes. While the node is stopped between a write and its sync, its most recent files are copied. The power is
 * then cut, which loses the unsynced data, and a prefix of the data lost from the newest file is written back.
 *
 * Synced data is never damaged: only the difference between the copy and the disk is torn. If there is no difference,
 * nothing is torn.
 */
import { randomInt } from 'node:crypto';
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, statSync, writeSync } from 'node:fs';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { tear } from '#harness/core/faults/tear';
import { formatCount } from '#harness/core/measure/format';
import type { Evidence } from '#harness/core/model/types';
import { filesIn } from './storage.ts';

/** Newest first. */
export type FileSnapshots = readonly { readonly name: string; readonly bytes: Buffer }[];

/** The maximum total size of a snapshot. Older files are left out. */
const maxSnapshotBytes = 32 * 2 ** 20;

/** Whether any file in the folder is written within the time limit. */
export async function waitForWrite(folder: string, limitMs = 2000): Promise<boolean> {
  const newest = (): number => filesIn(folder).reduce((latest, { file }) => Math.max(latest, changedAt(file)), 0);
  const before = newest();
  for (const deadline = performance.now() + limitMs; performance.now() < deadline;) {
    if (newest() > before) return true;
    await sleep(10);
  }
  return false;
}

/** The file may be deleted concurrently. */
const changedAt = (file: string): number => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

export function snapshotRecentFiles(folder: string): FileSnapshots {
  let space = maxSnapshotBytes;
  return filesIn(folder)
    .map(({ file, size }) => ({ file, size, at: changedAt(file) }))
    .sort((a, b) => b.at - a.at)
    .filter(({ size }) => {
      space -= size;
      return space >= 0;
    })
    .map(({ file }) => ({ name: relative(folder, file), bytes: readFileSync(file) }));
}

export function restorePrefix(folder: string, written: FileSnapshots): Evidence {
  for (const { name, bytes } of written) {
    const file = join(folder, name);
    // A new file whose directory entry was lost cannot be partially present.
    if (!existsSync(file)) continue;
    const lost = differenceOf(readFileSync(file), bytes);
    if (lost === undefined) continue;
    const { from, to } = lost;
    const part = tear(from, to - from, (min, max) => randomInt(min, max + 1));
    const handle = openSync(file, 'r+');
    try {
      writeSync(handle, bytes, from, part, from);
      fsyncSync(handle);
    } finally {
      closeSync(handle);
    }
    const took = readFileSync(file)
      .subarray(from, from + part)
      .equals(bytes.subarray(from, from + part));
    const how = `torn write to ${name}: ${formatCount(part)} of ${formatCount(to - from)} bytes kept`;
    return part > 0 ? { took, how, torn: true } : { took, how };
  }
  return { took: false, how: 'all its writes were synced, so nothing could be torn', nothingToDo: true };
}

/** The range of `written` that differs from the disk, or undefined if none does. */
export function differenceOf(kept: Buffer, written: Buffer): { from: number; to: number } | undefined {
  let from = 0;
  while (from < written.length && kept[from] === written[from]) from++;
  let to = written.length;
  if (to <= kept.length) while (to > from && kept[to - 1] === written[to - 1]) to--;
  return from === to ? undefined : { from, to };
}
