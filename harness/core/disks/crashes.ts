/** The crashes that are tried at one moment, and the disks that they leave. Each can also be brought about on a real file system. */
import { lastItem } from '../util/asserted.ts';
import {
  type ByteRange,
  type Content,
  changedPages,
  type Disk,
  diskOf,
  type FileId,
  filesIn,
  pageSize,
  wholeFile,
} from './disk.ts';
import { type PageCache, resized, writtenBack } from './page-cache.ts';

export type Crash =
  /** `power` loses all that is not durable. The other two keep only the names, or only the overwritten pages. */
  | { readonly kind: 'kill' | 'power' | 'power-names' | 'power-overwrites' }
  /** This file alone loses its data, or keeps it. */
  | { readonly kind: 'power-without' | 'power-only'; readonly file: FileId }
  /** The last write ends at the offset, the file is written back up to there, or it lacks the page there. */
  | { readonly kind: 'torn-kill' | 'torn-power' | 'torn-page'; readonly file: FileId; readonly offset: number };

/** What the kernel has stored by itself when the power fails. */
export interface WriteBack {
  readonly commitsJournal: boolean;
  readonly ranges: readonly (ByteRange & { readonly file: FileId })[];
}

/** Only the files that were changed last get crashes of their own. */
const maxFiles = 8;

export const isTorn = (crash: Crash): boolean => 'offset' in crash;

export const isKill = ({ kind }: Crash): boolean => kind === 'kill' || kind === 'torn-kill';

/** The simplest come first. Several may leave the same disk. */
export function crashesAt(cache: PageCache): Crash[] {
  const lastChangeOf = (file: FileId): number => lastItem(cache.file(file).unsynced);
  const files = dirtyFiles(cache)
    .sort((a, b) => lastChangeOf(b) - lastChangeOf(a))
    .slice(0, maxFiles);
  return [
    { kind: 'kill' },
    { kind: 'power' },
    { kind: 'power-names' },
    { kind: 'power-overwrites' },
    ...files.map((file): Crash => ({ kind: 'power-without', file })),
    ...files.map((file): Crash => ({ kind: 'power-only', file })),
    ...tornKills(cache),
    ...files.flatMap((file) => tornFiles(cache, file)),
  ];
}

export function diskAfter(cache: PageCache, crash: Crash): Disk {
  return isKill(crash) ? diskAfterKill(cache, crash) : diskAfterPowerLoss(cache, crash);
}

function diskAfterKill(cache: PageCache, crash: Crash): Disk {
  function contentOf(file: FileId): Content {
    const { previous, current } = cache.file(file);
    const isCut = crash.kind === 'torn-kill' && crash.file === file;
    return isCut ? writtenBack(previous, current, { from: 0, to: crash.offset }) : current;
  }
  return diskOf(cache.names, contentOf, cache.times);
}

function diskAfterPowerLoss(cache: PageCache, crash: Crash): Disk {
  const { commitsJournal, ranges } = writeBackOf(cache, crash);
  function contentOf(file: FileId): Content {
    const { current, synced, truncated } = cache.file(file);
    // The last page would differ only beyond the stored size, and so make an equal disk look like another one.
    if (!commitsJournal && hasOnlyAppends(cache, file)) return synced;
    let stored = commitsJournal ? truncated : synced;
    for (const range of ranges) if (range.file === file) stored = writtenBack(stored, current, range);
    return commitsJournal ? stored : resized(stored, synced.size);
  }
  if (commitsJournal) return diskOf(cache.names, contentOf, cache.times);
  return diskOf(cache.durableNames, contentOf, { ...cache.times, ...cache.syncedTimes });
}

/** @param crash a power loss */
export function writeBackOf(cache: PageCache, crash: Crash): WriteBack {
  const all = dirtyFiles(cache).map((file) => ({ file, ...wholeFile }));
  if (!('file' in crash)) {
    return { commitsJournal: crash.kind === 'power-names', ranges: crash.kind === 'power-overwrites' ? all : [] };
  }
  const { file } = crash;
  if (crash.kind === 'power-only') return { commitsJournal: true, ranges: [{ file, ...wholeFile }] };
  const ranges = all.filter((range) => range.file !== file);
  if ('offset' in crash && crash.offset > 0) ranges.push({ file, from: 0, to: crash.offset });
  if (crash.kind === 'torn-page') ranges.push({ file, from: crash.offset + pageSize, to: wholeFile.to });
  return { commitsJournal: true, ranges };
}

const dirtyFiles = (cache: PageCache): FileId[] =>
  filesIn(cache.names).filter((file) => cache.file(file).unsynced.length > 0);

function hasOnlyAppends(cache: PageCache, file: FileId): boolean {
  const { synced, unsynced } = cache.file(file);
  const ranges = unsynced.map((position) => cache.operations[position]?.range);
  return ranges.every((range) => range !== undefined && range.from >= synced.size);
}

/** Linux checks for a fatal signal between the pages of a write. */
function tornKills(cache: PageCache): Crash[] {
  const { kind, file, range } = cache.operations.at(-1) ?? {};
  if (kind !== 'write' || file === undefined || range === undefined) return [];
  const { previous, current } = cache.file(file);
  return offsetsAmong(changedPages(previous, current).slice(1)).map((offset) => ({ kind: 'torn-kill', file, offset }));
}

function tornFiles(cache: PageCache, file: FileId): Crash[] {
  const { truncated, current } = cache.file(file);
  const dirty = changedPages(truncated, current);
  const overwritten = dirty.filter((position) => (position + 1) * pageSize <= truncated.size);
  return [
    ...offsetsAmong(dirty.slice(1)).map((offset): Crash => ({ kind: 'torn-power', file, offset })),
    ...offsetsAmong(overwritten).map((offset): Crash => ({ kind: 'torn-page', file, offset })),
  ];
}

/** Those of the first, the middle and the last of these pages. */
function offsetsAmong(positions: readonly number[]): number[] {
  const chosen = [0, Math.floor(positions.length / 2), positions.length - 1];
  return positions.filter((_, index) => chosen.includes(index)).map((position) => position * pageSize);
}
