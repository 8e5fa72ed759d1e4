/** Files that a program finds at its start: an image, a mount, or files that the simulator makes up. A layer never changes. */
import { closeSync, openSync, readSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { FileType } from '../abi.ts';

/** Paths start at the layer's root, `/`. They have no `..`, and lead through no link. */
export interface Layer {
  find(path: string): Entry | undefined;
  list(path: string): readonly string[];
}

export interface Entry {
  /** The type and the permissions. */
  readonly mode: number;
  readonly uid?: number;
  readonly gid?: number;
  /** In seconds since 1970. Default: a day before the simulation starts. */
  readonly modified?: number;
  /** Of a symbolic link. */
  readonly target?: string;
  readonly data?: HostRange | Uint8Array;
  readonly device?: 'null' | 'zero' | 'random' | 'full' | 'terminal';
  /** In `/proc`: computes the contents whenever they are read from the start. */
  readonly generate?: () => string;
  /** In `/proc`: writes succeed, and have no effect. */
  readonly ignoresWrites?: boolean;
  /** For what only the kernel has, such as a pipe: a descriptor that refers to it. */
  readonly descriptor?: { readonly process: number; readonly number: number };
}

/** A part of a real file. It starts at a page boundary, so that it can be mapped. */
export interface HostRange {
  readonly file: string;
  readonly offset: number;
  readonly length: number;
}

export const folderEntry: Entry = { mode: FileType.folder | 0o755 };
export const textEntry = (text: string, permissions = 0o644): Entry => ({
  mode: FileType.file | permissions,
  data: Buffer.from(text),
});
export const generatedEntry = (generate: () => string): Entry => ({ mode: FileType.file | 0o444, generate });
export const linkEntry = (target: string): Entry => ({ mode: FileType.link | 0o777, target });

/** A layer with these entries, and the folders above them. */
export function layerOf(given: Readonly<Record<string, Entry>>): Layer {
  const entries = new Map(Object.entries({ '/': folderEntry, ...given }));
  const names = new Map<string, string[]>();
  // The loop also visits the folders that it adds.
  for (const path of entries.keys()) {
    if (path === '/') continue;
    const parent = dirname(path);
    if (!entries.has(parent)) entries.set(parent, folderEntry);
    if (!names.has(parent)) names.set(parent, []);
    names.get(parent)?.push(basename(path));
  }
  return { find: (path) => entries.get(path), list: (path) => names.get(path) ?? [] };
}

const keptOpen = new Map<string, number>();

/** For a file that has the contents of many entries. It is closed when the thread ends. */
export function keepOpen(file: string): void {
  keptOpen.getOrInsertComputed(file, () => openSync(file, 'r'));
}

export function readEntry({ data = new Uint8Array(0) }: Entry, offset = 0, size = data.length): Uint8Array {
  if (data instanceof Uint8Array) return data.subarray(offset, offset + size);
  const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(size, data.length - offset)));
  if (bytes.length === 0) return bytes;
  const kept = keptOpen.get(data.file);
  const descriptor = kept ?? openSync(data.file, 'r');
  try {
    return bytes.subarray(0, readSync(descriptor, bytes, 0, bytes.length, data.offset + offset));
  } finally {
    if (kept === undefined) closeSync(descriptor);
  }
}
