// Converts a log that has an order but no timestamps. An event's position becomes its time, so no two events are
// simultaneous.
import type { Operation } from './types.ts';

/** A call or a return. A process runs one operation at a time, so a return belongs to the last call of its process. */
export type Event<I, O> =
  | { readonly type: 'call'; readonly process: number | string; readonly input: I }
  | { readonly type: 'return'; readonly process: number | string; readonly output?: O | undefined };

/**
 * Pairs calls with returns, and lists the operations in call order. A call is lost (it gets no `return`) if it never
 * returns or if its process calls again first.
 *
 * @throws TypeError if a return has no call.
 */
export function operationsFromEvents<I, O>(events: readonly Event<I, O>[]): Operation<I, O>[] {
  const operations: Operation<I, O>[] = [];
  const openByProcess = new Map<number | string, number>();
  events.forEach((event, position) => {
    const { process } = event;
    if (event.type === 'call') {
      openByProcess.set(process, operations.length);
      operations.push({ process, input: event.input, call: position });
      return;
    }
    const open = openByProcess.get(process);
    if (open === undefined) throw new TypeError(`event ${position}: process ${process} returns without a call`);
    openByProcess.delete(process);
    operations[open] = { ...(operations[open] as Operation<I, O>), output: event.output, return: position };
  });
  return operations;
}
