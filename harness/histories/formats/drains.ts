/**
 * Expands Jepsen's `:drain`, which empties a queue, into one dequeue per element, like `expand-queue-drain-ops` in Jepsen's
 * checker.clj, and a last dequeue that finds the queue empty. Without that one, a lost element could still be in the queue.
 *
 * A drain with an unknown outcome may have taken any element, so the queue cannot be checked.
 */
import type { Operation } from '../../core/model/types.ts';
import type { ParsedHistory } from './pairing.ts';

export function withoutDrains(given: Operation[]): ParsedHistory {
  const isDrain = ({ action }: Operation): boolean => action === 'drain';
  const isQueue = given.every(isDrain) || given.some(({ action }) => action === 'enqueue' || action === 'dequeue');
  if (!isQueue || !given.some(isDrain)) return { operations: given };
  if (given.some((operation) => isDrain(operation) && operation.completion.type === 'info')) {
    return { operations: given, note: 'a drain did not return, and may have taken any element' };
  }
  let fresh = given.reduce((max, { process }) => Math.max(max, process), 0) + 1;
  const operations = given.flatMap((operation): Operation[] => {
    if (!isDrain(operation)) return [operation];
    const { completion } = operation;
    const taken = completion.type === 'ok' && Array.isArray(completion.output) ? [...completion.output, null] : [];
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
