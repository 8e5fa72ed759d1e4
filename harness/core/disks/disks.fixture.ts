/** Builds traces of whole pages, and says which disks the model allows after one. */
import type { Random } from '../util/random.ts';
import {
  type Content,
  type Disk,
  type Entry,
  type FileId,
  type FileOperation,
  type FileTrace,
  type Names,
  pageOf,
  pageSize,
  withNames,
  zeroPage,
} from './disk.ts';
import { PageCache } from './page-cache.ts';

const folder: Entry = { mode: 0o700, uid: 0, gid: 0 };

export const upTo = (length: number): number[] => Array.from({ length }, (_, index) => index);

export class TraceBuilder implements FileTrace {
  readonly initial: Disk = { names: { '.': folder }, files: {} };
  readonly cache = new PageCache(this.initial);
  readonly operations = this.cache.operations;
  #ids = 0;

  create(path: string): this {
    const file = ++this.#ids;
    return this.#add({
      kind: 'open',
      path,
      file,
      names: { [path]: { ...folder, file } },
      files: { [file]: { size: 0, pages: {} } },
    });
  }

  /** Positions and lengths are in pages. */
  write(path: string, position: number, length = 1): this {
    const file = this.#fileOf(path);
    const range = { from: position * pageSize, to: (position + length) * pageSize };
    const pages = Object.fromEntries(upTo(length).map((index) => [position + index, ++this.#ids]));
    const size = Math.max(this.cache.file(file).current.size, range.to);
    return this.#add({ kind: 'write', path, file, range, files: { [file]: { size, pages } } });
  }

  truncate(path: string, length: number): this {
    const file = this.#fileOf(path);
    return this.#add({ kind: 'truncate', path, file, files: { [file]: { size: length * pageSize, pages: {} } } });
  }

  rename = (from: string, path: string): this =>
    this.#add({
      kind: 'rename',
      path,
      file: this.#fileOf(from),
      names: { [from]: null, [path]: this.cache.names[from] as Entry },
    });

  remove = (path: string): this =>
    this.#add({ kind: 'remove', path, file: this.#fileOf(path), names: { [path]: null } });

  sync = (path: string, more: Pick<FileOperation, 'range'> = {}): this =>
    this.#add({ kind: 'sync', path, ...(path !== '.' && { file: this.#fileOf(path) }), ...more });

  send = (): this => this.#add({ kind: 'send', path: '.' });

  #fileOf = (path: string): FileId => this.cache.names[path]?.file as FileId;

  #add(operation: Omit<FileOperation, 'at'>): this {
    this.cache.apply({ at: this.operations.length + 1, ...operation });
    return this;
  }
}

/** On two names, and files of two pages. */
export function randomTrace(random: Random, length: number): TraceBuilder {
  const trace = new TraceBuilder();
  while (trace.operations.length < length) {
    const [path, other] = random.shuffle(['./a', './b']) as [string, string];
    const changes = [
      () => trace.write(path, random.int(0, 1)),
      () => trace.write(path, 0, 2),
      () => trace.truncate(path, random.int(0, 2)),
      () => trace.sync(path),
      () => trace.sync(random.pick([path, '.'])),
      () => (random.chance(0.7) ? trace.rename(path, other) : trace.remove(path)),
    ];
    if (path in trace.cache.names) random.pick(changes)();
    else trace.create(path);
  }
  return trace;
}

/** Whether a power loss can leave this disk: what the cache calls durable, with any of the rest. Files are matched by their paths. */
export function allows(cache: PageCache, { names, files }: Disk): boolean {
  const pending = cache.operations.filter((_, position) => !cache.isDurable(position));
  const possibleNames = [cache.durableNames];
  for (const operation of pending) possibleNames.push(withNames(possibleNames.at(-1) as Names, operation.names));
  return possibleNames
    .filter((possible) => Object.keys(possible).sort().join() === Object.keys(names).sort().join())
    .some((possible) =>
      Object.entries(possible).every(
        ([path, { file }]) =>
          file === undefined || allowsContent(cache, file, files[names[path]?.file as FileId] as Content),
      ),
    );
}

function allowsContent(cache: PageCache, file: FileId, content: Content): boolean {
  const { synced, unsynced } = cache.file(file);
  const changes = unsynced.map((position) => cache.operations[position]?.files?.[file] as Content);
  const sizes = [synced, ...changes].map(({ size }) => size);
  if (content.size < Math.min(...sizes) || content.size > Math.max(...sizes)) return false;
  return upTo(content.size / pageSize).every((position) => {
    const later = changes.map(({ size, pages }) => (position * pageSize < size ? pages[position] : zeroPage));
    return [pageOf(synced, position), ...later].includes(pageOf(content, position));
  });
}
