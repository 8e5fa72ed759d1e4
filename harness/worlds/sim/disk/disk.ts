/**
 * A simulated disk. It tracks both what processes see (the page cache) and what is durable. A sync makes cached data
 * durable. Killing a process changes neither. A power loss keeps a random subset of the unsynced sectors.
 *
 * Data in a failed sync never becomes durable unless it is written again, although it stays readable and the next sync
 * succeeds: Linux marks those pages clean (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC
 * 2020). Directory changes are not lost that way, because the file system journals them.
 */
import type { Corruption, DiskFault } from '#harness/core/faults/cluster';
import { drawUsedBytes } from '#harness/core/faults/used-bytes';
import type { Disk } from '#harness/core/model/node';
import type { Nanos } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import { createDelay } from '../network/delay.ts';
import type { DiskOptions } from '../options.ts';
import type { Scheduler } from '../scheduler.ts';
import { createDirectory, type Directory, type File } from './directory.ts';
import { holdsSyncs, refusalOf, type SyncFailure, syncDelayOf, syncFailureOf } from './disk-faults.ts';
import type { ByteRange, FileContent } from './file-content.ts';

/** A `Disk` with fault injection. A sync that is interrupted by a power loss never calls back. */
export interface SimDisk extends Disk {
  /** Both sync methods also return their completion time. Without a range, the whole file is synced. */
  sync(file: string, done: (error?: Error) => void, range?: ByteRange): Nanos;
  syncDirectory(done: (error?: Error) => void): Nanos;
  /** The file's length in bytes, or 0 if it does not exist. */
  lengthOf(file: string): number;
  /** Makes all writes to the file durable immediately. */
  settle(file: string): void;
  /** Makes all changes to the directory durable immediately. */
  settleDirectory(): void;
  /** A sync that takes no time, for a process that blocks on it. Without a file, it syncs the directory. */
  syncNow(file?: string, range?: ByteRange): Error | undefined;
  /** The file's contents, which keep their identity across renames and restarts. Writing to them bypasses faults. */
  find(file: string): FileContent | undefined;
  /** All files that take memory, including removed ones that a power loss could bring back. Some are listed twice. */
  contents(): readonly FileContent[];
  /** With `isFolder`, all names that begin with `from/` move too, in one step. */
  rename(from: string, to: string, isFolder?: boolean): void;
  /** Swaps two names, with all that begin with them, in one step. */
  exchange(one: string, other: string): void;
  /** Removes a name whatever the faults, as the file system does with a file that is no longer in use. */
  discard(file: string): void;
  /** Adds a change that is kept elsewhere to the directory's journal. A power loss may call `undo`. */
  journal(undo: () => void): void;
  /** The names that are directly in a folder, unsorted. */
  namesIn(folder: string): readonly string[];
  /** Gives a file a further name: a hard link. */
  link(from: string, to: string): void;
  /** All names of a file, or undefined if it has never had a hard link. */
  linksTo(content: FileContent): readonly string[] | undefined;
  /** Discards unsynced data at random, or all of it without `tears`, and reports what happened to it. */
  powerCut(tears?: boolean): PowerLoss;
  /** The fault stays active until it is removed. */
  inject(fault: DiskFault): void;
  heal(fault: DiskFault): void;
  /** The active faults. */
  faults(): readonly DiskFault[];
  /** How many syncs have had to wait for a disk that hangs. */
  heldSyncs(): number;
  /** How often a power loss, a wipe or a corruption has hit the disk. */
  losses(): number;
  /** Deletes all files and returns their number. */
  wipe(): number;
  /** Corrupts one non-empty file and describes the damage. Returns `undefined` if there is none. Default for `among`: those whose name matches. */
  corrupt(corruption: Corruption, among?: readonly string[]): string | undefined;
}

export interface PowerLoss {
  readonly sectors: number;
  readonly survived: number;
  readonly torn: number;
  readonly vanished: number;
  /** The number of directory changes that were rolled back. */
  readonly undone: number;
}

interface PendingSync {
  readonly file: File;
  readonly mark: number;
  readonly range: ByteRange | undefined;
  /** The disk's epoch when the sync started. */
  readonly epoch: number;
  readonly done: (error?: Error) => void;
}

export function createDisk(scheduler: Scheduler, random: Random, options: DiskOptions): SimDisk {
  const draw = createDelay(options.sync, random);
  const [fastest, slowest] = options.sync.median;
  const median = fastest + random.unit() * (slowest - fastest);
  const directory = createDirectory();
  const faults: DiskFault[] = [];
  const { check, checkWrite, syncDelay, syncFailure } = createFaultChecks(faults, directory, random);
  let lastDirectorySync: Nanos = 0;
  /** Incremented by a power loss or a wipe, which cancels all pending syncs. */
  let epoch = 0;
  let corruptions = 0;
  /** The completions of the syncs that are due, but hang. */
  const held: (() => void)[] = [];
  let heldSyncs = 0;
  const hold = (resume: () => void): void => {
    heldSyncs++;
    held.push(resume);
  };

  const flush = (file: File, mark: number, range?: ByteRange): Error | undefined => {
    const failure = syncFailure();
    if (failure === undefined) file.content.settle(mark, range);
    else if (failure.discardsData) file.content.abandon(mark, range);
    return failure?.error;
  };
  const flushDirectory = (mark: number): Error | undefined => {
    const failure = syncFailure();
    if (failure === undefined) directory.settle(mark);
    return failure?.error;
  };
  /** A sync is subject to the faults that are active when it completes, so no error is reported after a heal. */
  const complete = (sync: PendingSync): void => {
    if (faults.some(holdsSyncs)) hold(() => complete(sync));
    else if (sync.epoch === epoch) sync.done(flush(sync.file, sync.mark, sync.range));
  };

  return {
    read: (name) => directory.find(name)?.content.read(),
    append(name, bytes) {
      if (faults.length > 0) checkWrite(name, bytes);
      const { content } = directory.open(name);
      content.write(content.length(), bytes);
    },
    write(name, offset, bytes) {
      if (faults.length > 0) checkWrite(name, bytes, offset);
      directory.open(name).content.write(offset, bytes);
    },
    truncate(name, length) {
      check('changes', 'truncate', name);
      directory.get(name).content.truncate(length);
    },
    rename(from, to, isFolder = false) {
      check('changes', 'rename', from);
      check('growth', 'rename', from);
      directory.rename(from, to, isFolder);
    },
    exchange(one, other) {
      check('changes', 'rename', one);
      directory.exchange(one, other);
    },
    discard: directory.remove,
    journal: directory.journal,
    namesIn: directory.namesIn,
    link(from, to) {
      check('changes', 'link', to);
      check('growth', 'link', to);
      directory.link(from, to);
    },
    linksTo: directory.linksTo,
    remove(name) {
      check('changes', 'remove', name);
      directory.remove(name);
    },
    list: directory.list,
    sync(name, done, range) {
      const file = directory.find(name);
      if (file === undefined) {
        scheduler.at(scheduler.now, done, new Error(`there is no file ${name}`));
        return scheduler.now;
      }
      file.lastSync = Math.max(file.lastSync, scheduler.now + draw(median) + syncDelay());
      scheduler.at(file.lastSync, complete, { file, mark: file.content.mark(), range, epoch, done });
      return file.lastSync;
    },
    syncDirectory(done) {
      const mark = directory.mark();
      const finish = (startEpoch: number): void => {
        if (faults.some(holdsSyncs)) hold(() => finish(startEpoch));
        else if (startEpoch === epoch) done(flushDirectory(mark));
      };
      lastDirectorySync = Math.max(lastDirectorySync, scheduler.now + draw(median) + syncDelay());
      scheduler.at(lastDirectorySync, finish, epoch);
      return lastDirectorySync;
    },
    lengthOf: (name) => directory.find(name)?.content.length() ?? 0,
    settle(name) {
      const { content } = directory.get(name);
      content.settle(content.mark());
    },
    settleDirectory: () => directory.settle(directory.mark()),
    syncNow(name, range) {
      if (name === undefined) return flushDirectory(directory.mark());
      const file = directory.get(name);
      return flush(file, file.content.mark(), range);
    },
    find: (name) => directory.find(name)?.content,
    contents: directory.contents,
    powerCut(tears = true) {
      epoch++;
      // Only the loss of the oldest name shows a missing sync of its folder, and only a kept name one of its file.
      const undone = directory.powerCut(random, !tears && random.chance(0.5));
      const total = { sectors: 0, survived: 0, torn: 0, vanished: 0, undone };
      for (const { content } of directory.files()) {
        const loss = content.powerCut(random, tears ? options : { survive: 0, tear: 0 });
        total.sectors += loss.sectors;
        total.survived += loss.survived;
        total.torn += loss.torn;
        total.vanished += loss.vanished;
      }
      return total;
    },
    inject(fault) {
      faults.push(fault);
    },
    heal(fault) {
      const index = faults.indexOf(fault);
      if (index >= 0) faults.splice(index, 1);
      for (const resume of held.splice(0)) scheduler.at(scheduler.now, resume, undefined);
    },
    faults: () => faults,
    heldSyncs: () => heldSyncs,
    wipe() {
      epoch++;
      return directory.wipe();
    },
    losses: () => epoch + corruptions,
    corrupt(corruption, among) {
      corruptions++;
      return corruptFile(directory, corruption, random, among);
    },
  };
}

/** Applies the active faults to writes and syncs. A failed write throws, like a failed system call. */
function createFaultChecks(faults: readonly DiskFault[], directory: Directory, random: Random) {
  const freeSpace = random.split('room');
  const check = (what: 'changes' | 'growth', syscall: string, name: string): void => {
    for (const fault of faults) {
      const refusal = refusalOf(fault);
      if (refusal?.what === what) throw new Error(`${refusal.error}, ${syscall} '${name}'`);
    }
  };
  /** A full disk still accepts overwrites, and may have space for a prefix of the rest (see write(2)). */
  const checkWrite = (name: string, bytes: Uint8Array, at?: number): void => {
    check('changes', 'write', name);
    if (!faults.some((fault) => refusalOf(fault)?.what === 'growth')) return;
    const content = directory.find(name)?.content;
    const offset = at ?? content?.length() ?? 0;
    const overwritten = Math.min(bytes.length, Math.max(0, (content?.allocated() ?? 0) - offset));
    if (overwritten === bytes.length) return;
    const written = overwritten + (freeSpace.chance(0.5) ? freeSpace.int(0, bytes.length - overwritten - 1) : 0);
    if (written > 0) directory.open(name).content.write(offset, bytes.subarray(0, written));
    check('growth', 'write', name);
  };
  const syncDelay = (): Nanos => {
    let sum = 0;
    for (const fault of faults) sum += syncDelayOf(fault);
    return sum;
  };
  const syncFailure = (): SyncFailure | undefined => {
    for (const fault of faults) {
      const failure = syncFailureOf(fault, random);
      if (failure !== undefined) return failure;
    }
    return undefined;
  };
  return { check, checkWrite, syncDelay, syncFailure };
}

function corruptFile(
  { list, get }: Directory,
  corruption: Corruption,
  random: Random,
  among?: readonly string[],
): string | undefined {
  const pattern = new RegExp(corruption.file ?? '');
  const byte = corruption.kind === 'bit-flip' ? corruption.byte : undefined;
  const matching = among ?? list().filter((name) => pattern.test(name));
  const candidates = matching.filter((name) => get(name).content.length() > (byte ?? 0));
  if (candidates.length === 0) return undefined;
  const used =
    corruption.kind === 'bit-flip' && corruption.skipsZeros
      ? drawUsedBytes(candidates, (file) => get(file).content.read(), corruption.bits, random)
      : undefined;
  const name = used?.file ?? random.pick(candidates);
  const { content } = get(name);
  const length = content.length();
  if (corruption.kind === 'truncate') {
    const remaining = Math.max(0, length - corruption.bytes);
    content.truncate(remaining);
    content.settle(content.mark());
    return `truncated ${name} from ${length} to ${remaining} bytes`;
  }
  const offsets = used?.offsets ?? Array.from({ length: corruption.bits }, () => byte ?? random.int(0, length - 1));
  for (const offset of offsets) content.flip(offset, random.int(0, 7));
  return `flipped a bit in ${name} at ${offsets.length === 1 ? 'byte' : 'bytes'} ${offsets.join(', ')} of ${length}`;
}
