/**
 * A machine's disk. There are two of everything: what the processes of the machine see (the page cache) and what is on
 * the platter. A sync carries the difference over; a killed process changes neither; a power failure leaves of the
 * difference what the seed decides, sector by sector.
 *
 * Names and contents are separate, as in a real file system: a file that was synced under a name which was not
 * (`syncDirectory`) may be gone, and a rename may be undone. Of the directory's changes a prefix survives, as in a
 * journalling file system; of the contents any sectors do.
 *
 * What a failed sync was to carry over is lost, although it is still read and the next sync succeeds: Linux counts those
 * pages as clean (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020). Only what is written
 * again becomes durable. The directory is spared: of its changes the file system keeps a journal of its own.
 */
import type { Corruption, DiskFault } from '../../core/faults/cluster.ts';
import type { Disk } from '../../core/model/node.ts';
import type { Nanos } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import { createDelay } from '../network/delay.ts';
import type { DiskOptions } from '../options.ts';
import type { Scheduler } from '../scheduler.ts';
import { type BadSync, badSyncBy, delayBy, refusalOf } from './disk-faults.ts';
import { createFileContent, type FileContent } from './file-content.ts';

/** What a node may do with it, and what can only befall it. A sync that the power cuts off never calls back. */
export interface SimDisk extends Disk {
  /** Both as those of `Disk`; they say when they will be done. */
  sync(file: string, done: (error?: Error) => void): Nanos;
  syncDirectory(done: (error?: Error) => void): Nanos;
  /** In bytes; 0 where there is no such file. */
  lengthOf(file: string): number;
  /** All that was written to the file has reached the platter. */
  settle(file: string): void;
  /** Loses what was not synced; says how much there was and what became of it. */
  powerCut(): PowerLoss;
  /** Each stands until it is taken back. */
  inject(how: DiskFault): void;
  unspoil(how: DiskFault): void;
  /** All that stands. */
  faults(): readonly DiskFault[];
  /** Every file is gone; says how many there were. */
  wipe(): number;
  /** Damages one file that holds something, where there is one; says which, and what was done. */
  corrupt(how: Corruption): string | undefined;
}

export interface PowerLoss {
  readonly sectors: number;
  readonly survived: number;
  readonly torn: number;
  readonly vanished: number;
  /** Changes of the directory that were undone. */
  readonly undone: number;
}

interface File {
  readonly content: FileContent;
  /** Syncs of one file complete in their order. */
  lastSync: Nanos;
}

/** One that is under way. */
interface Sync {
  readonly file: File;
  readonly mark: number;
  /** How often the power had failed when it began. */
  readonly power: number;
  readonly done: (error?: Error) => void;
}

type Change =
  | { readonly kind: 'create'; readonly name: string; readonly file: File }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string }
  | { readonly kind: 'remove'; readonly name: string };

export function createDisk(scheduler: Scheduler, random: Random, options: DiskOptions): SimDisk {
  const draw = createDelay(options.sync, random);
  const [fastest, slowest] = options.sync.median;
  const median = fastest + random.unit() * (slowest - fastest);
  let names = new Map<string, File>();
  /** The directory on the platter. */
  const durable = new Map<string, File>();
  let changes: Change[] = [];
  /** Changes that have become durable so far: the position of `changes[0]`. */
  let settled = 0;
  let lastDirectorySync: Nanos = 0;
  /** Grows when the power fails: what was being synced then never completes. */
  let powerCuts = 0;
  const faults: DiskFault[] = [];
  /** As a system call fails: the error is thrown at whoever asks for the change. */
  const refuse = (what: 'changes' | 'growth', asked: string, name: string): void => {
    for (const fault of faults) {
      const refusal = refusalOf(fault);
      if (refusal?.what === what) throw new Error(`${refusal.error}, ${asked} '${name}'`);
    }
  };
  const isFull = (): boolean => faults.some((fault) => refusalOf(fault)?.what === 'growth');
  const space = random.split('room');
  /** A full disk still takes what lies within the file, and may have room for a first part of the rest (write(2)). */
  const refuseWrite = (name: string, bytes: Uint8Array, at?: number): void => {
    refuse('changes', 'write', name);
    if (!isFull()) return;
    const length = names.get(name)?.content.length() ?? 0;
    const offset = at ?? length;
    const within = Math.min(bytes.length, Math.max(0, length - offset));
    if (within === bytes.length) return;
    const part = within + (space.chance(0.5) ? space.int(0, bytes.length - within - 1) : 0);
    if (part > 0) open(name).content.write(offset, bytes.subarray(0, part));
    refuse('growth', 'write', name);
  };
  const extraSync = (): Nanos => {
    let sum = 0;
    for (const fault of faults) sum += delayBy(fault);
    return sum;
  };
  const badSync = (): BadSync | undefined => {
    for (const fault of faults) {
      const bad = badSyncBy(fault, random);
      if (bad !== undefined) return bad;
    }
    return undefined;
  };

  /** It fails of what stands when it would be done: after the heal nobody hears of an error any more. */
  const complete = ({ file, mark, power, done }: Sync): void => {
    if (power !== powerCuts) return;
    const bad = badSync();
    if (bad === undefined) file.content.settle(mark);
    else if (bad.forgotten) file.content.abandon(mark);
    done(bad?.error);
  };

  const open = (name: string): File => {
    let file = names.get(name);
    if (file === undefined) {
      file = { content: createFileContent(), lastSync: 0 };
      names.set(name, file);
      changes.push({ kind: 'create', name, file });
    }
    return file;
  };
  const existing = (name: string): File => {
    const file = names.get(name);
    if (file === undefined) throw new Error(`there is no file ${name}`);
    return file;
  };
  const settleChanges = (upTo: number): void => {
    const count = Math.max(0, Math.min(changes.length, upTo - settled));
    for (const change of changes.slice(0, count)) apply(durable, change);
    changes = changes.slice(count);
    settled += count;
  };

  return {
    read: (name) => names.get(name)?.content.read(),
    append(name, bytes) {
      if (faults.length > 0) refuseWrite(name, bytes);
      const { content } = open(name);
      content.write(content.length(), bytes);
    },
    write(name, offset, bytes) {
      if (faults.length > 0) refuseWrite(name, bytes, offset);
      open(name).content.write(offset, bytes);
    },
    truncate(name, length) {
      refuse('changes', 'truncate', name);
      existing(name).content.truncate(length);
    },
    rename(from, to) {
      refuse('changes', 'rename', from);
      refuse('growth', 'rename', from);
      existing(from);
      const change: Change = { kind: 'rename', from, to };
      apply(names, change);
      changes.push(change);
    },
    remove(name) {
      refuse('changes', 'remove', name);
      existing(name);
      const change: Change = { kind: 'remove', name };
      apply(names, change);
      changes.push(change);
    },
    list: () => [...names.keys()].sort(),
    sync(name, done) {
      const file = names.get(name);
      if (file === undefined) {
        scheduler.at(scheduler.now, done, new Error(`there is no file ${name}`));
        return scheduler.now;
      }
      file.lastSync = Math.max(file.lastSync, scheduler.now + draw(median) + extraSync());
      const sync = { file, mark: file.content.mark(), power: powerCuts, done };
      scheduler.at(file.lastSync, complete, sync);
      return file.lastSync;
    },
    syncDirectory(done) {
      const mark = settled + changes.length;
      const power = powerCuts;
      lastDirectorySync = Math.max(lastDirectorySync, scheduler.now + draw(median) + extraSync());
      scheduler.at(
        lastDirectorySync,
        () => {
          if (power !== powerCuts) return;
          const bad = badSync();
          if (bad === undefined) settleChanges(mark);
          done(bad?.error);
        },
        undefined,
      );
      return lastDirectorySync;
    },
    lengthOf: (name) => names.get(name)?.content.length() ?? 0,
    settle(name) {
      const { content } = existing(name);
      content.settle(content.mark());
    },
    powerCut() {
      powerCuts++;
      const kept = random.int(0, changes.length);
      const undone = changes.length - kept;
      settleChanges(settled + kept);
      settled += changes.length;
      changes = [];
      const total = { sectors: 0, survived: 0, torn: 0, vanished: 0 };
      for (const { content } of new Set(durable.values())) {
        const loss = content.powerCut(random, options);
        total.sectors += loss.sectors;
        total.survived += loss.survived;
        total.torn += loss.torn;
        total.vanished += loss.vanished;
      }
      names = new Map(durable);
      return { ...total, undone };
    },
    inject(how) {
      faults.push(how);
    },
    unspoil(how) {
      const index = faults.indexOf(how);
      if (index >= 0) faults.splice(index, 1);
    },
    faults: () => faults,
    wipe() {
      const count = names.size;
      powerCuts++;
      settled += changes.length;
      changes = [];
      names = new Map();
      durable.clear();
      return count;
    },
    corrupt(how) {
      const meant = new RegExp(how.file ?? '');
      const byte = how.kind === 'bit-flip' ? how.byte : undefined;
      const full = [...names]
        .filter(([name, { content }]) => content.length() > (byte ?? 0) && meant.test(name))
        .sort(([a], [b]) => (a < b ? -1 : 1));
      if (full.length === 0) return undefined;
      const [name, { content }] = random.pick(full);
      const length = content.length();
      if (how.kind === 'truncate') {
        const left = Math.max(0, length - how.bytes);
        content.truncate(left);
        content.settle(content.mark());
        return `${name} ends after ${left} of ${length} bytes`;
      }
      const flipped = Array.from({ length: how.bits }, () => byte ?? random.int(0, length - 1));
      for (const offset of flipped) content.flip(offset, random.int(0, 7));
      return `${name}: one bit each of ${flipped.length === 1 ? 'byte' : 'bytes'} ${flipped.join(', ')} of ${length}`;
    },
  };
}

function apply(names: Map<string, File>, change: Change): void {
  switch (change.kind) {
    case 'create':
      names.set(change.name, change.file);
      break;
    case 'rename': {
      const file = names.get(change.from);
      if (file === undefined || change.from === change.to) break;
      names.delete(change.from);
      names.set(change.to, file);
      break;
    }
    case 'remove':
      names.delete(change.name);
      break;
  }
}
