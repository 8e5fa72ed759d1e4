/**
 * Bits that may flip in what nodes have written: their disks' operations are recorded in one run, and each bit then flips in a run of its
 * own. What a node writes at a time is mostly a record or a page, so some of each kind are tried, in their first bytes one by one (that is
 * where lengths, numbers and checksums are) and evenly in the rest.
 *
 * It hits twice: when the record has just been written, and may be the last one, and when others lie behind it.
 */
import type { Nanos } from '../../core/model/types.ts';
import type { WorldFactory } from '../../run/run.ts';
import type { SeenDiskOperation } from '../../sim/options.ts';
import { createSimWorld } from '../../sim/world.ts';
import { type DiskPoint, evenly, kindOf } from './crash-points.ts';

export interface FlipPoints {
  /** Bytes that were written while the load went on. */
  readonly bytes: number;
  readonly chosen: readonly DiskPoint[];
}

export interface FlipPointOptions {
  /** The length of the load: no fault hits later. */
  readonly duration: Nanos;
  readonly most: number;
}

export const flipMoments = { 'just written': 5_000_000, 'written long before': 600_000_000 } as const;

/** Fields at the beginning of a record are tried byte by byte as far as this. */
const header = 16;
/** In fewer bytes of a record there is no telling which of its fields were hit. */
const fewest = 24;
/** How long the process is down. */
const dark: Nanos = 300_000_000;

type Write = SeenDiskOperation & Required<Pick<SeenDiskOperation, 'offset' | 'length'>>;

/** @param run makes the run once, in the world that it is given */
export async function flipPointsOf(
  run: (createWorld: WorldFactory) => Promise<unknown>,
  { duration, most }: FlipPointOptions,
): Promise<FlipPoints> {
  const seen: SeenDiskOperation[] = [];
  await run((options) => createSimWorld({ ...options, diskOperation: (operation) => void seen.push(operation) }));
  const writes = seen.filter((one): one is Write => one.at < duration && (one.length ?? 0) > 0);
  const kinds = new Map<string, Write[]>();
  for (const write of writes) kinds.set(kindOf(write), [...(kinds.get(kindOf(write)) ?? []), write]);
  const share = most / Math.max(1, kinds.size);
  const moments = Object.entries(flipMoments);
  const chosen = [...kinds.values()].flatMap((alike) => {
    const hits = evenly(alike, Math.max(1, Math.floor(share / fewest / moments.length))).flatMap((write) =>
      moments.flatMap(([moment, after]) => {
        const at = write.at + after;
        const file = at < duration ? whereabouts(seen, write, at) : undefined;
        return file === undefined ? [] : [{ write, moment, at, file }];
      }),
    );
    const each = Math.max(1, Math.floor(share / hits.length));
    return hits.flatMap(({ write, moment, at, file }) =>
      bytesOf(write.length, each).map((byte): DiskPoint => {
        const { node, operation } = write;
        const options = { target: node, file: `^${literally(file)}$`, byte: write.offset + byte, unbounded: 'yes' };
        const fault = { at, of: { nemesis: 'bit-flip', lasts: dark, options } };
        return { node, operation, file: write.file, moment, at, fault };
      }),
    );
  });
  return { bytes: writes.reduce((sum, { length }) => sum + length, 0), chosen };
}

/** What the file is called at that time in which this was written; undefined where it is gone. */
function whereabouts(seen: readonly SeenDiskOperation[], write: Write, until: Nanos): string | undefined {
  let { file } = write;
  for (const { at, node, operation, file: other, from } of seen.slice(seen.indexOf(write) + 1)) {
    if (at > until) break;
    if (node !== write.node) continue;
    if (operation === 'rename' && from === file) file = other;
    else if (other === file && (operation === 'rename' || operation === 'remove')) return undefined;
  }
  return file;
}

const literally = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

function bytesOf(length: number, most: number): readonly number[] {
  const all = Array.from({ length }, (_, byte) => byte);
  const first = all.slice(0, Math.min(header, Math.ceil(most / 2)));
  return [...first, ...evenly(all.slice(first.length), most - first.length)];
}
