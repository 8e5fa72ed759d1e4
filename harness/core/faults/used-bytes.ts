/** Aims damage at stored data without knowing its format. The unused space of a preallocated file holds zeros. */
import type { Random } from '../util/random.ts';

export interface UsedBytes {
  readonly file: string;
  /** The positions of the bytes. They all differ, so that no flip undoes another. */
  readonly offsets: readonly number[];
}

/** Draws up to `count` non-zero bytes of one file. Returns undefined if no file has any. */
export function drawUsedBytes(
  files: readonly string[],
  read: (file: string) => Uint8Array,
  count: number,
  random: Pick<Random, 'int'>,
): UsedBytes | undefined {
  // The square root favors the files with the records, and still gives small files of metadata their turn.
  const tickets = files.flatMap((file) => {
    const used = countUsed(read(file));
    return Array.from({ length: Math.ceil(Math.sqrt(used)) }, () => ({ file, used }));
  });
  const chosen = tickets.length === 0 ? undefined : tickets[random.int(0, tickets.length - 1)];
  if (chosen === undefined) return undefined;

  const ranks = new Set<number>();
  while (ranks.size < Math.min(count, chosen.used)) ranks.add(random.int(0, chosen.used - 1));
  const bytes = read(chosen.file);
  const offsets: number[] = [];
  for (let offset = 0, rank = 0; offset < bytes.length && offsets.length < ranks.size; offset++) {
    if (bytes[offset] !== 0 && ranks.has(rank++)) offsets.push(offset);
  }
  return { file: chosen.file, offsets };
}

function countUsed(bytes: Uint8Array): number {
  let used = 0;
  for (let offset = 0; offset < bytes.length; offset++) if (bytes[offset] !== 0) used++;
  return used;
}
