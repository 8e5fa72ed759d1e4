// Counters, logs and lists: slots to be filled, as in `fillSlots`, of which some are known to hold a certain value. Not all values
// must be unique: only a value that was read, and only among the appends that were not told their place.
import { byValue } from '../decide/by-value.ts';
import { makeSchedule } from '../decide/schedule.ts';
import { convict, firstToReturn, isLost, lastCalled, type Span, spanOf, UNBOUNDED } from '../decide/span.ts';
import { sameJson } from '../key.ts';
import type { Decision, Operation } from '../types.ts';
import { fillSlots, type Slot } from './slots.ts';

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
  const spans = operations.map(spanOf);
  const inputOf = ({ op }: Span): I => (operations[op] as Operation<I>).input;
  const appends = spans.filter((span) => isAppend(inputOf(span)));
  const slots = appends.map((): Slot => ({ earliest: UNBOUNDED, latest: UNBOUNDED, known: undefined }));
  /** By entry: its value, as far as it was read. By slot: the first to have read that. */
  const held = initial.concat(new Array(slots.length));
  const readers = new Array<Span | undefined>(slots.length);
  /** By how many appends they have seen at least. */
  const reads = Array.from({ length: slots.length + 1 }, (): Span[] => []);
  /** The appends that were not told their place: lost ones, and those whose output was not seen. */
  const unplaced = byValue(spans.length, (): Span[] => []);
  /** By such an append: the read that tells its place. */
  const tellers = new Array<Span | undefined>(spans.length);

  for (const span of spans) {
    const { input, output } = operations[span.op] as Operation<I>;
    const sight = isLost(span) || output === undefined ? undefined : see(input, output);
    if (sight && !(Number.isInteger(sight.least) && sight.least <= held.length)) return convict([span]);
    if (!isAppend(input)) {
      const core = isLost(span) ? undefined : noteRead(span, sight ?? { least: 0 });
      if (core) return convict(core);
    } else if (sight) {
      const slot = slots[sight.least - initial.length - 1];
      if (slot === undefined || slot.known) return convict([slot?.known, span]);
      slot.known = span;
    } else unplaced.of(input.value).push(span);
  }
  if (held.includes(Number.NaN)) return undefined;

  for (const [at, slot] of slots.entries()) {
    const [reader, value] = [readers[at], held[initial.length + at]];
    if (reader === undefined || (slot.known && sameJson(inputOf(slot.known).value, value))) continue;
    if (slot.known) return convict([slot.known, reader]);
    const [source, another] = unplaced.of(value);
    if (another) return undefined;
    // Every append of the value is known to be in another slot.
    if (source === undefined || tellers[source.op]) return convict([reader, ...appendsOf([value])]);
    slot.known = source;
    tellers[source.op] = reader;
  }
  const open = unplaced.all.flat().filter(({ op }) => !tellers[op]);
  const filling = fillSlots(slots, open);
  if ('order' in filling) return { verdict: 'valid', order: withReads(filling.order, slots, reads) };
  // That a reader tells an append's slot is an argument about all appends of this value: the others are elsewhere.
  const argued = filling.core.filter(({ op }) => tellers[op]).map((span) => inputOf(span).value);
  return convict([...filling.core, ...appendsOf(argued)]);

  /** Returns the operations that contradict each other, if there are any. */
  function noteRead(read: Span, { least, most = held.length, values = [] }: Sight) {
    if (most < initial.length) return [read];
    reads[Math.max(0, least - initial.length)]?.push(read);
    const [last, next] = [slots[least - initial.length - 1], slots[most - initial.length]];
    if (last) last.latest = firstToReturn(last.latest, read);
    if (next) next.earliest = lastCalled(next.earliest, read);
    for (let i = 0, at = least - values.length; at < least; i++, at++) {
      const slot = at - initial.length;
      if (slot >= 0 && readers[slot] === undefined) {
        held[at] = values[i];
        readers[slot] = read;
      } else if (!sameJson(held[at], values[i])) return [readers[slot], read];
    }
    return undefined;
  }

  /** All appends of the values, and what tells their slots. */
  function appendsOf(values: readonly unknown[]) {
    const wanted = new Set(values.map(unplaced.of));
    return appends.flatMap((span) => (wanted.has(unplaced.of(inputOf(span).value)) ? [span, tellers[span.op]] : []));
  }
}

/** Each slot is filled as early as it can be; a read takes effect at its call, or when the last slot that it saw is filled. */
function withReads(order: readonly Span[], slots: readonly Slot[], reads: readonly Span[][]): number[] {
  const schedule = makeSchedule();
  let moment = Number.NEGATIVE_INFINITY;
  for (const { op, call } of reads[0] ?? []) schedule.put(op, call);
  order.forEach((append, at) => {
    moment = Math.max(moment, append.call, (slots[at] as Slot).earliest.call);
    schedule.put(append.op, moment);
    for (const { op, call } of reads[at + 1] ?? []) schedule.put(op, Math.max(moment, call));
  });
  return schedule.order();
}
