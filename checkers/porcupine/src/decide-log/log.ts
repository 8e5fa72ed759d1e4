// The log and the append list. Offsets already give the order, so it only remains to check that they are consistent
// with each other and with real time.
import { isOrdinary } from '../decide/by-value.ts';
import type { AppendListInput } from '../models/append-list.ts';
import type { LogInput } from '../models/log.ts';
import type { Decision, Operation } from '../types.ts';
import { decideEntries, type Observation } from './entries.ts';

type LogOperation = Operation<LogInput<unknown>>;

/**
 * Decides in O(n log n). Returns `undefined` unless all of the following hold:
 * - A value read at an offset that no append returned has at most one append with an unknown offset.
 * - No value is NaN, null or undefined.
 * - Reads are at non-negative integer offsets.
 */
export function decideLog(initial: readonly unknown[], operations: readonly LogOperation[]): Decision | undefined {
  const isUnsupported = ({ input }: LogOperation): boolean =>
    input.action === 'append' ? !isOrdinary(input.value) : !(Number.isInteger(input.at) && input.at >= 0);
  if (!initial.every(isOrdinary) || operations.some(isUnsupported)) return undefined;
  return decideEntries(initial, operations, isAppend, (input, output) => {
    if (input.action === 'append') return appendedAt(output);
    return output === null ? { least: 0, most: input.at } : { least: input.at + 1, values: [output] };
  });
}

/** The same for a list that is read as a whole, in O(n log n + the total length of the reads). Values may be null. */
export function decideAppendList(
  initial: readonly unknown[],
  operations: readonly Operation<AppendListInput<unknown>>[],
): Decision | undefined {
  return decideEntries(initial, operations, isAppend, (input, output) => {
    if (input.action === 'append') return appendedAt(output);
    return Array.isArray(output)
      ? { least: output.length, most: output.length, values: output }
      : { least: Number.NaN };
  });
}

const isAppend = ({ action }: { readonly action: string }): boolean => action === 'append';

const appendedAt = (offset: unknown): Observation => ({
  least: Number.isInteger(offset) ? Number(offset) + 1 : Number.NaN,
});
