/** The results of `stat`. Nothing in them comes from the real disk except a file's size and whether it is executable. */
import { createHash } from 'node:crypto';
import { constants, Stats, statSync } from 'node:fs';
import type { FileContent } from '../../disk/file-content.ts';
import type { Entry, Tree } from './tree.ts';

export interface Attributes {
  readonly ino: number;
  /** The permission bits. */
  mode: number;
  uid: number;
  gid: number;
  atimeMs: number;
  mtimeMs: number;
  ctimeMs: number;
  readonly birthtimeMs: number;
}

/** Attributes stay with the contents, so they follow a rename and survive a restart. */
const stored = new WeakMap<FileContent, Attributes>();

/** The time of every file in the image. */
const imageTime = Date.UTC(2020, 0, 1);

const typeBits = {
  file: constants.S_IFREG,
  directory: constants.S_IFDIR,
  symlink: constants.S_IFLNK,
  device: constants.S_IFCHR,
};

/** `identity` determines the inode number. */
export function newAttributes(identity: string, mode: number, time: number): Attributes {
  const ino = createHash('sha1').update(identity).digest().readUIntBE(0, 5);
  return { ino, mode, uid: 0, gid: 0, atimeMs: time, mtimeMs: time, ctimeMs: time, birthtimeMs: time };
}

export function setAttributes(content: FileContent, attributes: Attributes): void {
  stored.set(content, attributes);
}

export function attributesOf(entry: Entry, name: string): Attributes {
  const known = entry.stored && stored.get(entry.stored);
  if (known !== undefined) return known;
  const isExecutable = entry.original?.isExecutable ?? entry.kind === 'directory';
  const initial = newAttributes(name, isExecutable ? 0o755 : 0o644, imageTime);
  if (entry.stored !== undefined) stored.set(entry.stored, initial);
  return initial;
}

export function statsOf(tree: Tree, entry: Entry, path: string, isBigInt = false): Stats {
  const { ino, mode, uid, gid, ...times } = attributesOf(entry, tree.nameOf(path));
  const isFolder = entry.kind === 'directory';
  const size = isFolder ? 4096 : (entry.stored?.length() ?? entry.original?.size ?? 0);
  const numbers = {
    dev: 1,
    mode: typeBits[entry.kind] | mode,
    nlink: tree.linkCountOf(entry),
    uid,
    gid,
    rdev: 0,
    blksize: 4096,
    ino,
    size,
    blocks: Math.ceil(size / 4096) * 8,
    ...times,
  };
  // Node.js does not export the class of `{ bigint: true }`.
  const stats = Object.create(isBigInt ? Object.getPrototypeOf(statSync('/', { bigint: true })) : Stats.prototype);
  for (const [key, value] of Object.entries(numbers)) stats[key] = isBigInt ? BigInt(Math.floor(value)) : value;
  for (const [key, value] of Object.entries(times)) {
    if (isBigInt) stats[key.replace('Ms', 'Ns')] = BigInt(Math.round(value * 1000)) * 1000n;
    stats[key.replace('Ms', '')] = new globalThis.Date(Math.round(value));
  }
  return stats;
}
