/**
 * What was done since the last checkpoint, so that it can be done again after a crash (write-ahead logging, Mohan et al. 1992). Each
 * checkpoint begins a new file, in which nothing of an earlier life can lie. Each record stands there twice, so that one flipped bit costs
 * nothing; where both are damaged after they were acknowledged, later records say how far the log was on the disk.
 */
import type { Disk } from '../../../harness/core/model/node.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { durably } from './journal.ts';
import { sealTwice, unseal } from './sealed-records.ts';

export interface WriteAheadLog {
  /** `durable` runs when the record, and all before it, would survive a power failure. */
  append(record: Json, durable: () => void): void;
  /** Runs `action` when all that was appended before is durable: nobody may see what could still be lost. */
  settled(action: () => void): void;
}

export interface LogOptions {
  /** So many records, and there is a checkpoint as soon as no record is under way. */
  readonly checkpointEvery: number;
  /**
   * Puts all that was done until now on the disk, removes what is no longer needed, and calls `done`. Records of the log `next` come
   * after it; logs before it are only needed where this checkpoint cannot be read.
   */
  checkpoint(next: number, done: () => void): void;
}

export const logFile = (number: number): string => `log-${String(number).padStart(8, '0')}`;
export const logsOn = (disk: Disk): readonly number[] =>
  disk.list().flatMap((file) => (file.startsWith('log-') ? [Number(file.slice('log-'.length))] : []));

/** Begins with a checkpoint, after which it is `ready`. */
export function openLog(disk: Disk, { checkpointEvery, checkpoint }: LogOptions, ready: () => void): WriteAheadLog {
  let current = Math.max(0, ...logsOn(disk));
  let [appended, durable, before] = [0, 0, 0];
  const waiting: { readonly until: number; readonly action: () => void }[] = [];
  /** Records that wait for a checkpoint's end: so the log that it follows is whole. */
  let held: (() => void)[] | undefined;

  const begin = (then: () => void): void => {
    held = [];
    const next = current + 1;
    checkpoint(next, () => {
      disk.append(logFile(next), new Uint8Array());
      disk.syncDirectory(
        durably(() => {
          current = next;
          before = durable;
          const late = held ?? [];
          held = undefined;
          for (const write of late) write();
          then();
        }),
      );
    });
  };
  const reached = (number: number): void => {
    durable = Math.max(durable, number);
    while (waiting[0] !== undefined && waiting[0].until <= durable) waiting.shift()?.action();
    if (held === undefined && durable === appended && durable - before >= checkpointEvery) begin(() => {});
  };
  begin(ready);

  return {
    append(record, then) {
      const number = ++appended;
      waiting.push({ until: number, action: then });
      const write = (): void => {
        disk.append(logFile(current), sealTwice(number - before, [durable - before, record]));
        disk.sync(
          logFile(current),
          durably(() => reached(number)),
        );
      };
      if (held === undefined) write();
      else held.push(write);
    },
    settled(action) {
      if (durable === appended) action();
      else waiting.push({ until: appended, action });
    },
  };
}

/**
 * Makes sure of logs that were read and may be needed again: what an earlier process could not sync is read, and yet not on the disk
 * until it is written again.
 */
export function secure(disk: Disk, logs: readonly number[], done: () => void): void {
  const [first, ...rest] = logs;
  if (first === undefined) {
    done();
    return;
  }
  disk.write(logFile(first), 0, disk.read(logFile(first)) ?? new Uint8Array());
  disk.sync(
    logFile(first),
    durably(() => secure(disk, rest, done)),
  );
}

/**
 * What has to be done again, in order. A power failure may take any of the last records that were not yet synced, and nothing counts from
 * the first gap on. Where one is missing that a later one knew to be on the disk, the log is not whole.
 */
export function readLog(disk: Disk, number: number): { readonly records: readonly Json[]; readonly whole: boolean } {
  const bytes = disk.read(logFile(number)) ?? new Uint8Array();
  const all = unseal(bytes, { checksum: true, goOn: true }) as unknown as Map<number, readonly [number, Json]>;
  // Each stands there twice.
  const found = [...new Map(all)];
  const gap = found.findIndex(([own], index) => own !== index + 1);
  const kept = gap < 0 ? found : found.slice(0, gap);
  const known = Math.max(0, ...found.map(([, [durable]]) => durable));
  return { records: kept.map(([, [, record]]) => record), whole: kept.length >= known };
}
