/**
 * The contents of one file: the cached bytes, the durable bytes, and a journal of the writes in between.
 *
 * An append-only file, such as a log, is stored once. Its durable bytes are a prefix of the cache, so a write costs
 * only its own bytes and a sync updates one number. A separate durable copy is made at the first overwrite, truncation
 * or bit flip, and dropped when it equals the cache again.
 */

import { sectorSize } from '../../../core/faults/tear.ts';
import type { Random } from '../../../core/util/random.ts';

export interface FileContent {
  length(): number;
  /** Returns a copy of the bytes from `start` to `end`, by default of all. */
  read(start?: number, end?: number): Uint8Array;
  write(offset: number, bytes: Uint8Array): void;
  truncate(length: number): void;
  /** The current position in the journal. `settle(mark)` makes all writes before that position durable. */
  mark(): number;
  settle(mark: number): void;
  /**
   * Handles a failed sync: the writes before `mark` stay readable but never become durable. Truncations do, because
   * they only change file system metadata.
   */
  abandon(mark: number): void;
  /** Flips one bit in both the cached and the durable bytes. */
  flip(offset: number, bit: number): void;
  /** Keeps, loses or tears each unsynced sector. Afterwards the cache equals the durable bytes. */
  powerCut(random: Random, odds: SectorOdds): SectorLoss;
}

/** Probabilities per sector. The remaining sectors are lost. */
interface SectorOdds {
  readonly survive: number;
  readonly tear: number;
}

interface SectorLoss {
  readonly sectors: number;
  readonly survived: number;
  readonly torn: number;
  readonly vanished: number;
}

/** `start` locates the bytes in the cache or journal. A truncation has `start` -1 and the new length in `offset`. */
interface Write {
  readonly offset: number;
  readonly start: number;
  readonly length: number;
}

/** A buffer that grows by doubling. Unwritten bytes read as zeros. */
interface ByteBuffer {
  bytes: Uint8Array;
  length: number;
}

interface SeparateCopy {
  readonly durable: ByteBuffer;
  /** The bytes of the pending writes. */
  readonly journal: ByteBuffer;
}

interface FileState {
  readonly cache: ByteBuffer;
  /** The length of the cache's durable prefix, while there is no separate copy. */
  durableLength: number;
  copy: SeparateCopy | undefined;
  /** After a bit flip or a failed sync, the durable bytes may differ from the cache even if all is synced. */
  diverged: boolean;
  /** The fields of each `Write`, in parallel arrays that are reused to avoid allocation. */
  offsets: number[];
  lengths: number[];
  starts: number[];
  /** The number of entries in use. */
  count: number;
  /** The number of entries that are already durable. */
  done: number;
  /** The journal position of the first entry. */
  origin: number;
}

export function createFileContent(): FileContent {
  const cache: ByteBuffer = { bytes: new Uint8Array(0), length: 0 };
  const file: FileState = {
    cache,
    durableLength: 0,
    copy: undefined,
    diverged: false,
    offsets: [],
    lengths: [],
    starts: [],
    count: 0,
    done: 0,
    origin: 0,
  };
  return {
    length: () => cache.length,
    read: (start = 0, end = cache.length) => cache.bytes.slice(start, Math.min(end, cache.length)),
    write(offset, bytes) {
      if (!Number.isSafeInteger(offset) || offset < 0) throw new RangeError(`invalid file offset: ${offset}`);
      if (bytes.length === 0) return;
      if (offset === cache.length && file.copy === undefined) {
        addEntry(file, offset, bytes.length, offset);
      } else {
        const { journal } = separateCopy(file);
        addEntry(file, offset, bytes.length, journal.length);
        put(journal, journal.length, bytes);
      }
      put(cache, offset, bytes);
    },
    truncate(length) {
      if (!Number.isSafeInteger(length) || length < 0) throw new RangeError(`invalid file length: ${length}`);
      separateCopy(file);
      resize(cache, length);
      addEntry(file, length, 0, -1);
    },
    mark: () => file.origin + file.count,
    settle(mark) {
      const { offsets, lengths, starts, done, copy } = file;
      const until = Math.min(file.count, mark - file.origin);
      if (until <= done) return;
      if (copy === undefined) {
        file.durableLength = (offsets[until - 1] as number) + (lengths[until - 1] as number);
      } else {
        const { durable, journal } = copy;
        for (let i = done; i < until; i++) {
          const start = starts[i] as number;
          if (start < 0) resize(durable, offsets[i] as number);
          else put(durable, offsets[i] as number, journal.bytes.subarray(start, start + (lengths[i] as number)));
        }
      }
      retireEntries(file, until);
    },
    abandon(mark) {
      const { offsets, starts, done } = file;
      const until = Math.min(file.count, mark - file.origin);
      if (until <= done) return;
      const { durable } = separateCopy(file);
      file.diverged = true;
      for (let i = done; i < until; i++) if ((starts[i] as number) < 0) resize(durable, offsets[i] as number);
      retireEntries(file, until);
    },
    flip(offset, bit) {
      file.diverged = true;
      for (const { bytes, length } of [cache, separateCopy(file).durable]) {
        if (offset < length) bytes[offset] = (bytes[offset] as number) ^ (1 << bit);
      }
    },
    powerCut(random, odds) {
      const { offsets, lengths, starts, done, count } = file;
      const pending: Write[] = [];
      for (let i = done; i < count; i++) {
        pending.push({ offset: offsets[i] as number, length: lengths[i] as number, start: starts[i] as number });
      }
      const { durable, journal } = separateCopy(file);
      const fates = drawFates(pending, random, odds);
      // Truncations are journaled metadata changes, so a prefix of them survives.
      let truncations = random.int(0, pending.filter((write) => write.start < 0).length);
      for (const { offset, start, length } of pending) {
        if (start >= 0) putSectors(durable, offset, journal.bytes.subarray(start, start + length), fates);
        else if (truncations-- > 0) resize(durable, offset);
      }
      cache.bytes = durable.bytes;
      cache.length = durable.length;
      file.diverged = false;
      retireEntries(file, count);
      return countFates(fates);
    },
  };
}

function separateCopy(file: FileState): SeparateCopy {
  const { cache, durableLength } = file;
  file.copy ??= {
    durable: { bytes: cache.bytes.slice(0, durableLength), length: durableLength },
    journal: { bytes: cache.bytes.slice(0, cache.length), length: cache.length },
  };
  return file.copy;
}

function addEntry(file: FileState, offset: number, length: number, start: number): void {
  const index = file.count++;
  file.offsets[index] = offset;
  file.lengths[index] = length;
  file.starts[index] = start;
}

/** Marks the first `done` entries as no longer pending, and drops them once they are the majority. */
function retireEntries(file: FileState, done: number): void {
  const { count, copy } = file;
  if (done === count) {
    if (copy !== undefined && !file.diverged) {
      file.durableLength = file.cache.length;
      file.copy = undefined;
    } else if (copy !== undefined) copy.journal.length = 0;
  } else if (done > 64 && done * 2 > count) {
    file.offsets = file.offsets.slice(done, count);
    file.lengths = file.lengths.slice(done, count);
    file.starts = file.starts.slice(done, count);
    if (copy !== undefined) trimJournal(file, copy.journal);
  } else {
    file.done = done;
    return;
  }
  file.origin += done;
  file.count -= done;
  file.done = 0;
}

/** Drops the bytes before the first pending write. */
function trimJournal(file: FileState, journal: ByteBuffer): void {
  const first = file.starts.find((start) => start >= 0) ?? journal.length;
  journal.bytes.copyWithin(0, first, journal.length);
  journal.length -= first;
  file.starts = file.starts.map((start) => (start < 0 ? start : start - first));
}

/** What survives in one sector: `whole` complete writes, followed by `part` bytes of the next write. */
interface Fate {
  whole: number;
  part: number;
  readonly kind: 'survived' | 'torn' | 'vanished';
}

function drawFates(writes: readonly Write[], random: Random, odds: SectorOdds): Map<number, Fate> {
  const counts = new Map<number, number>();
  for (const { offset, start, length } of writes) {
    if (start < 0) continue;
    const last = Math.floor((offset + length - 1) / sectorSize);
    for (let sector = Math.floor(offset / sectorSize); sector <= last; sector++) {
      counts.set(sector, (counts.get(sector) ?? 0) + 1);
    }
  }
  const fates = new Map<number, Fate>();
  for (const [sector, count] of [...counts].sort(([a], [b]) => a - b)) {
    const drawn = random.unit();
    if (drawn < odds.survive) fates.set(sector, { whole: count, part: 0, kind: 'survived' });
    else if (drawn >= odds.survive + odds.tear) fates.set(sector, { whole: 0, part: 0, kind: 'vanished' });
    else fates.set(sector, { whole: random.int(0, count - 1), part: random.int(1, sectorSize - 1), kind: 'torn' });
  }
  return fates;
}

function countFates(fates: ReadonlyMap<number, Fate>): SectorLoss {
  const count = { sectors: fates.size, survived: 0, torn: 0, vanished: 0 };
  for (const { kind } of fates.values()) count[kind]++;
  return count;
}

/** Writes the surviving sectors of `bytes`, and the prefix of each torn sector. */
function putSectors(buffer: ByteBuffer, offset: number, bytes: Uint8Array, fates: ReadonlyMap<number, Fate>): void {
  for (let from = 0; from < bytes.length; ) {
    const sector = Math.floor((offset + from) / sectorSize);
    const until = Math.min(bytes.length, (sector + 1) * sectorSize - offset);
    const fate = fates.get(sector) as Fate;
    if (fate.whole > 0) {
      fate.whole--;
      put(buffer, offset + from, bytes.subarray(from, until));
    } else if (fate.part > 0) {
      put(buffer, offset + from, bytes.subarray(from, Math.min(until, from + fate.part)));
      fate.part = 0;
    }
    from = until;
  }
}

function put(buffer: ByteBuffer, offset: number, bytes: Uint8Array): void {
  const end = offset + bytes.length;
  reserve(buffer, end);
  buffer.bytes.set(bytes, offset);
  if (end > buffer.length) buffer.length = end;
}

function resize(buffer: ByteBuffer, length: number): void {
  reserve(buffer, length);
  // Bytes past the end must read as zeros if the file grows again.
  if (length < buffer.length) buffer.bytes.fill(0, length, buffer.length);
  buffer.length = length;
}

function reserve(buffer: ByteBuffer, length: number): void {
  if (length <= buffer.bytes.length) return;
  const grown = new Uint8Array(Math.max(length, buffer.bytes.length * 2, 1024));
  grown.set(buffer.bytes.subarray(0, buffer.length));
  buffer.bytes = grown;
}
