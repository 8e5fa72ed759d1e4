/** Copies the data folder of a stopped node. The copy has no links, so neither pitchpole nor a later tool is led outside it. */
import { closeSync, ftruncateSync, mkdirSync, openSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { DataEntry } from '../../harness/core/trace/inside.ts';
import { assert } from '../../harness/core/util/errors.ts';

/** Returns the number of files. It creates the folder only if there is an entry, and overwrites nothing. */
export function copyEntries(entries: Iterable<DataEntry>, folder: string): number {
  let files = 0;
  for (const { path, content } of entries) {
    const copy = join(folder, path);
    assert(copy.startsWith(`${folder}/`), `${path} is outside the data folder`);
    // The files are not masked, so other users must not read them.
    mkdirSync(content === undefined ? copy : dirname(copy), { recursive: true, mode: 0o700 });
    if (content === undefined) continue;
    const file = openSync(copy, 'wx');
    try {
      for (const [offset, bytes] of content.extents) {
        for (let done = 0; done < bytes.length;) done += writeSync(file, bytes, done, undefined, offset + done);
      }
      ftruncateSync(file, content.size);
    } finally {
      closeSync(file);
    }
    files++;
  }
  return files;
}
