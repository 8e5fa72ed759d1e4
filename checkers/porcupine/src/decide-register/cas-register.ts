// The decision of a register with or without compare-and-set. Lost ones need not be guessed: where values are made
// once, a lost compare-and-set took effect if its value was needed, and may be left out if it was not.

import { byValue } from '../decide/by-value.ts';
import { makeSchedule } from '../decide/schedule.ts';
import { NEVER } from '../decide/span.ts';
import { ints } from '../ints.ts';
import type { CasRegisterInput } from '../models/cas-register.ts';
import type { Decision, Operation } from '../types.ts';
import { arrange, lineUp } from './cells.ts';
import { placeRefused, type Refusal } from './refused.ts';

/**
 * Decides in O(n log n) where no value that was read or that a compare-and-set found was made by two operations: writes,
 * compare-and-sets that swapped or were lost, and the start, which made the initial value. (Where only reads found it,
 * operations that were called after the last of them returned do not count. A compare-and-set of a value to itself is a read.)
 *
 * Undefined as well for a compare-and-set that returned and did not say whether it swapped, for NaN, which is unequal to itself, and
 * where failed ones are observations that no place was found for, unless its value was there for certain all the time.
 */
export function decideCasRegister(
  { initial, failedCas }: { readonly initial: unknown; readonly failedCas: 'observation' | 'nothing' },
  operations: readonly Operation<CasRegisterInput<unknown>, unknown>[],
): Decision | undefined {
  const count = operations.length;
  const call = operations.map((one) => one.call).concat(-NEVER);
  const returns = operations.map((one) => one.return ?? NEVER).concat(-NEVER);
  const none = (): Int32Array => ints(count + 1, -1);
  const cells = { call, returns, finds: none(), makes: none(), mightMake: none(), values: 0 };
  const numbers = byValue(count, () => cells.values++);
  const refused: Refusal[] = [];
  /** They returned and say nothing, so they can take effect at their calls. */
  const silent: number[] = [];
  cells.makes[count] = numbers.of(initial);
  for (let op = 0; op < count; op++) {
    const { input, output, return: returned } = operations[op] as Operation<CasRegisterInput<unknown>, unknown>;
    if (input.action === 'write') {
      if (Number.isNaN(input.value)) return undefined;
      cells.makes[op] = numbers.of(input.value);
    } else if (input.action === 'read') {
      if (returned === undefined) continue;
      if (Number.isNaN(output)) return undefined;
      if (output === undefined) silent.push(op);
      else cells.finds[op] = numbers.of(output);
    } else {
      if (Number.isNaN(input.from) || Number.isNaN(input.to)) return undefined;
      const from = numbers.of(input.from);
      const to = numbers.of(input.to);
      if (returned === undefined || output === true) {
        if (from !== to) cells.makes[op] = to;
        if (from !== to || returned !== undefined) cells.finds[op] = from;
        continue;
      }
      if (from !== to && output === undefined) return undefined;
      if (from !== to) cells.mightMake[op] = to;
      if (output === undefined || failedCas !== 'observation') silent.push(op);
      else refused.push({ op, call: call[op] as number, return: returned, value: from, gap: 0 });
    }
  }
  const arranged = arrange(cells);
  if (arranged === undefined || 'core' in arranged) return arranged;
  const order = refused.length === 0 ? lineUp(arranged, arranged.blocks) : placeRefused(arranged, refused);
  if (!Array.isArray(order)) return order;
  if (silent.length === 0) return { verdict: 'valid', order };
  const schedule = makeSchedule();
  for (const op of silent) schedule.put(op, call[op] as number);
  schedule.putInOrder(order, call);
  return { verdict: 'valid', order: schedule.order() };
}
