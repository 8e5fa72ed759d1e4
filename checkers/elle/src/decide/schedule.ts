// Guesses a total order greedily. A write waits while the version that it would replace still has readers. If every
// ready moment has to wait, one is taken anyway, and the search branches next on the pair of writers involved.
import type { Problem } from './problem.ts';
import type { Relation } from './relation.ts';

/** Two writers of a register, by index. */
export interface Pair {
  readonly register: number;
  readonly before: number;
  readonly after: number;
}

export interface Guess {
  /** By moment: its position in the order. */
  readonly places: Int32Array;
  readonly conflict: Pair | undefined;
}

export function schedule({ size, registers }: Problem, relation: Relation): Guess {
  const { next, words } = relation;
  const needs = new Int32Array(size);
  for (let from = 0; from < size; from++) {
    eachBit(next, from * words, words, (to) => {
      needs[to]!++;
    });
  }
  /** By register and writer: the number of outstanding reads of its version. */
  const waiting = registers.map(({ writers }) => new Int32Array(writers.length));
  const readsAt: Place[][] = Array.from({ length: size }, () => []);
  const writesAt: Place[][] = Array.from({ length: size }, () => []);
  const beginsAt: Place[][] = Array.from({ length: size }, () => []);
  for (const [register, { writers, reads }] of registers.entries()) {
    for (const { at, from } of reads) {
      waiting[register]![from]!++;
      readsAt[at]!.push({ register, writer: from });
    }
    for (const [writer, { into, out }] of writers.entries()) {
      if (out === 0) continue;
      writesAt[out]!.push({ register, writer });
      if (into !== out) beginsAt[into]!.push({ register, writer });
    }
  }
  const current = new Int32Array(registers.length);
  /** By register: the writer that has begun but not committed, or -1. */
  const busy = new Int32Array(registers.length).fill(-1);
  const obstacle = (moment: number): Pair | undefined => {
    for (const { register, writer } of beginsAt[moment]!) {
      if (busy[register]! >= 0) return { register, before: busy[register]!, after: writer };
    }
    for (const { register, writer } of writesAt[moment]!) {
      const before = current[register]!;
      const own = readsAt[moment]!.filter((read) => read.register === register && read.writer === before).length;
      if (waiting[register]![before]! > own) return { register, before, after: writer };
    }
    return undefined;
  };
  const places = new Int32Array(size);
  const ready: number[] = [0];
  let conflict: Pair | undefined;
  for (let place = 0; place < size; place++) {
    let chosen = ready.findIndex((moment) => beginsAt[moment]!.length === 0 && obstacle(moment) === undefined);
    if (chosen < 0) chosen = ready.findIndex((moment) => obstacle(moment) === undefined);
    if (chosen < 0) {
      chosen = 0;
      conflict ??= obstacle(ready[0]!);
    }
    relation.work += words + 4 * chosen;
    const [moment = 0] = ready.splice(chosen, 1);
    places[moment] = place;
    for (const { register, writer } of readsAt[moment]!) waiting[register]![writer]!--;
    for (const { register, writer } of beginsAt[moment]!) busy[register] = writer;
    for (const { register, writer } of writesAt[moment]!) {
      current[register] = writer;
      if (busy[register] === writer) busy[register] = -1;
    }
    eachBit(next, moment * words, words, (to) => {
      if (--needs[to]! === 0) insert(ready, to);
    });
  }
  return { places, conflict };
}

interface Place {
  readonly register: number;
  readonly writer: number;
}

/** Keeps the ready moments sorted by number, which is roughly by time. */
function insert(ready: number[], moment: number): void {
  let at = ready.length;
  while (at > 0 && ready[at - 1]! > moment) at--;
  ready.splice(at, 0, moment);
}

function eachBit(table: Uint32Array, row: number, words: number, visit: (bit: number) => void): void {
  for (let w = 0; w < words; w++) {
    for (let bits = table[row + w]!; bits !== 0; bits &= bits - 1) visit(32 * w + 31 - Math.clz32(bits & -bits));
  }
}
