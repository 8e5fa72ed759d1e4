/** Follows a folder by looking at it, so that it does not matter how a program has changed it. Each look returns the changes. */

import { fstatSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { sumBy } from 'es-toolkit';
import {
  type Changes,
  type Content,
  changedPages,
  type Disk,
  diskOf,
  type Entry,
  emptyFile,
  type FileId,
  filesIn,
  type Names,
  numbered,
  overlaps,
  pageOf,
  pageSize,
  pathOfFile,
  wholeFile,
  withChange,
} from '#harness/core/disks/disk';
import { folderLimits } from '#harness/core/disks/traced-store';
import { defined } from '#harness/core/util/defined';
import type { Folder } from './folder.ts';
import type { Pages } from './pages.ts';

const maxPages = (folderLimits.mebibytes * 2 ** 20) / pageSize;
const permissionBits = 0o7777;

export class Mirror {
  names: Names = {};
  readonly #folder: Folder;
  readonly #pages: Pages;
  readonly #contents = new Map<FileId, Content>();
  readonly #pageCounts = new Map<FileId, number>();
  /** Only the files that have a name, because an inode is used again. */
  #byInode = new Map<number, FileId>();
  #created = 0;
  readonly #times = new Map<FileId, number>();
  readonly #newTimes = new Map<FileId, number>();

  /** @throws Error if the folder is over its limits, as does each look */
  constructor(folder: Folder, pages: Pages) {
    this.#folder = folder;
    this.#pages = pages;
    this.lookAtNames();
  }

  disk = (): Disk => diskOf(this.names, (file) => this.#contents.get(file) as Content, Object.fromEntries(this.#times));

  /** Returns the modification times that were seen to change since the last call. */
  takeNewTimes(): Changes {
    const times = Object.fromEntries(this.#newTimes);
    this.#newTimes.clear();
    return numbered(times).length > 0 ? { times } : {};
  }

  fileWith = (inode: number): FileId | undefined => this.#byInode.get(inode);

  /** Also reads the files that are new, or have another size. */
  lookAtNames(): Changes {
    const names: Record<string, Entry> = {};
    const byInode = new Map<number, FileId>();
    const resized = new Set<FileId>();
    let count = 0;
    for (const { path, stats, target } of this.#folder.list()) {
      count++;
      if (count > folderLimits.names) throw new Error(`its data folder has more than ${folderLimits.names} files`);
      let file: FileId | undefined;
      if (stats.isFile()) {
        file = byInode.get(stats.ino) ?? this.fileWith(stats.ino);
        if (file === undefined) file = ++this.#created;
      }
      names[path] = { mode: stats.mode & permissionBits, uid: stats.uid, gid: stats.gid, ...defined({ file, target }) };
      if (file === undefined) continue;
      byInode.set(stats.ino, file);
      this.#noteTime(file, stats.mtimeMs);
      if (this.#contents.get(file)?.size !== stats.size) resized.add(file);
    }
    const paths = Object.keys({ ...this.names, ...names });
    const changed = paths.filter((path) => !isDeepStrictEqual(this.names[path], names[path]));
    this.names = names;
    this.#byInode = byInode;
    const files = [...resized].flatMap((file) => numbered(this.lookAtFile(file).files));
    return {
      ...(changed.length > 0 && { names: Object.fromEntries(changed.map((path) => [path, names[path] ?? null])) }),
      ...(files.length > 0 && { files: Object.fromEntries(files) }),
    };
  }

  lookAtFile(file: FileId, range = wholeFile): Changes {
    const path = pathOfFile(this.names, file);
    if (path === undefined) return {};
    const before = this.#contents.get(file) ?? emptyFile;
    const pages = new Map(numbered(before.pages).filter(([position]) => !overlaps(range, position)));
    const room = maxPages - this.#pagesBeside(file);
    const after = this.#folder.withFile(path, (descriptor): Content => {
      const { size, mtimeMs } = fstatSync(descriptor);
      this.#noteTime(file, mtimeMs);
      for (const [position, id] of this.#pages.read(descriptor, { from: range.from, to: Math.min(size, range.to) })) {
        pages.set(position, id);
        if (pages.size > room) throw new Error(`its data folder holds more than ${folderLimits.mebibytes} MiB`);
      }
      return { size, pages: Object.fromEntries(pages) };
    });
    const changed = changedPages(before, after).map((position) => [position, pageOf(after, position)] as const);
    if (this.#contents.has(file) && changed.length === 0 && before.size === after.size) return {};
    const change = { size: after.size, pages: Object.fromEntries(changed) };
    this.#contents.set(file, withChange(before, change));
    this.#pageCounts.set(file, pages.size);
    return { files: { [file]: change } };
  }

  #noteTime(file: FileId, time: number): void {
    if (this.#times.get(file) !== time) this.#newTimes.set(file, time);
    this.#times.set(file, time);
  }

  #pagesBeside(file: FileId): number {
    const others = filesIn(this.names).filter((other) => other !== file);
    return sumBy(others, (other) => this.#pageCounts.get(other) ?? 0);
  }
}
