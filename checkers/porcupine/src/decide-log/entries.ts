// The shared checker for counters, logs and lists: slots as in `fillSlots`, some of which are known to hold a
// particular value. A value only has to be unique if it was read, and only among the appends whose position is unknown.
import { byValue } from '../decide/by-value.ts';
import { makeSchedule } from '../decide/schedule.ts';
import { firstToReturn, isLost, lastCalled, refute, type Span, spanOf, UNBOUNDED } from '../decide/span.ts';
import type { Decision, Operation } from '../types.ts';
import { sameJson } from '../util/key.ts';
import { fillSlots, type Slot } from './slots.ts';

/** What an output reveals about the entries, including the initial ones, just after the operation took effect. */
export interface Observation {
  /** The minimum number of entries, which is exact for an append. NaN if the output is impossible. */
  readonly least: number;
  readonly most?: number;
  /** The values of the entries that end at `least`. */
  readonly values?: readonly unknown[];
}

type Appending = { readonly action: string; readonly value?: unknown };

/**
 * Decides in O(n log n + the number of values read). Returns `undefined` if a value read is NaN or has several possible
 * appends.
 */
export function decideEntries<I extends Appending>(
  initial: readonly unknown[],
  operations: readonly Operation<I>[],
  isAppend: (input: I) => boolean,
  observe: (input: I, output: unknown) => Observation,
): Decision | undefined {
  const spans = operations.map(spanOf);
  const inputOf = ({ op }: Span): I => (operations[op] as Operation<I>).input;
  const appends = spans.filter((span) => isAppend(inputOf(span)));
  const slots = appends.map((): Slot => ({ earliest: UNBOUNDED, latest: UNBOUNDED, known: undefined }));
  /** `held`, by entry: its value, if it was read. `readers`, by slot: the first read of that value. */
  const held = initial.concat(new Array(slots.length));
  const readers = new Array<Span | undefined>(slots.length);
  /** Indexed by the minimum number of appends that the read observed. */
  const reads = Array.from({ length: slots.length + 1 }, (): Span[] => []);
  /** The appends whose position is unknown, because they were lost or their output was not observed. */
  const unplaced = byValue(spans.length, (): Span[] => []);
  /** By unplaced append: the read that reveals its position. */
  const witnesses = new Array<Span | undefined>(spans.length);

  for (const span of spans) {
    const { input, output } = operations[span.op] as Operation<I>;
    const observation = isLost(span) || output === undefined ? undefined : observe(input, output);
    if (observation && !(Number.isInteger(observation.least) && observation.least <= held.length))
      return refute([span]);
    if (!isAppend(input)) {
      const core = isLost(span) ? undefined : noteRead(span, observation ?? { least: 0 });
      if (core) return refute(core);
    } else if (observation) {
      const slot = slots[observation.least - initial.length - 1];
      if (slot === undefined || slot.known) return refute([slot?.known, span]);
      slot.known = span;
    } else unplaced.of(input.value).push(span);
  }
  if (held.includes(Number.NaN)) return undefined;

  for (const [at, slot] of slots.entries()) {
    const [reader, value] = [readers[at], held[initial.length + at]];
    if (reader === undefined || (slot.known && sameJson(inputOf(slot.known).value, value))) continue;
    if (slot.known) return refute([slot.known, reader]);
    const [source, duplicate] = unplaced.of(value);
    if (duplicate) return undefined;
    // Every append of the value is known to be in another slot.
    if (source === undefined || witnesses[source.op]) return refute([reader, ...appendsOf([value])]);
    slot.known = source;
    witnesses[source.op] = reader;
  }
  const open = unplaced.all.flat().filter(({ op }) => !witnesses[op]);
  const filling = fillSlots(slots, open);
  if ('order' in filling) return { verdict: 'valid', order: withReads(filling.order, slots, reads) };
  // Inferring an append's slot from a read relies on all other appends of that value being elsewhere, so include them.
  const inferred = filling.core.filter(({ op }) => witnesses[op]).map((span) => inputOf(span).value);
  return refute([...filling.core, ...appendsOf(inferred)]);

  /** Records a read. Returns the conflicting operations, if any. */
  function noteRead(read: Span, { least, most: limit = held.length, values = [] }: Observation) {
    if (limit < initial.length) return [read];
    reads[Math.max(0, least - initial.length)]?.push(read);
    const [last, next] = [slots[least - initial.length - 1], slots[limit - initial.length]];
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

  /** All appends of the values, with the reads that reveal their slots. */
  function appendsOf(values: readonly unknown[]) {
    const wanted = new Set(values.map(unplaced.of));
    return appends.flatMap((span) => (wanted.has(unplaced.of(inputOf(span).value)) ? [span, witnesses[span.op]] : []));
  }
}

/**
 * Fills each slot as early as possible. A read takes effect at its call or after the last slot that it saw, whichever
 * is later.
 */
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
