/**
 * A node's files and folders: the simulated disk as a copy-on-write layer over the read-only image. Paths are absolute.
 *
 * The disk has only a flat list of files, so a folder is an empty file whose name ends in a slash, and a deleted entry
 * of the image is an empty file with the suffix `deleted`. A power loss keeps a prefix of the changes to that list.
 * Each operation below is therefore ordered so that every prefix shows either the old state or the new one.
 */
import { dirname, join } from 'node:path';
import { assertionFile } from '#harness/core/self-checks/assertions';
import type { SimDisk } from '../../disk/disk.ts';
import type { FileContent } from '../../disk/file-content.ts';
import { fail } from './errors.ts';
import type { Image, ImageEntry } from './image.ts';
import { isWithin } from './paths.ts';

export interface Entry {
  readonly kind: ImageEntry['kind'] | 'device';
  /** Set if the entry is on the simulated disk. */
  readonly stored?: FileContent;
  /** Set if the entry is in the image. */
  readonly original?: ImageEntry;
}

const devices = new Set([
  ...['null', 'zero', 'random', 'urandom', 'stdin', 'stdout', 'stderr'].map((name) => `/dev/${name}`),
  // Like a device, it gets no faults of the disk, and what is written to it leaves the machine.
  assertionFile,
]);
const deleted = '//deleted';
const nothing = new Uint8Array(0);

/** It is relative inside the application, so that it does not depend on the checkout's location. */
export const nameOnDisk = ({ workingFolder: root }: Image, path: string): string =>
  root !== '/' && isWithin(path, root) ? `.${path.slice(root.length)}` : path;

export class Tree {
  readonly image: Image;
  readonly #disk: SimDisk;
  #hasChanges = false;
  #hasChangedPackages = false;

  constructor(disk: SimDisk, image: Image) {
    this.image = image;
    this.#disk = disk;
    for (const name of disk.list()) this.#beforeChange(name);
  }

  nameOf(path: string): string {
    return nameOnDisk(this.image, path);
  }

  /** Whether the disk hides nothing of the image at this path, nor in any package if it is in one. False may be wrong. */
  isAsInImage(path: string): boolean {
    return !this.#hasChanges || (!this.#hasChangedPackages && path.includes('/node_modules/'));
  }

  /** Whether a file has been written or deleted at this path. */
  hides(path: string): boolean {
    return this.#disk.find(this.nameOf(path)) !== undefined || this.#isDeleted(path);
  }

  find(path: string, followsLinks = true): Entry | undefined {
    const name = this.nameOf(path);
    const file = this.#disk.find(name);
    if (file !== undefined) return { kind: 'file', stored: file };
    const folder = this.#disk.find(`${name}/`);
    if (folder !== undefined) return { kind: 'directory', stored: folder };
    if (devices.has(path)) return { kind: 'device' };
    const original = this.#findOriginal(path, followsLinks);
    return original && { kind: original.kind, original };
  }

  get(path: string, followsLinks = true): Entry {
    const entry = this.find(path, followsLinks);
    if (entry !== undefined) return entry;
    this.#checkParent(path);
    return fail('ENOENT');
  }

  /** The names in a folder, sorted. */
  list(path: string): string[] {
    if (this.get(path).kind !== 'directory') fail('ENOTDIR');
    const names = new Set(this.#findOriginal(path)?.kind === 'directory' ? this.image.list(path) : []);
    const prefix = path === '/' ? path : `${this.nameOf(path)}/`;
    for (const name of this.#disk.list()) {
      if (name.startsWith(prefix)) names.add(name.slice(prefix.length).split('/')[0] as string);
    }
    return [...names].filter((name) => name !== '' && this.find(join(path, name), false) !== undefined).sort();
  }

  create(path: string, kind: 'file' | 'directory'): FileContent {
    if (this.find(path, false) !== undefined) fail('EEXIST');
    this.#checkParent(path);
    return this.#store(path, kind);
  }

  /** Moves an entry of the image to the disk, where it can be changed. The copy is as durable as the original. */
  copyUp(path: string): FileContent {
    const { kind, stored } = this.get(path);
    if (stored !== undefined) return stored;
    if (kind === 'directory') return this.#store(path, kind);
    if (kind !== 'file') fail('EPERM');
    // Written directly: to the program the file already exists, so a full disk cannot leave half of it.
    const copy = this.#store(path, kind);
    copy.write(0, this.image.read(path));
    copy.settle(copy.mark());
    return copy;
  }

  remove(path: string, kind: 'file' | 'directory'): void {
    const entry = this.get(path, false);
    if ((entry.kind === 'directory') !== (kind === 'directory')) fail(kind === 'file' ? 'EISDIR' : 'ENOTDIR');
    if (entry.kind === 'device') fail('EPERM');
    if (this.image.mountPointOf(path) === path) fail('EBUSY');
    if (kind === 'directory' && this.list(path).length > 0) fail('ENOTEMPTY');
    this.#hideOriginal(path);
    if (entry.stored !== undefined) this.#disk.remove(this.#storedName(path, kind));
  }

  link(from: string, to: string): void {
    const { kind } = this.get(from);
    if (this.find(to, false) !== undefined) fail('EEXIST');
    this.#checkParent(to);
    if (this.image.mountPointOf(from) !== this.image.mountPointOf(dirname(to))) fail('EXDEV');
    if (kind !== 'file') fail('EPERM');
    this.copyUp(from);
    this.#beforeChange(to);
    this.#disk.link(this.nameOf(from), this.nameOf(to));
  }

  linkCountOf({ kind, stored }: Entry): number {
    if (kind === 'directory') return 2;
    const names = stored && this.#disk.linksTo(stored);
    return names === undefined ? 1 : names.length;
  }

  rename(from: string, to: string): void {
    const isFolder = this.get(from).kind === 'directory';
    this.#checkParent(to);
    if (this.image.mountPointOf(dirname(from)) !== this.image.mountPointOf(dirname(to))) fail('EXDEV');
    if (from === to) return;
    if ([from, to].some((path) => this.image.mountPointOf(path) === path)) fail('EBUSY');
    if (isWithin(to, from)) fail('EINVAL');
    const target = this.find(to, false);
    // Two links to one file both stay, as in rename(2).
    if (target?.stored !== undefined && target.stored === this.get(from).stored) return;
    if (target !== undefined && (target.kind === 'directory') !== isFolder) fail(isFolder ? 'ENOTDIR' : 'EISDIR');
    if (isFolder && target !== undefined && this.list(to).length > 0) fail('ENOTEMPTY');
    this.#move(from, to);
    // Moving a folder takes a step for each entry, and must not be undone in part.
    if (isFolder) this.#disk.settleDirectory();
  }

  #move(from: string, to: string): void {
    const kind = this.get(from).kind === 'directory' ? 'directory' : 'file';
    if (kind === 'directory') for (const name of this.list(from)) this.#move(join(from, name), join(to, name));
    this.copyUp(from);
    this.#hideOriginal(from);
    this.#beforeChange(to);
    this.#disk.rename(this.#storedName(from, kind), this.#storedName(to, kind));
  }

  #storedName(path: string, kind: 'file' | 'directory'): string {
    return kind === 'file' ? this.nameOf(path) : `${this.nameOf(path)}/`;
  }

  #store(path: string, kind: 'file' | 'directory'): FileContent {
    const name = this.#storedName(path, kind);
    this.#beforeChange(path);
    this.#disk.append(name, nothing);
    return this.#disk.find(name) as FileContent;
  }

  #findOriginal(path: string, followsLinks = true): ImageEntry | undefined {
    return this.#isDeleted(path) ? undefined : this.image.find(path, followsLinks);
  }

  #isDeleted(path: string): boolean {
    for (let each = path; each !== '/'; each = dirname(each)) {
      if (this.#disk.find(this.nameOf(each) + deleted) !== undefined) return true;
    }
    return false;
  }

  #hideOriginal(path: string): void {
    if (this.#findOriginal(path, false) === undefined) return;
    this.#beforeChange(path);
    this.#disk.append(this.nameOf(path) + deleted, nothing);
  }

  #beforeChange(path: string): void {
    if (this.image.isReadOnly(path)) fail('EROFS');
    this.#hasChanges = true;
    // Tools keep their caches in `node_modules/.cache`.
    this.#hasChangedPackages ||= /\/node_modules(?!\/\.cache|\/?$)/.test(path);
  }

  #checkParent(path: string): void {
    if (this.get(dirname(path)).kind !== 'directory') fail('ENOTDIR');
  }
}
