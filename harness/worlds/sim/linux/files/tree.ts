/**
 * The directory tree of one container, which lasts for the whole run. The files that the program writes overlay the
 * mounted layers. Files in the data folder are on the machine's disk. All others are on a second disk that gets no
 * faults, as on containers.
 *
 * A disk has only files, by their whole paths. A folder or a link is an empty file whose inode says what it is. A file
 * from `O_TMPFILE` has a name with two slashes in a row, to which no path leads.
 */
import { basename, dirname } from 'node:path';
import { createDisk, type SimDisk } from '../../disk/disk.ts';
import type { FileContent } from '../../disk/file-content.ts';
import type { SparseBytes } from '../../disk/sparse-bytes.ts';
import { isWithin } from '../../node/fs/paths.ts';
import { passCrashPoint } from '../../node/fs/stopped-call.ts';
import { diskDefaults } from '../../options.ts';
import type { FileCall, Machine } from '../../programs/machine.ts';
import { createScheduler } from '../../scheduler.ts';
import { Errno, FileType, isFolder, isPipe, typeOf } from '../abi.ts';
import { type Entry, readEntry } from '../image/layer.ts';
import { Mounted } from '../image/mounted.ts';
import { systemMounts } from '../image/system-files.ts';
import type { LinuxOptions } from '../options.ts';
import { type FileSystem, fileSystems } from './file-systems.ts';
import { Inode } from './inode.ts';
import { childOf } from './walk.ts';

const isHidden = (path: string): boolean => path.includes('//');

const layersOf = (
  machine: Machine,
  { mounts, dataFolder, workingFolder, hostname }: LinuxOptions,
  cpus: number,
): Mounted =>
  new Mounted(
    [...systemMounts(hostname ?? machine.id, machine.address, cpus, !machine.lookups.hidesOwnName()), ...mounts],
    [workingFolder, dataFolder ?? '/'],
  );

/** How a container's files differ from its layers. Nothing changes it, so many runs can begin with it. */
export interface SavedTree {
  readonly stored: readonly SavedFile[];
  readonly originals: readonly (readonly [path: string, inode: Inode | undefined])[];
  readonly lastNumber: number;
}

interface SavedFile {
  /** Several for hard links. */
  readonly paths: readonly string[];
  readonly inode: Inode;
  readonly bytes: SparseBytes;
}

export class Tree {
  readonly dataFolder: string | undefined;
  /** Is called when a name outside the data folder changes. */
  onOtherNameChange: (() => void) | undefined;
  private machine: Machine;
  private layers: Mounted;
  private readonly otherDisk: SimDisk;
  private startFolder: string;
  private hidesOwnName: boolean;
  private readonly stored = new WeakMap<FileContent, Inode>();
  /** The inodes of the layers. Undefined hides an entry that has been removed, or moved to a disk. */
  private readonly originals = new Map<string, Inode | undefined>();
  private lastNumber = 1;
  private lossesAtStart = 0;

  constructor(machine: Machine, options: LinuxOptions, cpus: number, saved?: SavedTree) {
    const { dataFolder, workingFolder } = options;
    this.machine = machine;
    this.layers = layersOf(machine, options, cpus);
    this.hidesOwnName = machine.lookups.hidesOwnName();
    this.otherDisk = createDisk(createScheduler(), machine.random.split('other files'), diskDefaults);
    this.startFolder = this.layers.realPath(workingFolder);
    this.dataFolder = dataFolder && this.layers.realPath(dataFolder);
    if (saved !== undefined) this.restore(saved);
    else if (this.dataFolder !== undefined) this.storeChildren(this.dataFolder);
    machine.disk.settleDirectory();
  }

  /** No file may be open. */
  save(): SavedTree {
    const paths = [...this.machine.disk.list(), ...this.otherDisk.list()];
    const byContent = Map.groupBy(paths, (path) => this.diskOf(path).find(path) as FileContent);
    return {
      stored: [...byContent].map(([content, own]) => ({
        paths: own,
        inode: (this.stored.get(content) as Inode).copy(),
        bytes: content.snapshot(),
      })),
      originals: [...this.originals].map(([path, inode]) => [path, inode?.copy()]),
      lastNumber: this.lastNumber,
    };
  }

  private restore({ stored, originals, lastNumber }: SavedTree): void {
    for (const { paths, inode: model, bytes } of stored) {
      const [path = '', ...links] = paths;
      const disk = this.diskOf(path);
      disk.write(path, 0, new Uint8Array());
      for (const link of links) disk.link(path, link);
      const inode = model.copy();
      inode.content = disk.find(path) as FileContent;
      inode.content.restore(bytes);
      this.stored.set(inode.content, inode);
    }
    for (const [path, inode] of originals) {
      // The files that describe the machine depend on the run.
      const entry = this.layers.find(path);
      if (entry !== undefined) this.originals.set(path, inode?.copy(entry));
    }
    this.otherDisk.settleDirectory();
    this.lastNumber = lastNumber;
  }

  /**
   * Begins a start of the program. As in a restarted container, the files that were only in memory are gone.
   *
   * @param isRecreated then only the data folder and the writable mounts keep their files
   */
  attach(machine: Machine, options: LinuxOptions, cpus: number, isRecreated: boolean): void {
    this.machine = machine;
    if (isRecreated || this.hidesOwnName !== machine.lookups.hidesOwnName()) {
      this.layers = layersOf(machine, options, cpus);
      this.hidesOwnName = machine.lookups.hidesOwnName();
      this.originals.delete('/etc/hosts');
    }
    if (isRecreated) this.keepOnlyVolumes(options);
    for (const path of this.otherDisk.list()) if (isWithin(path, '/dev')) this.otherDisk.remove(path);
    for (const path of machine.disk.list()) if (isHidden(path)) machine.disk.discard(path);
    if (machine.disk.losses() > this.lossesAtStart && this.dataFolder !== undefined) this.spareOtherFiles();
    this.lossesAtStart = machine.disk.losses();
  }

  private keepOnlyVolumes(options: LinuxOptions): void {
    this.startFolder = this.layers.realPath(options.workingFolder);
    const volumes = options.mounts.filter(({ at, isReadOnly }) => at !== '/' && !isReadOnly).map(({ at }) => at);
    const isKept = (path: string): boolean => this.isData(path) || volumes.some((at) => isWithin(path, at));
    for (const path of this.otherDisk.list()) if (!isKept(path)) this.otherDisk.remove(path);
    for (const path of this.originals.keys()) if (!isKept(path)) this.originals.delete(path);
  }

  /** The wall clock, in nanoseconds since 1970. */
  now(): bigint {
    const { epochMs, now } = this.machine.clock;
    return BigInt(epochMs) * 1_000_000n + BigInt(Math.round(now()));
  }

  nextNumber(): number {
    return ++this.lastNumber;
  }

  workingFolder(): Inode {
    return this.find(this.startFolder) ?? (this.find('/') as Inode);
  }

  isData(path: string): boolean {
    const { dataFolder } = this;
    // This is `isWithin` without a new string, since it runs for each name of each path.
    if (dataFolder === undefined || !path.startsWith(dataFolder)) return false;
    return path.length === dataFolder.length || path[dataFolder.length] === '/' || dataFolder === '/';
  }

  /** The container's other mounts are part of the root, so a name can move between them. */
  fileSystemOf(path: string): FileSystem {
    if (this.isData(path)) return fileSystems.data;
    return (
      [fileSystems.proc, fileSystems.sys, fileSystems.dev].find(({ at }) => isWithin(path, at)) ?? fileSystems.root
    );
  }

  isMountPoint(path: string): boolean {
    return path === this.dataFolder || this.layers.mountOf(path)?.at === path;
  }

  diskOf(path: string): SimDisk {
    return this.isData(path) ? this.machine.disk : this.otherDisk;
  }

  otherContents(): readonly FileContent[] {
    return this.otherDisk.contents();
  }

  find(path: string): Inode | undefined {
    const content = this.diskOf(path).find(path);
    const inode = content === undefined ? this.findOriginal(path) : this.stored.get(content);
    if (inode !== undefined) inode.lastPath = path;
    return inode;
  }

  /** Whether the program has looked up a file of the layers below this path. */
  hasFoundFileIn(at: string): boolean {
    return [...this.originals].some(([path, inode]) => inode !== undefined && !isFolder(inode) && isWithin(path, at));
  }

  list(folder: string): string[] {
    const stored = this.diskOf(folder).namesIn(folder);
    const originals = this.layers.list(folder).filter((name) => this.findOriginal(childOf(folder, name)));
    return [...stored.map((path) => basename(path)), ...originals].sort();
  }

  /** Quicker than `list`, but it may have names that were removed. */
  possibleNamesIn(folder: string): string[] {
    const stored = this.diskOf(folder).namesIn(folder);
    return [...stored.map((path) => basename(path)), ...this.layers.list(folder)];
  }

  /** One of the inode's names, or undefined if it has been removed. */
  pathOf({ lastPath, content }: Inode): string | undefined {
    if (content === undefined) return lastPath;
    const disk = this.diskOf(lastPath);
    return disk.find(lastPath) === content ? lastPath : disk.linksTo(content)?.[0];
  }

  /** Like `pathOf`, but only a path that a program can use. */
  visiblePathOf(inode: Inode): string | undefined {
    const path = this.pathOf(inode);
    return path === undefined || isHidden(path) ? undefined : path;
  }

  linkCount(inode: Inode): number {
    if (this.visiblePathOf(inode) === undefined) return 0;
    // A folder has a link count of 1, as on btrfs. Programs take that to mean that subfolders are not counted.
    return (inode.content && this.diskOf(inode.lastPath).linksTo(inode.content)?.length) ?? 1;
  }

  /** @throws Errno if a mount or a fault has made the path read-only */
  requireWritable(path: string): void {
    const hasFault = this.diskOf(path)
      .faults()
      .some(({ kind }) => kind === 'disk-read-only');
    if (hasFault || this.isMountedReadOnly(path)) throw new Errno('EROFS');
  }

  create(path: string, entry: Entry): Inode {
    const inode = new Inode(this.nextNumber(), path, entry);
    inode.touch(this.now());
    inode.accessed = inode.modified;
    this.changeNames({ call: 'create', file: path }, () => this.store(inode));
    return inode;
  }

  /** Creates a file without a name on the disk of a folder. Unless it gets one, it ends with its last descriptor. */
  createUnnamed(folder: string, entry: Entry): Inode {
    const inode = this.create(`${folder}//#${this.lastNumber + 1}`, entry);
    inode.onLastClose = () => {
      const path = this.pathOf(inode);
      if (path !== undefined && isHidden(path)) this.diskOf(path).discard(path);
    };
    return inode;
  }

  link(inode: Inode, to: string): void {
    const from = this.pathOf(inode);
    if (from === undefined || (isHidden(from) && !inode.isLinkable)) throw new Errno('ENOENT');
    this.prepareMove(from, to);
    this.changeNames({ call: 'link', file: to }, (disk) =>
      isHidden(from) ? disk.rename(from, to) : disk.link(from, to),
    );
    if (isHidden(from)) inode.lastPath = to;
    inode.changed = this.now();
  }

  rename(from: string, to: string): void {
    this.prepareMove(from, to);
    this.storeAll(to);
    const inode = this.find(from) as Inode;
    this.changeNames({ call: 'rename', operation: 'rename', file: to }, (disk) => {
      disk.rename(from, to, isFolder(inode));
      this.learnNames(to);
    });
    inode.changed = this.now();
    this.find(dirname(from))?.touch(this.now());
  }

  exchange(one: string, other: string): void {
    this.prepareMove(one, other);
    this.prepareMove(other, one);
    this.changeNames({ call: 'rename', operation: 'rename', file: other }, (disk) => {
      disk.exchange(one, other);
      for (const path of [one, other]) this.learnNames(path);
    });
    this.find(dirname(one))?.touch(this.now());
  }

  remove(path: string): void {
    this.storeAll(path);
    const inode = this.find(path) as Inode;
    this.changeNames({ call: 'remove', operation: 'remove', file: path }, (disk) => disk.remove(path));
    inode.changed = this.now();
  }

  /** Moves an inode of a layer to a disk, where it can be changed. */
  store(inode: Inode): void {
    if (inode.content !== undefined) return;
    const path = inode.lastPath;
    const disk = this.diskOf(path);
    this.machine.limits.requireSpace(inode.size(), () => this.otherContents());
    disk.write(path, 0, readEntry(inode.original));
    disk.settle(path);
    inode.content = disk.find(path) as FileContent;
    this.stored.set(inode.content, inode);
    if (this.originals.has(path)) this.originals.set(path, undefined);
  }

  /**
   * Makes a change, unless the program is to crash at it.
   *
   * @throws StoppedCall at a crash point
   */
  change(call: FileCall, after: () => void, midway: () => void = () => {}): void {
    if (this.isData(call.file)) passCrashPoint(this.machine, call, { after, midway });
    after();
  }

  /** Lets open files learn their new names. */
  private learnNames(path: string): void {
    const inode = this.find(path);
    if (inode === undefined || !isFolder(inode)) return;
    for (const child of [path, `${path}/`].flatMap((folder) => this.diskOf(path).namesIn(folder)))
      this.learnNames(child);
  }

  private spareOtherFiles(): void {
    const paths = this.otherDisk.list();
    const parents = new Set(paths.map((path) => dirname(path)));
    for (const path of paths) {
      const inode = this.stored.get(this.otherDisk.find(path) as FileContent);
      if (inode?.content === undefined || !inode.isChanged || typeOf(inode) === FileType.socket || isPipe(inode))
        continue;
      // A listing proves no use of a log, because log rotation lists those too.
      // Nor does it for a folder with files, which are tracked themselves.
      this.machine.spared.spare(inode.content, path, !inode.isAppendedTo && !parents.has(path));
    }
  }

  private changeNames(call: FileCall, change: (disk: SimDisk) => void): void {
    this.requireWritable(call.file);
    if (!this.isData(call.file)) this.onOtherNameChange?.();
    this.change(call, () => change(this.diskOf(call.file)));
    this.otherDisk.settleDirectory();
    if (!isHidden(call.file)) this.find(dirname(call.file))?.touch(this.now());
  }

  private prepareMove(from: string, to: string): void {
    if (this.fileSystemOf(from) !== this.fileSystemOf(to)) throw new Errno('EXDEV');
    this.requireWritable(from);
    this.storeAll(from);
    (this.find(from) as Inode).isChanged = true;
  }

  private isMountedReadOnly(path: string): boolean {
    const mount = this.layers.mountOf(path);
    // The data folder is a volume of its own, even inside a read-only mount.
    return mount?.isReadOnly === true && (this.isData(mount.at) || !this.isData(path));
  }

  private findOriginal(path: string): Inode | undefined {
    const known = this.originals.get(path);
    if (known !== undefined || this.originals.has(path)) return known;
    const entry = this.layers.find(path);
    if (entry !== undefined) this.originals.set(path, new Inode(this.nextNumber(), path, entry));
    return this.originals.get(path);
  }

  private storeAll(path: string): void {
    const inode = this.findOriginal(path);
    if (inode === undefined || this.isMountedReadOnly(path)) return;
    this.store(inode);
    if (isFolder(inode)) this.storeChildren(path);
  }

  private storeChildren(folder: string): void {
    for (const name of this.layers.list(folder)) this.storeAll(childOf(folder, name));
  }
}
