/**
 * Jepsen's `:drain` of a queue, which takes all that is left: as many dequeues as it returned elements (`expand-queue-drain-ops`
 * of jepsen's checker.clj).
 *
 * A drain that did not return may have taken anything, and then nothing can be said of the queue.
 */
import type { Operation } from '../../core/model/types.ts';
import type { ParsedHistory } from './pairing.ts';

export function withoutDrains(given: Operation[]): ParsedHistory {
  const isDrain = ({ action }: Operation): boolean => action === 'drain';
  if (!given.some(isDrain) || !given.some(({ action }) => action === 'enqueue')) return { operations: given };
  if (given.some((one) => isDrain(one) && one.completion.type === 'info')) {
    return { operations: given, note: 'a drain did not return, and may have taken any element' };
  }
  let fresh = given.reduce((most, { process }) => Math.max(most, process), 0) + 1;
  const operations = given.flatMap((operation): Operation[] => {
    if (!isDrain(operation)) return [operation];
    const { completion } = operation;
    const taken = completion.type === 'ok' && Array.isArray(completion.output) ? completion.output : [];
    return taken.map((output) => ({
      ...operation,
      process: fresh++,
      action: 'dequeue',
      input: null,
      completion: { type: 'ok', output },
    }));
  });
  return { operations: operations.map((operation, index) => ({ ...operation, index })) };
}
