/** Where a write is cut off when the power fails under it: disks write by sectors, and a sector may be written in part. */
export const sectorSize = 512;

/**
 * How much of it is there: to the end of one of its sectors, or to a byte inside one. Never all of it.
 *
 * @param int draws an integer from `min` to `max`, both included
 */
export function tear(offset: number, length: number, int: (min: number, max: number) => number): number {
  const first = sectorSize - (offset % sectorSize);
  const ends = Math.ceil((length - first) / sectorSize);
  if (ends > 0 && int(0, 1) === 0) return first + int(0, ends - 1) * sectorSize;
  return int(Math.min(1, length - 1), length - 1);
}
