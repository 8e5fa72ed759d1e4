/**
 * A Merkle tree over keys (Merkle, 1987). Two nodes compare their roots and descend only into subtrees that differ.
 * Nodes that agree exchange a few bytes, and nodes that disagree find the differing keys in a few steps.
 */

import { hashNumber } from '../parts/hash.ts';
import { encodeJson, link } from '../parts/records.ts';
import { type Cell, emptyCell } from './versions.ts';

const leaves = 64;

/** Tree nodes are numbered from the root, 1. The children of `place` are `2 * place` and `2 * place + 1`. */
export const root = 1;
export const isLeaf = (place: number): boolean => place >= leaves;
export const leafOf = (key: string): number => leaves + (encodeJson(key).checksum % leaves);

/** The change to a leaf's hash. It is computed once and applied to the tree of each peer that shares the key. */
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
  /** Updates the hashes after a key's cell has changed. */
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

/** Mixes the CRC, because it is linear: identical differences in two cells would cancel out. */
const sumOf = (key: string, cell: Cell): number =>
  cell === emptyCell ? 0 : hashNumber(encodeJson([key, cell]).checksum);
