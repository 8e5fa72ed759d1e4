/** The file system as one process sees it: its working directory and its open files. */
import { constants } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { bytesUntilMidway } from '#harness/core/faults/crash-point';
import { assertionFile } from '#harness/core/self-checks/assertions';
import type { Random } from '#harness/core/util/random';
import type { FileContent } from '../../disk/file-content.ts';
import type { FileCall } from '../../programs/machine.ts';
import type { NodeProcess } from '../process.ts';
import { pathText } from './arguments.ts';
import { type Attributes, attributesOf, newAttributes, setAttributes } from './attributes.ts';
import { fail, systemCall } from './errors.ts';
import { isWithin } from './paths.ts';
import { passCrashPoint } from './stopped-call.ts';
import type { Entry, Tree } from './tree.ts';

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_DIRECTORY } = constants;

export interface OpenFile {
  /** Follows renames. After a deletion, another file may have this path. */
  path: string;
  entry: Entry;
  readonly flags: number;
  position: number;
  /** The bytes of a file in the image, once they have been read. */
  original?: Uint8Array;
}

const accessOf = (flags: number): number => flags & (O_WRONLY | O_RDWR);

export class FileSystem {
  readonly owner: NodeProcess;
  readonly tree: Tree;
  readonly random: Random;
  readonly #files = new Map<number, OpenFile>();

  constructor(owner: NodeProcess) {
    this.owner = owner;
    this.tree = owner.tree;
    this.random = owner.machine.random.split('files');
    for (const path of ['/dev/stdin', '/dev/stdout', '/dev/stderr']) this.open(path, O_RDWR, 0);
  }

  /** Runs the system call `syscall` on a path as the program gave it. `action` receives the absolute path. */
  atPath<T>(syscall: string, given: unknown, action: (path: string) => T): T {
    const text = pathText(given);
    return systemCall(syscall, [text], () => action(this.resolve(text)));
  }

  /** Runs the system call `syscall` on a file descriptor. */
  atFile<T>(syscall: string, fd: number, action: (file: OpenFile) => T): T {
    return systemCall(syscall, [], () => action(this.#files.get(fd) ?? fail('EBADF')));
  }

  resolve(path: string): string {
    return path === '' ? fail('ENOENT') : resolve(this.owner.process.cwd(), path);
  }

  create(path: string, kind: 'file' | 'directory', mode: number): void {
    const { owner, tree } = this;
    this.#requireSpace(0);
    const identity = `${tree.nameOf(path)} ${this.random.unit()}`;
    const attributes = newAttributes(identity, mode & ~0o022, globalThis.Date.now());
    Object.assign(attributes, { uid: owner.process.getuid?.() ?? 0, gid: owner.process.getgid?.() ?? 0 });
    this.#perform({ call: 'create', file: tree.nameOf(path) }, () =>
      setAttributes(tree.create(path, kind), attributes),
    );
    this.#touchFolderOf(path);
  }

  remove(path: string, kind: 'file' | 'directory'): void {
    const stored = this.owner.machine.disk.find(this.tree.nameOf(path));
    const hasOtherNames = stored !== undefined && this.tree.linkCountOf({ kind, stored }) > 1;
    this.#perform({ call: 'remove', operation: 'remove', file: this.tree.nameOf(path) }, () =>
      this.tree.remove(path, kind),
    );
    if (hasOtherNames) this.change({ kind, stored }, {});
    this.#touchFolderOf(path);
  }

  /** Copies an entry of the image to the disk, with its attributes, and points its open files at the copy. */
  copyUp(path: string): Entry {
    const before = this.tree.get(path);
    if (before.stored !== undefined) return before;
    const entry = { kind: before.kind, stored: this.tree.copyUp(path) };
    this.#requireSpace(entry.stored.length());
    setAttributes(entry.stored, attributesOf(before, this.tree.nameOf(path)));
    for (const file of this.#files.values()) if (file.path === path && file.entry.original) file.entry = entry;
    return entry;
  }

  change(entry: Entry, changes: Partial<Attributes>): void {
    Object.assign(attributesOf(entry, ''), { ctimeMs: globalThis.Date.now() }, changes);
  }

  link(from: string, to: string): void {
    if (this.tree.get(from).kind === 'file' && !this.tree.image.isReadOnly(from)) this.copyUp(from);
    this.#perform({ call: 'create', file: this.tree.nameOf(to) }, () => this.tree.link(from, to));
    this.change(this.tree.get(to), {});
    this.#touchFolderOf(to);
  }

  rename(from: string, to: string): void {
    const moved = [...this.#files.values()].filter(({ path }) => isWithin(path, from));
    for (const path of [from, ...moved.map((file) => file.path)]) if (this.tree.find(path)) this.copyUp(path);
    this.#perform({ call: 'rename', operation: 'rename', file: this.tree.nameOf(to) }, () =>
      this.tree.rename(from, to),
    );
    for (const file of moved) file.path = to + file.path.slice(from.length);
    for (const path of [from, to]) this.#touchFolderOf(path);
  }

  open(path: string, flags: number, mode: number): number {
    const isNew = this.tree.find(path) === undefined;
    if (flags & O_CREAT && (isNew || flags & O_EXCL)) this.create(path, 'file', mode);
    let entry = this.tree.get(path);
    const isWritable = accessOf(flags) !== O_RDONLY;
    if (entry.kind === 'directory' && isWritable) fail('EISDIR');
    if (entry.kind !== 'directory' && flags & O_DIRECTORY) fail('ENOTDIR');
    if (entry.kind === 'file' && isWritable) entry = this.copyUp(path);
    const file = { path, entry, flags, position: 0 };
    if (entry.kind === 'file' && isWritable && flags & O_TRUNC && !isNew) this.truncate(file, 0);
    let fd = 0;
    while (this.#files.has(fd)) fd++;
    this.#files.set(fd, file);
    return fd;
  }

  close(fd: number): void {
    this.atFile('close', fd, () => this.#files.delete(fd));
  }

  /** Returns at most `length` bytes. Without a position, it reads at the current one and advances it. */
  read(file: OpenFile, length: number, position: number | undefined): Uint8Array {
    const { kind, stored } = file.entry;
    if (accessOf(file.flags) === O_WRONLY) fail('EBADF');
    if (kind === 'directory') fail('EISDIR');
    if (kind === 'device') return this.#readDevice(file.path, length);
    const start = position ?? file.position;
    this.owner.machine.spared.read(stored, start, length);
    if (stored === undefined) file.original ??= this.tree.image.read(file.path);
    const bytes = stored?.read(start, start + length) ?? (file.original as Uint8Array).subarray(start, start + length);
    if (position === undefined) file.position += bytes.length;
    return bytes;
  }

  write(file: OpenFile, bytes: Uint8Array, position: number | undefined): void {
    if (accessOf(file.flags) === O_RDONLY) fail('EBADF');
    const { stored } = file.entry;
    if (stored === undefined) {
      const stream = file.path.slice('/dev/'.length);
      if (stream === 'stdout' || stream === 'stderr') this.owner.machine.print(stream, Buffer.from(bytes).toString());
      if (file.path === assertionFile) this.owner.machine.writeAssertions(bytes);
      return;
    }
    this.#requireSpace(bytes.length);
    // Linux ignores the position in append mode.
    const offset = file.flags & O_APPEND ? stored.length() : (position ?? file.position);
    const name = this.storedName(file);
    if (name === undefined) stored.write(offset, bytes);
    else this.#writeToDisk(name, offset, bytes);
    this.owner.machine.spared.wrote(stored, offset, bytes.length);
    if (position === undefined) file.position = offset + bytes.length;
    this.change(file.entry, { mtimeMs: globalThis.Date.now() });
  }

  truncate(file: OpenFile, length: number): void {
    if (accessOf(file.flags) === O_RDONLY || file.entry.kind !== 'file') fail('EINVAL');
    const name = this.storedName(file);
    if (name === undefined) (file.entry.stored as FileContent).truncate(length);
    else
      this.#perform({ call: 'truncate', operation: 'truncate', file: name }, () =>
        this.owner.machine.disk.truncate(name, length),
      );
    this.owner.machine.spared.wrote(file.entry.stored, length);
    this.change(file.entry, { mtimeMs: globalThis.Date.now() });
  }

  /** The name of an open file on the disk, unless it has none left or is only in the image. */
  storedName({ path, entry }: OpenFile): string | undefined {
    const name = this.tree.nameOf(path);
    const { disk } = this.owner.machine;
    if (entry.stored === undefined) return undefined;
    return disk.find(name) === entry.stored ? name : disk.linksTo(entry.stored)?.[0];
  }

  #requireSpace(bytes: number): void {
    this.owner.machine.limits.requireSpace(bytes, () =>
      [...this.#files.values()].flatMap(({ entry }) => entry.stored ?? []),
    );
  }

  #perform(call: FileCall, change: () => void): void {
    passCrashPoint(this.owner.machine, call, { after: change });
    change();
  }

  #writeToDisk(file: string, offset: number, bytes: Uint8Array): void {
    const { machine } = this.owner;
    const operation = offset === machine.disk.lengthOf(file) ? 'append' : 'write';
    const write = (): void => machine.disk.write(file, offset, bytes);
    const midway = (): void =>
      machine.disk.write(file, offset, bytes.subarray(0, bytesUntilMidway(offset, bytes.length)));
    passCrashPoint(machine, { call: 'write', operation, file }, { midway, after: write });
    write();
  }

  /** A folder of the image keeps its time. */
  #touchFolderOf(path: string): void {
    const stored = this.owner.machine.disk.find(`${this.tree.nameOf(dirname(path))}/`);
    if (stored !== undefined) this.change({ kind: 'directory', stored }, { mtimeMs: globalThis.Date.now() });
  }

  #readDevice(path: string, length: number): Uint8Array {
    const isRandom = path.endsWith('random');
    if (!isRandom && path !== '/dev/zero') return new Uint8Array(0);
    if (!Number.isFinite(length))
      this.owner.refuse(`fs.readFile on the endless ${path}`, 'Read a fixed number of bytes.');
    return Uint8Array.from({ length }, () => (isRandom ? this.random.int(0, 255) : 0));
  }
}
