/**
 * One log on a disk: a file for every so many offsets, of which the oldest go when there are enough. A record that cannot be read keeps its
 * offset, and so do those behind it.
 */
import type { Disk } from '../../../harness/core/model/node.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { durably } from '../parts/journal.ts';
import { openKeptValue } from '../parts/kept-value.ts';
import { seal, unseal } from '../parts/sealed-records.ts';
import type { Settings } from './log.ts';

/** Who has sent it, and the how many-th message of theirs it is: so one that comes again is known. */
export type Message = readonly [value: Json, producer: Json, number: number];

/**
 * A message with its offset, as it is served. `{ damaged: true }` stands for one that cannot be read, or may have been there;
 * `{ expired: true }` for one that is no longer kept, as all before it.
 */
export type Served = readonly [offset: number, value: Json];

/** A producer's last message. */
type Newest = { readonly number: number; readonly offset: number };

export interface Log {
  /** `acknowledge` runs when the record may be acknowledged; never for one that its producer has long followed by others. */
  append(message: Message, acknowledge: (offset: number) => void): void;
  /** From this offset on, as far as is durable: what was seen once may not be lost. */
  read(from: number): readonly Served[];
  /** The number of this producer's last message. */
  newestOf(producer: Json): number | undefined;
  readonly damaged: number;
  /** How many offsets are kept. */
  length(): number;
}

export function openLog(disk: Disk, key: string, settings: Settings, ready: () => void): Log {
  const { segmentRecords, pollRecords, retainRecords, checksum, readBehindDamage, keepsOffsets } = settings;
  const segmentOf = (offset: number): number => Math.floor(offset / segmentRecords);
  const fileOf = (segment: number): string => `${key}-${String(segment).padStart(6, '0')}`;
  const files = disk.list().filter((file) => file.startsWith(`${key}-`));
  const segments = files.map((file) => Number(file.slice(key.length + 1)));
  const found = new Map<number, Message>();
  for (const file of files) {
    const bytes = disk.read(file) as Uint8Array;
    for (const [offset, record] of unseal(bytes, { checksum, goOn: readBehindDamage }))
      found.set(offset, Array.isArray(record) ? (record as unknown as Message) : [record, null, 0]);
    // What an earlier process could not sync is read and yet not on the disk: only what is written again will be.
    disk.write(file, 0, bytes);
  }
  let first = (segments[0] ?? 0) * segmentRecords;
  // How much is missing at the end nobody can tell: those offsets are not given again, and writing goes on in a new segment.
  const next = keepsOffsets ? ((segments.at(-1) ?? -1) + 1) * segmentRecords : 1 + Math.max(first - 1, ...found.keys());
  let records = Array.from({ length: next - first }, (_, index) => found.get(first + index));
  const damaged = records.length - found.size;

  /** Offsets below it are on the disk, in an unbroken row. */
  let durable = next;
  const synced = new Set<number>();
  /** The newest of each producer; and who waits until a record is on the disk. */
  const newest = new Map<Json, Newest>();
  const waiting = new Map<number, (() => void)[]>();
  const remember = (offset: number, [, producer, number]: Message): void => {
    if (settings.knowsProducers && producer !== null) newest.set(producer, { number, offset });
  };

  let left = files.length + (retainRecords === 0 ? 1 : 2);
  const one = (): void => {
    if (--left === 0) ready();
  };
  disk.syncDirectory(durably(one));
  for (const file of files) disk.sync(file, durably(one));
  /** A producer may still ask for a message whose segment has gone, as with Kafka's producer snapshots. */
  const producers = retainRecords === 0 ? undefined : openKeptValue(disk, `${key}.producers`, one);
  for (const [producer, last] of (producers?.found ?? []) as readonly (readonly [Json, Newest])[])
    newest.set(producer, last);
  for (const [offset, message] of found) remember(offset, message);

  let isRemoving = false;
  const removeOldest = (): void => {
    if (producers === undefined || isRemoving) return;
    // What is not on the disk yet replaces nothing, and its file is still needed.
    const others = records.slice(segmentRecords, durable - first);
    if (others.filter((message) => message !== undefined).length < retainRecords) return;
    isRemoving = true;
    const going = [...newest].filter(([, { offset }]) => offset < first + segmentRecords);
    producers.save(going, () => {
      const file = fileOf(segmentOf(first));
      if (disk.list().includes(file)) disk.remove(file);
      first += segmentRecords;
      records = records.slice(segmentRecords);
      isRemoving = false;
      removeOldest();
    });
  };
  const add = (message: Message, acknowledge: (offset: number) => void): void => {
    const offset = first + records.push(message) - 1;
    remember(offset, message);
    const file = fileOf(segmentOf(offset));
    disk.append(file, seal(offset, message));
    waiting.set(offset, [() => acknowledge(offset)]);
    const done = (): void => {
      synced.add(offset);
      while (synced.delete(durable)) durable++;
      const served = waiting.get(offset) ?? [];
      waiting.delete(offset);
      for (const serve of served) serve();
      removeOldest();
    };
    if (settings.syncBeforeAck) disk.syncDirectory(durably(() => disk.sync(file, durably(done))));
    else done();
  };

  return {
    damaged,
    newestOf: (producer) => newest.get(producer)?.number,
    length: () => records.length,
    append(message, acknowledge) {
      const [, producer, number] = message;
      const before = newest.get(producer);
      if (before === undefined || number > before.number) add(message, acknowledge);
      else if (number === before.number) {
        const again = (): void => acknowledge(before.offset);
        const others = waiting.get(before.offset);
        if (others === undefined) again();
        else others.push(again);
      }
    },
    read(from) {
      const start = Math.max(from, first);
      const there = records
        .slice(start - first, Math.min(durable, start + pollRecords) - first)
        .map((message, at): Served => [start + at, message === undefined ? { damaged: true } : message[0]]);
      return from < first && settings.saysExpired ? [[first - 1, { expired: true }], ...there] : there;
    },
  };
}
