// The log's decision. Little is left to decide: the server told an order, the offsets, and all that
// has to be checked is that it is one, and that calls and returns agree with it.
import { isOrdinary } from '../decide/by-value.ts';
import type { AppendListInput } from '../models/append-list.ts';
import type { LogInput } from '../models/log.ts';
import type { Decision, Operation } from '../types.ts';
import { decideEntries, type Sight } from './entries.ts';

type LogOperation = Operation<LogInput<unknown>>;

/**
 * Decides in O(n log n).
 *
 * Precondition: of two appends that were not told their offset (they were lost, or their output was not seen) no two have a value that
 * was read at an offset of which no append was told; no value is NaN, null or undefined; offsets to read at are natural numbers.
 */
export function decideLog(initial: readonly unknown[], operations: readonly LogOperation[]): Decision | undefined {
  const isOdd = ({ input }: LogOperation): boolean =>
    input.action === 'append' ? !isOrdinary(input.value) : !(Number.isInteger(input.at) && input.at >= 0);
  if (!initial.every(isOrdinary) || operations.some(isOdd)) return undefined;
  return decideEntries(initial, operations, isAppend, (input, output) => {
    if (input.action === 'append') return appendedAt(output);
    return output === null ? { least: 0, most: input.at } : { least: input.at + 1, values: [output] };
  });
}

/** The same for a list that is read as a whole, in O(n log n + the length of all reads). Its values may be null. */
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

const appendedAt = (offset: unknown): Sight => ({ least: Number.isInteger(offset) ? Number(offset) + 1 : Number.NaN });
