/**
 * A process's way to its disk. Witnesses may stand there: they see each operation before it is done, and can have the
 * machine die of it. Without any, and that is nearly always, they cost one look at an empty list.
 *
 * Who is killed in the middle of a handler leaves it by an exception. Node code may catch that, as it
 * may catch a full disk; so whatever a dead process still asks of its disk throws again.
 */
import type { CrashMoment, DiskOperation } from '../../core/faults/cluster.ts';
import { tear } from '../../core/faults/tear.ts';
import type { Disk } from '../../core/model/node.ts';
import type { Nanos } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import type { Process } from '../host.ts';
import type { DiskExtent } from '../options.ts';
import type { Scheduler } from '../scheduler.ts';
import type { SimDisk } from './disk.ts';

/** Told of each operation; answers where the process must die of it. `file` is empty for the directory. */
export type Witness = (operation: DiskOperation, file: string, extent: DiskExtent) => Death | undefined;

export interface Death {
  readonly moment: CrashMoment;
  /** Ends the process, at once. `torn` says what is there of its last write, where that was torn. */
  fire(torn?: string): void;
}

export interface DiskAccessParts {
  readonly disk: SimDisk;
  readonly process: Process;
  readonly witnesses: readonly Witness[];
  readonly scheduler: Scheduler;
  /** For where a write is torn. */
  readonly random: Random;
}

type Done = (error?: Error) => void;

/** @param completion makes of a node's callback one that is called in its turn, where the process still lives */
export function createDiskAccess(
  { disk, process, witnesses, scheduler, random }: DiskAccessParts,
  completion: (done: Done) => Done,
): Disk {
  const askWitnesses = (operation: DiskOperation, file: string, extent: DiskExtent = {}): Death | undefined => {
    if (!process.alive) throw new Error('the process is dead');
    let death: Death | undefined;
    // All of them count, whoever hits.
    for (const witness of witnesses) death = witness(operation, file, extent) ?? death;
    return death;
  };
  const trappedBy = (death: Death, torn?: string): never => {
    death.fire(torn);
    throw new Error('the process was killed in the middle of a handler');
  };

  /** What is done at once: `half` does it in part, where that is possible, and says how far it came. */
  const change = (
    operation: DiskOperation,
    file: string,
    whole: () => void,
    { half, ...extent }: DiskExtent & { half?: () => string } = {},
  ): void => {
    const death = askWitnesses(operation, file, extent);
    if (death === undefined) {
      whole();
      return;
    }
    let torn: string | undefined;
    try {
      if (death.moment === 'midway' && half !== undefined) torn = half();
      else if (death.moment !== 'before') whole();
    } finally {
      trappedBy(death, torn);
    }
  };
  /** What takes its time: midway is as late as can be, when all who were told too early have been told. */
  const wait = (operation: DiskOperation, file: string, done: Done, begin: (done: Done) => Nanos): void => {
    const death = askWitnesses(operation, file);
    if (death === undefined) begin(completion(done));
    else if (death.moment === 'before') trappedBy(death);
    else if (death.moment === 'after') begin(completion(() => trappedBy(death)));
    else scheduler.at(begin(completion(done)) - 1, () => death.fire(), undefined);
  };
  /** The part has reached the platter, and so has what was written to the file before: a disk may be that far. */
  const writePart = (file: string, offset: number, bytes: Uint8Array): string => {
    const part = tear(offset, bytes.length, random.split(`torn:${scheduler.now}`).int);
    disk.write(file, offset, bytes.subarray(0, part));
    if (part > 0) disk.settle(file);
    return `of a write to ${file} ${part} of ${bytes.length} bytes are there`;
  };

  return {
    read: disk.read,
    list: disk.list,
    append(file, bytes) {
      if (witnesses.length === 0) disk.append(file, bytes);
      else {
        const offset = disk.lengthOf(file);
        const half = () => writePart(file, offset, bytes);
        change('append', file, () => disk.append(file, bytes), { half, offset, length: bytes.length });
      }
    },
    write(file, offset, bytes) {
      if (witnesses.length === 0) disk.write(file, offset, bytes);
      else {
        const half = () => writePart(file, offset, bytes);
        change('write', file, () => disk.write(file, offset, bytes), { half, offset, length: bytes.length });
      }
    },
    truncate(file, length) {
      if (witnesses.length === 0) disk.truncate(file, length);
      else change('truncate', file, () => disk.truncate(file, length));
    },
    rename(from, to) {
      if (witnesses.length === 0) disk.rename(from, to);
      else change('rename', to, () => disk.rename(from, to), { from });
    },
    remove(file) {
      if (witnesses.length === 0) disk.remove(file);
      else change('remove', file, () => disk.remove(file));
    },
    sync(file, done) {
      if (witnesses.length === 0) disk.sync(file, completion(done));
      else wait('sync', file, done, (told) => disk.sync(file, told));
    },
    syncDirectory(done) {
      if (witnesses.length === 0) disk.syncDirectory(completion(done));
      else wait('sync-directory', '', done, (told) => disk.syncDirectory(told));
    },
  };
}
