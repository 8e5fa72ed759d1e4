// Counters, logs and lists: slots to be filled, as in `fillSlots`, of which some are known to hold a certain value. Not all values
// must be unique: only a value that was read, and only among the appends that were not told their place.

import { withReads } from '../decide/insert.ts';
import { makeIntern } from '../decide/intern.ts';
import { timesOf } from '../decide/positions.ts';
import { sameJson } from '../key.ts';
import type { Decision, Operation } from '../types.ts';
import { type Filling, filledBefore, fillSlots, notFilledBefore, type Slots } from './slots.ts';

/** What an output tells of the entries, the initial ones among them, right after the operation took effect. */
export interface Sight {
  /** How many there were at least; of an append, exactly. NaN for an output that is never possible. */
  readonly least: number;
  readonly most?: number;
  /** The values of the last ones up to `least`. */
  readonly values?: readonly unknown[];
}

type Appending = { readonly action: string; readonly value?: unknown };

/** In O(n log n + all values that were read). `undefined`: one that was read is NaN, or may come from several appends. */
export function decideEntries<I extends Appending>(
  initial: readonly unknown[],
  operations: readonly Operation<I>[],
  isAppend: (input: I) => boolean,
  see: (input: I, output: unknown) => Sight,
): Decision | undefined {
  const size = operations.filter(({ input }) => isAppend(input)).length;
  const none = (count = size): Int32Array => new Int32Array(count).fill(-1);
  const bySlot = { before: none(), after: none(), known: none() };
  const slots = { ...timesOf(operations), ...bySlot, teller: none(operations.length), filled: 0 };
  const intern = makeIntern(operations.length);
  const entries: Entries = { slots, value: none(), reader: none(), appends: none(operations.length), unplaced: [] };
  // Reads are the larger part of the input by far, and are compared with these and not interned.
  const held = initial.concat(new Array(size));
  const reads: number[] = [];
  const counts: number[] = []; // how many appends each of them has seen at least
  for (let op = 0; op < operations.length; op++) {
    const { input, output, return: returned } = operations[op] as Operation<I>;
    const sight = returned === undefined || output === undefined ? undefined : see(input, output);
    if (sight && !(Number.isInteger(sight.least) && sight.least <= held.length))
      return { verdict: 'invalid', core: [op] };
    const count = Math.max(0, (sight?.least ?? 0) - initial.length);
    slots.filled = Math.max(slots.filled, count);
    let core: number[] | undefined;
    if (isAppend(input)) {
      entries.appends[op] = intern.of(input.value);
      if (sight) core = noteAppend(op, count - 1);
      else entries.unplaced.push(op);
    } else if (returned !== undefined) {
      reads.push(op);
      counts.push(count);
      core = sight && noteRead(op, sight);
    }
    if (core) return { verdict: 'invalid', core };
  }
  const filling = held.includes(Number.NaN) ? undefined : fillEntries(entries, intern.size());
  if (filling === undefined) return undefined;
  if ('core' in filling) return { verdict: 'invalid', core: filling.core };
  return { verdict: 'valid', order: withReads(filling, slots.call, reads, counts) };

  /** Both return the operations that contradict each other, if there are any. */
  function noteAppend(op: number, slot: number): number[] | undefined {
    if (slot < 0) return [op];
    const rival = slots.known[slot] as number;
    slots.known[slot] = op;
    return rival < 0 ? undefined : [rival, op];
  }

  function noteRead(op: number, { least, most = held.length, values = [] }: Sight): number[] | undefined {
    if (most < initial.length) return [op];
    notFilledBefore(slots, most - initial.length, op);
    filledBefore(slots, least - initial.length - 1, op);
    for (let i = 0, at = least - values.length; at < least; i++, at++) {
      const slot = at - initial.length;
      if (slot >= 0 && entries.reader[slot] === -1) {
        held[at] = values[i];
        entries.value[slot] = intern.of(values[i]);
        entries.reader[slot] = op;
      } else if (!sameJson(held[at], values[i])) return slot < 0 ? [op] : [entries.reader[slot] as number, op];
    }
    return undefined;
  }
}

interface Entries {
  /** `known` holds the appends that were told their place. It and `teller` are completed by `fillEntries`. */
  readonly slots: Omit<Slots, 'open'>;
  /** By slot: the value that was read there, -1 for none, and an operation that read it. */
  readonly value: Int32Array;
  readonly reader: Int32Array;
  /** By operation: the value that it appends, -1 if it appends none. */
  readonly appends: Int32Array;
  /** The appends that were not told their place: lost ones, and those whose output was not seen. */
  readonly unplaced: number[];
}

const NONE = -1;
const SEVERAL = -2;

/** `undefined`: a slot's value may come from several appends. See `fillSlots` for the rest. */
function fillEntries({ slots, value, reader, appends, unplaced }: Entries, values: number): Filling | undefined {
  const { known, teller } = slots;
  const candidate = new Int32Array(values).fill(NONE);
  for (const op of unplaced) {
    const its = appends[op] as number;
    candidate[its] = candidate[its] === NONE ? op : SEVERAL;
  }
  const convict = (ops: readonly number[]): Filling => ({ core: withRivals(ops, appends, teller) });
  for (let slot = 0; slot < known.length; slot++) {
    const its = value[slot] as number;
    if (its < 0) continue;
    const told = known[slot] as number;
    const seen = reader[slot] as number;
    if (told >= 0) {
      if (appends[told] !== its) return convict([told, seen]);
      continue;
    }
    const source = candidate[its] as number;
    if (source === SEVERAL) return undefined;
    // Every append of the value is known to be in another slot.
    if (source === NONE || (teller[source] as number) >= 0)
      return { core: [...new Set([seen, ...appendsOf(new Set([its]), appends, teller)])] };
    known[slot] = source;
    teller[source] = seen;
  }
  const open = Int32Array.from(unplaced.filter((op) => (teller[op] as number) < 0));
  const filling = fillSlots({ ...slots, open });
  return 'core' in filling ? convict(filling.core) : filling;
}

/** That a reader tells an append's slot is an argument about all appends of this value: the others are elsewhere. */
function withRivals(ops: readonly number[], appends: Int32Array, teller: Int32Array): number[] {
  const argued = new Set<number>();
  for (const op of ops) if ((teller[op] as number) >= 0) argued.add(appends[op] as number);
  return [...new Set([...ops, ...appendsOf(argued, appends, teller)])];
}

/** All appends of the values, and what tells their slots. */
function appendsOf(values: ReadonlySet<number>, appends: Int32Array, teller: Int32Array): number[] {
  const all: number[] = [];
  for (let op = 0; op < appends.length; op++) {
    if (!values.has(appends[op] as number)) continue;
    all.push(op);
    if ((teller[op] as number) >= 0) all.push(teller[op] as number);
  }
  return all;
}
