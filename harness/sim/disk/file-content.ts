/**
 * The bytes of one file: as read, and as they are on the platter, with the journal of writes between the two.
 *
 * A file that is only appended to, as logs are, is kept once. Its platter is the beginning of what is
 * read, so a write costs its own bytes and a sync one number; the two part at the first overwrite, truncation or rotten
 * bit, and come together when all is synced.
 */

import { sectorSize } from '../../core/faults/tear.ts';
import type { Random } from '../../core/util/random.ts';

export interface FileContent {
  length(): number;
  /** A copy. */
  read(): Uint8Array;
  write(offset: number, bytes: Uint8Array): void;
  truncate(length: number): void;
  /** The position in the journal of writes: `settle` makes all before it durable. */
  mark(): number;
  settle(mark: number): void;
  /**
   * What the writes before it brought is still read, and never becomes durable unless it is written again. Truncations change
   * no data but the file system's own journal, and count.
   */
  abandon(mark: number): void;
  /** Flips one bit, of what is read and of what is durable: the byte has gone bad where it lies. */
  flip(offset: number, bit: number): void;
  /** Loses, keeps or tears each unsynced sector; afterwards what can be read is what is durable. */
  powerCut(random: Random, odds: SectorOdds): SectorLoss;
}

/** Shares of one: the rest vanishes. */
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

/** A write keeps its bytes from `start` on, in the cache or in the journal; a truncation has `start` -1 and sets the length. */
interface Write {
  readonly offset: number;
  readonly start: number;
  readonly length: number;
}

/** A buffer that grows by doubling, and reads as zeros where nothing was written. */
interface Image {
  bytes: Uint8Array;
  length: number;
}

/** The platter where it is more than the beginning of the cache, and what is on the way to it. */
interface Apart {
  readonly durable: Image;
  readonly journal: Image;
}

export function createFileContent(): FileContent {
  const cache: Image = { bytes: new Uint8Array(0), length: 0 };
  /** While nothing but appends was written the platter is the beginning of the cache, so long: no byte is kept twice. */
  let durableLength = 0;
  let apart: Apart | undefined;
  /** A bit has flipped or a sync has failed: the platter will not be as the cache, even when all is synced. */
  let parted = false;
  /** What is not durable: where each write begins, how long it is, and where its bytes are. The lists only ever grow. */
  let offsets: number[] = [];
  let lengths: number[] = [];
  let starts: number[] = [];
  /** How many of these there are. */
  let count = 0;
  /** And how many are durable already: they are dropped when they are the greater part. */
  let done = 0;
  /** Position of the first of them since the file was made. */
  let origin = 0;

  const part = (): Apart => {
    if (apart !== undefined) return apart;
    apart = {
      durable: { bytes: cache.bytes.slice(0, durableLength), length: durableLength },
      journal: { bytes: cache.bytes.slice(0, cache.length), length: cache.length },
    };
    return apart;
  };

  const note = (offset: number, length: number, start: number): void => {
    offsets[count] = offset;
    lengths[count] = length;
    starts[count] = start;
    count++;
  };

  const forget = (): void => {
    if (done === count) {
      if (apart !== undefined && !parted) {
        durableLength = cache.length;
        apart = undefined;
      }
      if (apart !== undefined) apart.journal.length = 0;
    } else if (done > 64 && done * 2 > count) {
      offsets = offsets.slice(done, count);
      lengths = lengths.slice(done, count);
      starts = starts.slice(done, count);
      if (apart !== undefined) shorten(apart.journal);
    } else {
      return;
    }
    origin += done;
    count -= done;
    done = 0;
  };

  /** The journal forgets what lies before the first write that is left. */
  const shorten = (journal: Image): void => {
    const first = starts.find((start) => start >= 0) ?? journal.length;
    journal.bytes.copyWithin(0, first, journal.length);
    journal.length -= first;
    starts = starts.map((start) => (start < 0 ? start : start - first));
  };

  return {
    length: () => cache.length,
    read: () => cache.bytes.slice(0, cache.length),
    write(offset, bytes) {
      if (!Number.isSafeInteger(offset) || offset < 0) throw new RangeError(`no file has an offset ${offset}`);
      if (bytes.length === 0) return;
      if (offset === cache.length && apart === undefined) {
        note(offset, bytes.length, offset);
      } else {
        const { journal } = part();
        note(offset, bytes.length, journal.length);
        put(journal, journal.length, bytes);
      }
      put(cache, offset, bytes);
    },
    truncate(length) {
      if (!Number.isSafeInteger(length) || length < 0) throw new RangeError(`no file has a length ${length}`);
      part();
      resize(cache, length);
      note(length, 0, -1);
    },
    mark: () => origin + count,
    settle(mark) {
      const until = Math.min(count, mark - origin);
      if (until <= done) return;
      if (apart === undefined) {
        durableLength = (offsets[until - 1] as number) + (lengths[until - 1] as number);
      } else {
        const { durable, journal } = apart;
        for (let i = done; i < until; i++) {
          const start = starts[i] as number;
          if (start < 0) resize(durable, offsets[i] as number);
          else put(durable, offsets[i] as number, journal.bytes.subarray(start, start + (lengths[i] as number)));
        }
      }
      done = until;
      forget();
    },
    abandon(mark) {
      const until = Math.min(count, mark - origin);
      if (until <= done) return;
      const { durable } = part();
      parted = true;
      for (let i = done; i < until; i++) if ((starts[i] as number) < 0) resize(durable, offsets[i] as number);
      done = until;
      forget();
    },
    flip(offset, bit) {
      parted = true;
      for (const { bytes, length } of [cache, part().durable]) {
        if (offset < length) bytes[offset] = (bytes[offset] as number) ^ (1 << bit);
      }
    },
    powerCut(random, odds) {
      const pending: Write[] = [];
      for (let i = done; i < count; i++) {
        pending.push({ offset: offsets[i] as number, length: lengths[i] as number, start: starts[i] as number });
      }
      const { durable, journal } = part();
      const fates = drawFates(pending, random, odds);
      // Truncations change the file's length in the directory's journal: a prefix of them survives.
      let truncations = random.int(0, pending.filter((write) => write.start < 0).length);
      for (const { offset, start, length } of pending) {
        if (start < 0) {
          if (truncations-- > 0) resize(durable, offset);
        } else {
          putSectors(durable, offset, journal.bytes.subarray(start, start + length), fates);
        }
      }
      cache.bytes = durable.bytes;
      cache.length = durable.length;
      parted = false;
      done = count;
      forget();
      return countFates(fates);
    },
  };
}

/** What becomes of one sector: so many of the writes to it arrive whole, and of the next one so many bytes. */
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

/** Writes those sectors of `bytes` that survive, and the beginning of one that is torn. */
function putSectors(image: Image, offset: number, bytes: Uint8Array, fates: ReadonlyMap<number, Fate>): void {
  for (let from = 0; from < bytes.length; ) {
    const sector = Math.floor((offset + from) / sectorSize);
    const until = Math.min(bytes.length, (sector + 1) * sectorSize - offset);
    const fate = fates.get(sector) as Fate;
    if (fate.whole > 0) {
      fate.whole--;
      put(image, offset + from, bytes.subarray(from, until));
    } else if (fate.part > 0) {
      put(image, offset + from, bytes.subarray(from, Math.min(until, from + fate.part)));
      fate.part = 0;
    }
    from = until;
  }
}

function put(image: Image, offset: number, bytes: Uint8Array): void {
  const end = offset + bytes.length;
  reserve(image, end);
  image.bytes.set(bytes, offset);
  if (end > image.length) image.length = end;
}

function resize(image: Image, length: number): void {
  reserve(image, length);
  // What lies beyond the end must read as zeros if the file grows again.
  if (length < image.length) image.bytes.fill(0, length, image.length);
  image.length = length;
}

function reserve(image: Image, length: number): void {
  if (length <= image.bytes.length) return;
  const wider = new Uint8Array(Math.max(length, image.bytes.length * 2, 1024));
  wider.set(image.bytes.subarray(0, image.length));
  image.bytes = wider;
}
