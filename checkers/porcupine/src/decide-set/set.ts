// The set's decision. There are two: without reads of the whole set each element is an object by itself, and with them none is,
// but then, if nothing is ever removed, the reads must grow, and so tell the order.
import { byValue } from '../decide/by-value.ts';
import { makeSchedule } from '../decide/schedule.ts';
import { convict, isLost, type Span, spanOf } from '../decide/span.ts';
import type { SetInput } from '../models/set.ts';
import type { Decision, Operation } from '../types.ts';
import { type Element, placeElement } from './set-elements.ts';
import { placeGrowth, type Read } from './set-growth.ts';

/**
 * Decides where no element is added by two operations (lost ones counted), in O(n log n + the size of all reads): if
 * no read of the whole set was seen, or nothing is removed. `undefined` otherwise.
 */
export function decideSet(operations: readonly Operation<SetInput<unknown>>[]): Decision | undefined {
  const elements = byValue(operations.length, (): Element => ({ add: undefined, uses: [], lastRead: undefined }));
  const reads: Read[] = [];
  const schedule = makeSchedule();
  let impossible: Span | undefined; // no set with unique additions gives its output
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
  if (impossible) return convict([impossible]);
  if (reads.length > 0 && operations.some(({ input }) => input.action === 'remove')) return undefined;
  for (const element of elements.all) {
    // Reads of the whole say nothing more of an element that nobody added than that they must not have it.
    const core = reads.length > 0 && element.add ? undefined : placeElement(element, schedule);
    if (core) return convict(core);
  }
  const core = reads.length > 0 ? placeGrowth(reads, elements, schedule) : undefined;
  return core ? convict(core) : { verdict: 'valid', order: schedule.order() };
}
