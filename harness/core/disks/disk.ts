/** A data folder and its changes, as plain data. The fault agent has the bytes, and gives equal pages the same number. */
import type { Nanos } from '../model/types.ts';

/** Linux writes files back in pages of this many bytes. */
export const pageSize = 4096;

export type PageId = number;
export const zeroPage: PageId = 0;

/** Counts the files in the order of their creation. A file keeps it when it is renamed. */
export type FileId = number;

export interface Content {
  readonly size: number;
  /** By their position in the file. A missing page has only zeros. */
  readonly pages: Readonly<Record<number, PageId>>;
}

/** A file, a symbolic link with its `target`, or else a folder. */
export interface Entry {
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly file?: FileId;
  readonly target?: string;
}

/** By path, such as `./wal/1.log`. The data folder itself is `.`. */
export type Names = Readonly<Record<string, Entry>>;

/** When each file was last modified, in milliseconds since 1970. */
export type Times = Readonly<Record<FileId, number>>;

export interface Disk {
  readonly names: Names;
  readonly files: Readonly<Record<FileId, Content>>;
  /** The modification times. A file that has none here counts as new. */
  readonly times?: Times;
}

/** Up to but not including `to`. */
export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

export const wholeFile: ByteRange = { from: 0, to: Number.MAX_SAFE_INTEGER };

export interface Changes {
  /** Null for a name that is gone. */
  readonly names?: Readonly<Record<string, Entry | null>>;
  /** The new size of each changed file, and its changed pages. */
  readonly files?: Disk['files'];
  readonly times?: Times;
}

export const callsOnNames = ['open', 'mkdir', 'link', 'rename', 'remove', 'chmod', 'truncate'] as const;

/** The kinds of system calls in a trace. `send` is a write to a socket, which may be an answer. */
export const recordedCalls = [...callsOnNames, 'write', 'allocate', 'sync', 'sync-all', 'send'] as const;
export type RecordedCall = (typeof recordedCalls)[number];

export interface FileOperation extends Changes {
  /** When it had been performed. */
  readonly at: Nanos;
  /** `store` is a change without a system call, as through a mapping. */
  readonly kind: RecordedCall | 'store';
  readonly path: string;
  readonly file?: FileId;
  /** Of a write, or of a sync of a part of a file. */
  readonly range?: ByteRange;
  /** Only if a full disk has refused the operation, or a part of it: the bytes that it still took. */
  readonly written?: number;
}

export interface FileTrace {
  /** All of it is durable. */
  readonly initial: Disk;
  readonly operations: readonly FileOperation[];
}

export const emptyFile: Content = { size: 0, pages: {} };

export const pageOf = ({ pages }: Content, position: number): PageId => pages[position] ?? zeroPage;

export const overlaps = ({ from, to }: ByteRange, position: number): boolean =>
  position * pageSize < to && from < (position + 1) * pageSize;

/** The entries of a record whose keys are numbers, in ascending order. */
export const numbered = <Value>(record: Readonly<Record<number, Value>> = {}): [number, Value][] =>
  Object.entries(record).map(([key, value]) => [Number(key), value]);

/** The positions within `after` at which the two differ. */
export const changedPages = (before: Content, after: Content): number[] =>
  numbered({ ...before.pages, ...after.pages })
    .map(([position]) => position)
    .filter((position) => position * pageSize < after.size && pageOf(before, position) !== pageOf(after, position));

export function withChange(content: Content, { size, pages }: Content): Content {
  const all = numbered({ ...content.pages, ...pages });
  const kept = all.filter(([position, page]) => page !== zeroPage && position * pageSize < size);
  return { size, pages: Object.fromEntries(kept) };
}

export function withNames(names: Names, changes: Changes['names']): Names {
  const all = Object.entries({ ...names, ...changes });
  return Object.fromEntries(all.filter((entry): entry is [string, Entry] => entry[1] !== null));
}

export const filesIn = (names: Names): FileId[] => [...new Set(Object.values(names).flatMap(({ file }) => file ?? []))];

export const pathOfFile = (names: Names, file: FileId): string | undefined =>
  Object.keys(names).find((path) => names[path]?.file === file);

export const parentOf = (path: string): string => path.replace(/\/[^/]*$/, '');

export const diskOf = (names: Names, contentOf: (file: FileId) => Content, times: Times = {}): Disk => ({
  names,
  times,
  files: Object.fromEntries(filesIn(names).map((file) => [file, contentOf(file)])),
});
