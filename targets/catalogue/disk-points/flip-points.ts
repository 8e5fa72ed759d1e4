/**
 * Bit-flip testing. One run records all disk writes, and each chosen bit is then flipped in a run of its own. A write is
 * usually one record or page, so a few writes of each kind are tried: every byte of the start, which holds lengths, sequence
 * numbers and checksums, and evenly spaced bytes of the rest.
 *
 * Each bit is flipped at two times: just after the write, when the record may be the last one, and later, when other records
 * follow it.
 */
import { escapeRegExp, sumBy } from 'es-toolkit';
import type { Nanos } from '#harness/core/model/types';
import type { WorldFactory } from '#harness/run/run';
import type { SeenDiskOperation } from '#harness/worlds/sim/options';
import { createSimWorld } from '#harness/worlds/sim/world';
import { type DiskPoint, evenly, kindOf } from './crash-points.ts';

export interface FlipPoints {
  /** The number of bytes written during the load. */
  readonly bytes: number;
  readonly chosen: readonly DiskPoint[];
}

export interface FlipPointOptions {
  /** The duration of the load. No fault is injected later. */
  readonly duration: Nanos;
  readonly most: number;
}

export const flipMoments = { 'just written': 5_000_000, 'written long before': 600_000_000 } as const;

/** The number of bytes at the start of a record that are all tried. */
const headerBytes = 16;
/** The minimum number of flips per record. Fewer would miss some of its fields. */
const minFlipsPerRecord = 24;
/** How long the process is down. */
const downtime: Nanos = 300_000_000;

type Write = SeenDiskOperation & Required<Pick<SeenDiskOperation, 'offset' | 'length'>>;

/** @param run performs the run once, in the given world */
export async function flipPointsOf(
  run: (createWorld: WorldFactory) => Promise<unknown>,
  { duration, most }: FlipPointOptions,
): Promise<FlipPoints> {
  const seen: SeenDiskOperation[] = [];
  await run((options) => createSimWorld({ ...options, diskOperation: (operation) => void seen.push(operation) }));
  const writes = seen.filter((operation): operation is Write => operation.at < duration && (operation.length ?? 0) > 0);
  const kinds = new Map<string, Write[]>();
  for (const write of writes) kinds.set(kindOf(write), [...(kinds.get(kindOf(write)) ?? []), write]);
  const share = most / Math.max(1, kinds.size);
  const moments = Object.entries(flipMoments);
  const chosen = [...kinds.values()].flatMap((similar) => {
    const targets = evenly(similar, Math.max(1, Math.floor(share / minFlipsPerRecord / moments.length))).flatMap(
      (write) =>
        moments.flatMap(([moment, after]) => {
          const at = write.at + after;
          const file = at < duration ? fileNameAt(seen, write, at) : undefined;
          return file === undefined ? [] : [{ write, moment, at, file }];
        }),
    );
    const flipsPerTarget = Math.max(1, Math.floor(share / targets.length));
    return targets.flatMap(({ write, moment, at, file }) =>
      bytesOf(write.length, flipsPerTarget).map((byte): DiskPoint => {
        const { node, operation } = write;
        const options = { target: node, file: `^${escapeRegExp(file)}$`, byte: write.offset + byte, unbounded: 'yes' };
        const fault = { at, of: { nemesis: 'bit-flip', lasts: downtime, options } };
        return { node, operation, file: write.file, moment, at, fault };
      }),
    );
  });
  return { bytes: sumBy(writes, ({ length }) => length), chosen };
}

/** The name that the written file has at `until`, or undefined if it no longer exists. */
function fileNameAt(seen: readonly SeenDiskOperation[], write: Write, until: Nanos): string | undefined {
  let { file } = write;
  for (const { at, node, operation, file: other, from } of seen.slice(seen.indexOf(write) + 1)) {
    if (at > until) break;
    if (node !== write.node) continue;
    if (operation === 'rename' && from === file) file = other;
    else if (other === file && (operation === 'rename' || operation === 'remove')) return undefined;
  }
  return file;
}

function bytesOf(length: number, most: number): readonly number[] {
  const all = Array.from({ length }, (_, byte) => byte);
  const first = all.slice(0, Math.min(headerBytes, Math.ceil(most / 2)));
  return [...first, ...evenly(all.slice(first.length), most - first.length)];
}
