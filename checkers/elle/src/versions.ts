// Derives each key's version order from list reads. A read shows all earlier versions, so the longest read is the
// order. Aborted and unknown elements keep their positions, but dependencies skip them, because Adya's version order
// contains only committed versions.

import { type AppendIndex, ok, unknownOutcome } from './append/indexing.ts';
import { int32s, uint8s } from './arrays.ts';
import type { Value } from './types.ts';

export interface Versions {
  /** Key k has the places `start[k]` to `start[k + 1] - 1`: one per element, and one for the state after the last. */
  readonly start: Int32Array;
  /** By place: its append, or -1 for a garbage element and for the last place of each key. */
  readonly order: Int32Array;
  /** By place: the nearest committed append at or after it (`next`) and before it (`before`), or -1. */
  readonly next: Int32Array;
  readonly before: Int32Array;
  /** By append: its place, or -1 if the longest read does not contain it. */
  readonly placeOf: Int32Array;
  /** By read: the place after its last element, or -1 if the read is incompatible. */
  readonly seen: Int32Array;
  /** By key: the longest read, or -1. */
  readonly longest: Int32Array;
  /** The reads that are not a prefix of their key's longest read. */
  readonly incompatible: readonly number[];
  /** By key: 1 if all reads are compatible and free of duplicates, so that a read's length determines its contents. */
  readonly clean: Uint8Array;
  /** By transaction: 1 if it is `ok`, or if its outcome is unknown and one of its appends was read. */
  readonly committed: Uint8Array;
}

export function orderVersions(index: AppendIndex): Versions {
  const { keys, appends, reads, outcome, find } = index;
  const longest = longestReads(index);
  const incompatible = incompatibleReads(index, longest);
  const clean = uint8s(keys.length).fill(1);
  for (const r of incompatible) clean[reads.key[r]!] = 0;

  const start = int32s(keys.length + 1);
  for (let k = 0; k < keys.length; k++) {
    const r = longest[k]!;
    start[k + 1] = start[k]! + 1 + (r < 0 ? 0 : reads.length[r]!);
  }
  const order = int32s(start[keys.length]!).fill(-1);
  const placeOf = int32s(appends.count).fill(-1);
  const committed = outcome.map((status) => (status === ok ? 1 : 0));
  const observe = (append: number) => {
    const writer = appends.transaction[append]!;
    if (outcome[writer] === unknownOutcome) committed[writer] = 1;
  };

  for (let k = 0; k < keys.length; k++) {
    if (longest[k]! < 0) continue;
    const list = reads.list[longest[k]!]!;
    let unknownValues: Set<Value> | undefined;
    for (let i = 0; i < list.length; i++) {
      const a = find(k, list[i]!);
      if (a < 0) {
        unknownValues ??= new Set();
        if (unknownValues.has(list[i]!)) clean[k] = 0;
        unknownValues.add(list[i]!);
      } else if (placeOf[a] !== -1) {
        clean[k] = 0;
      } else {
        order[start[k]! + i] = a;
        placeOf[a] = start[k]! + i;
        observe(a);
      }
    }
  }
  for (const r of incompatible) {
    for (const element of reads.list[r]!) {
      const a = find(reads.key[r]!, element);
      if (a >= 0) observe(a);
    }
  }

  const next = int32s(order.length);
  const before = int32s(order.length);
  for (let k = 0; k < keys.length; k++) {
    let nearest = -1;
    for (let place = start[k]!; place < start[k + 1]!; place++) {
      before[place] = nearest;
      const a = order[place]!;
      if (a >= 0 && committed[appends.transaction[a]!] === 1) nearest = a;
    }
    nearest = -1;
    for (let place = start[k + 1]! - 1; place >= start[k]!; place--) {
      const a = order[place]!;
      if (a >= 0 && committed[appends.transaction[a]!] === 1) nearest = a;
      next[place] = nearest;
    }
  }

  const seen = int32s(reads.count);
  for (let r = 0; r < reads.count; r++) seen[r] = start[reads.key[r]!]! + reads.length[r]!;
  for (const r of incompatible) seen[r] = -1;
  return { start, order, next, before, placeOf, seen, longest, incompatible, clean, committed };
}

function longestReads({ keys, reads }: AppendIndex): Int32Array {
  const longest = int32s(keys.length).fill(-1);
  const length = int32s(keys.length).fill(-1);
  for (let r = 0; r < reads.count; r++) {
    const k = reads.key[r]!;
    const size = reads.length[r]!;
    if (size > length[k]!) {
      length[k] = size;
      longest[k] = r;
    }
  }
  return longest;
}

function incompatibleReads({ reads }: AppendIndex, longest: Int32Array): number[] {
  const found: number[] = [];
  for (let r = 0; r < reads.count; r++) {
    const best = longest[reads.key[r]!]!;
    if (r !== best && !isPrefix(reads.list[r]!, reads.list[best]!)) found.push(r);
  }
  return found;
}

function isPrefix(list: readonly Value[], whole: readonly Value[]): boolean {
  // Compare from the end, where differences are more likely.
  for (let i = list.length - 1; i >= 0; i--) if (list[i] !== whole[i]) return false;
  return true;
}
