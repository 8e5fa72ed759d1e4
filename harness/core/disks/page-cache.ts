/**
 * What is durable after each file operation, on a file system with a journal:
 *
 * - A sync of a file stores its pages and its size. Until then, each page may or may not be written back.
 * - Changes of names become durable in their order. A sync of a folder stores those up to its own last change, and a sync of a file
 *   those up to its creation or the last change of its size. ext4 and XFS do the latter, but fsync(2) does not promise it.
 *
 * ext4 and XFS often store more, so a failure in this model is only a suspicion.
 */
import { asserted, itemAt } from '../util/asserted.ts';
import {
  type ByteRange,
  type Content,
  changedPages,
  type Disk,
  emptyFile,
  type FileId,
  type FileOperation,
  type FileTrace,
  type Names,
  numbered,
  overlaps,
  pageOf,
  pageSize,
  parentOf,
  type Times,
  wholeFile,
  withChange,
  withNames,
} from './disk.ts';

export interface CachedFile {
  /** What a process reads. */
  readonly current: Content;
  /** What it read before the last change. */
  readonly previous: Content;
  readonly synced: Content;
  /** `synced` after the truncations since then, which the journal stores without any data. */
  readonly truncated: Content;
  /** The positions of the operations that have changed it, and are not durable. */
  readonly unsynced: readonly number[];
}

export class PageCache {
  names: Names;
  durableNames: Names;
  times: Times;
  /** The modification time of each file at its last sync. */
  readonly syncedTimes: Record<FileId, number>;
  readonly operations: FileOperation[] = [];
  readonly #files = new Map<FileId, CachedFile>();
  /** The number of operations whose names are durable. */
  #committed = 0;
  /** What that number becomes with a sync of a file, or of the folder with this path. */
  readonly #commits = new Map<FileId | string, number>();

  constructor({ names, files, times = {} }: Disk) {
    this.times = times;
    this.syncedTimes = { ...times };
    this.names = names;
    this.durableNames = names;
    for (const [file, content] of numbered(files)) this.#files.set(file, clean(content));
  }

  /** After the first operations of a trace. Default: all. */
  static after({ initial, operations }: FileTrace, count = operations.length): PageCache {
    const cache = new PageCache(initial);
    for (const operation of operations.slice(0, count)) cache.apply(operation);
    return cache;
  }

  file = (file: FileId): CachedFile => this.#files.get(file) ?? clean(emptyFile);

  apply(operation: FileOperation): void {
    const { kind, path, file, range = wholeFile, names, files, times } = operation;
    this.operations.push(operation);
    if (times !== undefined) this.times = { ...this.times, ...times };
    if (names !== undefined) {
      this.names = withNames(this.names, names);
      for (const changed of Object.keys(names)) this.#commits.set(parentOf(changed), this.operations.length);
    }
    for (const [changed, change] of numbered(files)) this.#change(changed, change, kind);
    if (kind === 'sync') {
      if (file !== undefined) this.#sync(file, range);
      this.#commit(this.#commits.get(file ?? path) ?? 0);
    } else if (kind === 'sync-all') {
      for (const each of this.#files.keys()) this.#sync(each, wholeFile);
      this.#commit(this.operations.length);
    }
  }

  /** Whether no power loss can undo any of the operation at this position. */
  isDurable(position: number): boolean {
    const { names, files } = itemAt(this.operations, position);
    if (names !== undefined && position >= this.#committed) return false;
    return numbered(files).every(([file]) => !this.file(file).unsynced.includes(position));
  }

  #change(file: FileId, change: Content, kind: FileOperation['kind']): void {
    const { current, synced, truncated, unsynced } = this.file(file);
    const isResized = change.size !== current.size;
    const isTruncation = isResized && kind !== 'write' && kind !== 'store';
    const hasEffect = isResized || numbered(change.pages).length > 0;
    if (isResized || !this.#files.has(file)) this.#commits.set(file, this.operations.length);
    this.#files.set(file, {
      current: withChange(current, change),
      previous: current,
      synced,
      truncated: isTruncation ? resized(truncated, change.size) : truncated,
      unsynced: hasEffect ? [...unsynced, this.operations.length - 1] : unsynced,
    });
  }

  #sync(file: FileId, range: ByteRange): void {
    const cached = this.file(file);
    const synced = writtenBack(cached.truncated, cached.current, range);
    const unsynced = cached.unsynced.filter((position) => {
      const { files = {} } = itemAt(this.operations, position);
      const { size, pages } = asserted(files[file], 'the file has a content');
      const isSizeStored = synced.size >= Math.min(size, cached.current.size);
      return !isSizeStored || numbered(pages).some(([page]) => !overlaps(range, page));
    });
    this.#files.set(file, { ...cached, synced, truncated: synced, unsynced });
    const time = this.times[file];
    if (time !== undefined) this.syncedTimes[file] = time;
  }

  #commit(count: number): void {
    for (; this.#committed < count; this.#committed++) {
      const names = this.operations[this.#committed]?.names;
      if (names !== undefined) this.durableNames = withNames(this.durableNames, names);
    }
  }
}

/** `stored` with the pages that `current` has in the range. A file grows only with its data. */
export function writtenBack(stored: Content, current: Content, range: ByteRange): Content {
  if (range.from >= current.size) return stored;
  if (range.from === 0 && range.to >= current.size && stored.size <= current.size) return current;
  const positions = changedPages(stored, current).filter((position) => overlaps(range, position));
  const end = Math.min(current.size, Math.ceil(range.to / pageSize) * pageSize);
  const pages = Object.fromEntries(positions.map((position) => [position, pageOf(current, position)]));
  return withChange(stored, { size: Math.max(stored.size, end), pages });
}

export const resized = (content: Content, size: number): Content =>
  size === content.size ? content : withChange(content, { size, pages: {} });

const clean = (content: Content): CachedFile => ({
  current: content,
  previous: content,
  synced: content,
  truncated: content,
  unsynced: [],
});
