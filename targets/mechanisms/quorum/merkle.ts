/**
 * A hash tree over keys (Merkle, 1987): two nodes compare its root, and go down only where they differ. So nodes that agree send each
 * other a few bytes, and those that do not find the keys in a few steps.
 */

import { hashNumber } from '../parts/hash.ts';
import { crc32, encodeJson, link } from '../parts/records.ts';
import { type Cell, nothing } from './versions.ts';

const leaves = 64;

/** Places are numbered from the root, 1; below `place` are `2 * place` and the one after it. */
export const root = 1;
export const isLeaf = (place: number): boolean => place >= leaves;
export const leafOf = (key: string): number => leaves + (crc32(encodeJson(key).bytes) % leaves);

/** Made once, for the trees of all who share the key. */
export interface Change {
  readonly leaf: number;
  readonly by: number;
}

export const changeOf = (key: string, before: Cell, after: Cell): Change => ({
  leaf: leafOf(key),
  by: sumOf(key, before) ^ sumOf(key, after),
});

export interface Tree {
  at(place: number): number;
  /** A key has another cell than before. */
  change(change: Change): void;
}

export function createTree(): Tree {
  const sums = new Uint32Array(2 * leaves);
  return {
    at: (place) => sums[place] ?? 0,
    change({ leaf, by }) {
      sums[leaf] = (sums[leaf] as number) ^ by;
      for (let place = leaf >> 1; place >= root; place >>= 1)
        sums[place] = link(sums[2 * place] as number, sums[2 * place + 1] as number);
    },
  };
}

/** Mixed, since a CRC is linear: two cells that differ in the same way would cancel each other out. */
const sumOf = (key: string, cell: Cell): number =>
  cell === nothing ? 0 : hashNumber(encodeJson([key, cell]).checksum);
