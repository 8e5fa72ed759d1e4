// The set. Without whole-set reads, each element is an independent object. With them, and without removals, the reads
// form a chain that gives the order.
import { byValue } from '../decide/by-value.ts';
import { makeSchedule } from '../decide/schedule.ts';
import { isLost, refute, type Span, spanOf } from '../decide/span.ts';
import type { SetInput } from '../models/set.ts';
import type { Decision, Operation } from '../types.ts';
import { type Element, placeElement } from './set-elements.ts';
import { placeGrowth, type Read } from './set-growth.ts';

/**
 * Decides in O(n log n + the total size of the reads) if no element is added twice (counting lost additions), and
 * either no whole-set read was observed or nothing is removed. Returns `undefined` otherwise.
 */
export function decideSet(operations: readonly Operation<SetInput<unknown>>[]): Decision | undefined {
  const elements = byValue(operations.length, (): Element => ({ add: undefined, uses: [], lastRead: undefined }));
  const reads: Read[] = [];
  const schedule = makeSchedule();
  let impossible: Span | undefined; // an operation whose output is impossible if additions are unique
  for (const [op, operation] of operations.entries()) {
    const { input, call } = operation;
    const span = spanOf(operation, op);
    const output = isLost(span) ? undefined : operation.output;
    if (input.action === 'add') {
      const element = elements.of(input.value);
      if (element.add) return undefined;
      element.add = span;
      if (output !== undefined && output !== true) impossible = span;
    } else if (output === undefined && input.action !== 'remove') {
      if (!isLost(span)) schedule.put(op, call);
    } else if (input.action === 'read') {
      if (Array.isArray(output)) reads.push({ span, values: output });
      else impossible = span;
    } else if (output === undefined || typeof output === 'boolean') {
      const removes = input.action === 'remove';
      elements.of(input.value).uses.push({ op, call, return: span.return, removes, found: output });
    } else impossible = span;
  }
  if (impossible) return refute([impossible]);
  if (reads.length > 0 && operations.some(({ input }) => input.action === 'remove')) return undefined;
  for (const element of elements.all) {
    // For an element that was never added, `placeGrowth` only checks that no read contains it.
    const core = reads.length > 0 && element.add ? undefined : placeElement(element, schedule);
    if (core) return refute(core);
  }
  const core = reads.length > 0 ? placeGrowth(reads, elements, schedule) : undefined;
  return core ? refute(core) : { verdict: 'valid', order: schedule.order() };
}
