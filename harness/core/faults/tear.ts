/** Where a power loss ends a write. */
import type { Evidence } from '../model/types.ts';

/** In bytes. Disks write sector by sector, and a power loss can leave a sector partly written. */
export const sectorSize = 512;

/**
 * Returns how many bytes of a torn write survive. The write ends at a sector boundary or inside a sector, and is never
 * complete.
 *
 * @param int Draws an integer from `min` to `max`, inclusive.
 */
export function tear(offset: number, length: number, int: (min: number, max: number) => number): number {
  const first = sectorSize - (offset % sectorSize);
  const ends = Math.ceil((length - first) / sectorSize);
  if (ends > 0 && int(0, 1) === 0) return first + int(0, ends - 1) * sectorSize;
  return int(Math.min(1, length - 1), length - 1);
}

export interface TornWrite {
  readonly file: string;
  /** How many of its `length` bytes reached the disk. */
  readonly kept: number;
  readonly length: number;
}

/** The evidence of a crash that interrupted this write. */
export function withTornWrite(crash: Evidence, { file, kept, length }: TornWrite): Evidence {
  const evidence = { ...crash, how: `${crash.how}; ${kept} of ${length} bytes written to ${file}` };
  return kept > 0 ? { ...evidence, torn: true } : evidence;
}
