/**
 * The node's disk: plain files in one folder, with real fsync. Nothing is cached, so the node reads what the operating
 * system has, even after kill -9.
 */
import {
  closeSync,
  fstatSync,
  fsync,
  ftruncateSync,
  mkdirSync,
  open,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import type { Disk } from '#harness/core/model/node';
import { originalName, storedName } from '#harness/core/util/file-names';

/** @param runHandler runs a completion callback as a handler of the node */
export function createFiles(folder: string, runHandler: (handler: () => void) => void): Disk {
  mkdirSync(folder, { recursive: true });
  const path = (file: string): string => join(folder, storedName(file));
  const withFile = <T>(file: string, flags: string | number, use: (handle: number) => T): T => {
    const handle = openSync(path(file), flags);
    try {
      return use(handle);
    } finally {
      closeSync(handle);
    }
  };
  const writeAll = (handle: number, offset: number | null, bytes: Uint8Array): void => {
    for (let done = 0; done < bytes.length;) {
      done += writeSync(handle, bytes, done, bytes.length - done, offset === null ? null : offset + done);
    }
  };
  /** Syncs of one path complete in order. Requests that arrive during an fsync share the next one. */
  const waiting = new Map<string, ((error?: Error) => void)[]>();
  const requestSync = (fullPath: string, done: (error?: Error) => void): void => {
    const queue = waiting.get(fullPath);
    if (queue !== undefined) queue.push(done);
    else {
      waiting.set(fullPath, [done]);
      // Start immediately: anything that this handler writes afterwards belongs to a later sync.
      flush(fullPath);
    }
  };
  const flush = (fullPath: string): void => {
    const batch = waiting.get(fullPath)?.splice(0) ?? [];
    if (batch.length === 0) {
      waiting.delete(fullPath);
      return;
    }
    syncPath(fullPath, (error) => {
      for (const done of batch) runHandler(() => (error === null ? done() : done(error)));
      flush(fullPath);
    });
  };
  return {
    read(file) {
      try {
        return new Uint8Array(readFileSync(path(file)));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
        throw error;
      }
    },
    append: (file, bytes) => withFile(file, 'a', (handle) => writeAll(handle, null, bytes)),
    write(file, offset, bytes) {
      // `r+` does not create the file and `a` ignores the position, so create the file first.
      withFile(file, 'a', () => {});
      withFile(file, 'r+', (handle) => writeAll(handle, offset, bytes));
    },
    truncate: (file, length) =>
      withFile(file, 'r+', (handle) => {
        if (fstatSync(handle).size > length) ftruncateSync(handle, length);
      }),
    rename: (from, to) => renameSync(path(from), path(to)),
    remove: (file) => rmSync(path(file)),
    list: () =>
      readdirSync(folder)
        .flatMap((name) => originalName(name) ?? [])
        .sort(),
    sync: (file, done) => requestSync(path(file), done),
    syncDirectory: (done) => requestSync(folder, done),
  };
}

function syncPath(fullPath: string, done: (error: Error | null) => void): void {
  open(fullPath, 'r', (error, handle) => {
    if (error !== null) done(error);
    else {
      fsync(handle, (failure) => {
        closeSync(handle);
        done(failure);
      });
    }
  });
}
