/** Tells from a file's access time whether its present content is read later. No tracer is needed, so the node runs at full speed. */
import { type BigIntStats, constants, fchmodSync, fstatSync, openSync, readSync } from 'node:fs';
import type { FileUse } from '#harness/worlds/common/outside-files';
import { pathOf, using } from './confined.ts';

export interface WatchedFile {
  /** It follows renames, and keeps the times of a file that is replaced. */
  readonly descriptor: number;
  readonly before: BigIntStats;
  readonly head: Buffer;
  readonly recordsReads: boolean;
}

const headSize = 16 * 1024;
const blockSize = 512;

/** Call it while nothing uses the file. The caller closes the descriptor. */
export function watchFile(path: string): WatchedFile {
  const descriptor = openSync(path, constants.O_NOATIME | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  const { mode, atimeNs } = fstatSync(descriptor, { bigint: true });
  // With `relatime`, Linux records only the first read after a change. Setting the same mode is such a change.
  const rearm = (): void => fchmodSync(descriptor, Number(mode));
  rearm();
  using(openSync(pathOf(descriptor), constants.O_NONBLOCK), headOf);
  rearm();
  const before = fstatSync(descriptor, { bigint: true });
  return { descriptor, before, head: headOf(descriptor), recordsReads: before.atimeNs !== atimeNs };
}

/** Undefined if it has not been read, or seems to have been rewritten first. */
export function useOf({ descriptor, before, head, recordsReads }: WatchedFile): FileUse | undefined {
  if (!recordsReads) return 'unknown';
  const { atimeNs, mtimeNs } = fstatSync(descriptor, { bigint: true });
  if (atimeNs === before.atimeNs) return undefined;
  if (mtimeNs === before.mtimeNs) return 'read';
  // A temporary file is written and then read, and either all or none of its content is as before.
  return atimeNs < mtimeNs || isPartlyKept(head, descriptor, before.size) ? 'read-and-changed' : undefined;
}

function isPartlyKept(old: Buffer, descriptor: number, oldSize: bigint): boolean {
  const head = headOf(descriptor);
  if (head.equals(old) && fstatSync(descriptor, { bigint: true }).size === oldSize) return false;
  for (let start = 0; start < old.length; start += blockSize) {
    const block = old.subarray(start, start + blockSize);
    if (block.some(Boolean) && block.equals(head.subarray(start, start + block.length))) return true;
  }
  return false;
}

function headOf(descriptor: number): Buffer {
  const head = Buffer.alloc(headSize);
  return head.subarray(0, readSync(descriptor, head, 0, headSize, 0));
}
