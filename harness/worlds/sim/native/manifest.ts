/** Records what a folder holds, so that damage to it is noticed later: a full disk, a crash, a cleaner or a partly restored CI cache. */
import { createHash } from 'node:crypto';
import { closeSync, fsyncSync, lstatSync, openSync, readdirSync, readlinkSync, readSync, type Stats } from 'node:fs';
import { join } from 'node:path';

/** By relative path. */
export type Manifest = Readonly<Record<string, Entry>>;

interface Entry {
  /** The type, with the target of a link, or the size and the owner's permissions of a file. */
  readonly shape: string;
  /** Files only. */
  readonly digest?: string;
  /** Large files only. */
  readonly modifiedMs?: number;
}

/** Reading an image takes seconds. So a file of this size is read again only if its time has changed. */
const largeBytes = 32 * 2 ** 20;

export function manifestOf(folder: string): Manifest {
  const entryOf = (path: string): Entry => {
    const stats = lstatSync(path);
    const shape = shapeOf(path, stats);
    if (!stats.isFile()) return { shape };
    if (stats.size < largeBytes) return { shape, digest: digestOf(path) };
    // After a power cut, a file that was never synced may have its size and time, but not its data.
    withFile(path, fsyncSync);
    return { shape, digest: digestOf(path), modifiedMs: stats.mtimeMs };
  };
  return Object.fromEntries(namesIn(folder).map((name) => [name, entryOf(join(folder, name))]));
}

/** @throws Error if a part of the folder cannot be read */
export function matchesManifest(folder: string, manifest: Manifest): boolean {
  const matches = (path: string, entry: Entry | undefined): boolean => {
    const stats = lstatSync(path);
    if (entry?.shape !== shapeOf(path, stats)) return false;
    return !stats.isFile() || entry.modifiedMs === stats.mtimeMs || entry.digest === digestOf(path);
  };
  const names = namesIn(folder);
  return (
    names.length === Object.keys(manifest).length && names.every((name) => matches(join(folder, name), manifest[name]))
  );
}

/** Does not follow links. */
const namesIn = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => [
    entry.name,
    ...(entry.isDirectory() ? namesIn(join(folder, entry.name)).map((name) => `${entry.name}/${name}`) : []),
  ]);

function shapeOf(path: string, stats: Stats): string {
  if (stats.isSymbolicLink()) return `link to ${readlinkSync(path)}`;
  if (stats.isFile()) return `file of ${stats.size} bytes, mode ${(stats.mode & 0o700).toString(8)}`;
  return stats.isDirectory() ? 'folder' : 'other';
}

function digestOf(path: string): string {
  const hash = createHash('sha256');
  const block = Buffer.allocUnsafe(2 ** 16);
  withFile(path, (file) => {
    for (let size = readSync(file, block); size > 0; size = readSync(file, block)) hash.update(block.subarray(0, size));
  });
  return hash.digest('hex');
}

function withFile(path: string, use: (file: number) => void): void {
  const file = openSync(path, 'r');
  try {
    use(file);
  } finally {
    closeSync(file);
  }
}
