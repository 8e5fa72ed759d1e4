/**
 * A write that the power cuts off. While the node's processes stand still between a write and its sync we keep what their newest
 * files hold; then the disk goes dark, which loses what was not synced; and when it is there again, the first part of what was
 * lost from the newest file is put back.
 *
 * No byte that was synced can be harmed. What is torn is the difference between what the processes had written and
 * what the disk has kept, and where there is none, nothing is torn.
 */
import { randomInt } from 'node:crypto';
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, statSync, writeSync } from 'node:fs';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { tear } from '../../../core/faults/tear.ts';
import type { Evidence } from '../../../core/model/types.ts';
import { filesIn } from './storage.ts';

/** The newest first. */
export type Written = readonly { readonly name: string; readonly bytes: Buffer }[];

/** What is older than the last so many bytes was not written lately. */
const most = 32 * 2 ** 20;

/** Whether anything there is written to within the time. */
export async function isWritten(place: string, limitMs = 2000): Promise<boolean> {
  const newest = (): number => filesIn(place).reduce((latest, { file }) => Math.max(latest, changedAt(file)), 0);
  const before = newest();
  for (const deadline = performance.now() + limitMs; performance.now() < deadline; ) {
    if (newest() > before) return true;
    await sleep(10);
  }
  return false;
}

/** A file may go while we look. */
const changedAt = (file: string): number => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

export function rememberWritten(place: string): Written {
  let space = most;
  return filesIn(place)
    .map(({ file, size }) => ({ file, size, at: changedAt(file) }))
    .sort((a, b) => b.at - a.at)
    .filter(({ size }) => {
      space -= size;
      return space >= 0;
    })
    .map(({ file }) => ({ name: relative(place, file), bytes: readFileSync(file) }));
}

export function putBackPart(place: string, written: Written): Evidence {
  for (const { name, bytes } of written) {
    const file = join(place, name);
    // One that was made just now, and whose name the disk has not kept, cannot be there in part.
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
    return { took, how: `of a write to ${name} ${part} of ${to - from} bytes are there` };
  }
  return { took: false, how: 'all that it had written was synced, and nothing could be torn', nothingToDo: true };
}

/** The stretch of `written` that is not as on the disk; undefined where all of it is. */
export function differenceOf(kept: Buffer, written: Buffer): { from: number; to: number } | undefined {
  let from = 0;
  while (from < written.length && kept[from] === written[from]) from++;
  let to = written.length;
  if (to <= kept.length) while (to > from && kept[to - 1] === written[to - 1]) to--;
  return from === to ? undefined : { from, to };
}
