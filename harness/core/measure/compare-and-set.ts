/**
 * Detects a compare-and-set that never succeeds. A failed operation has no effect, so it violates no consistency model. But
 * if all of them fail, including some that expected the current value, then successful swaps were not tested.
 */
import type { Json, Operation } from '../model/types.ts';
import { failedPrecondition } from './outcomes.ts';

/** This many unjustified rejections are no coincidence. */
const minRejections = 5;

/** The number of rejected compare-and-sets, if none succeeded although several expected the current value. */
export function rejectedCasCount(operations: readonly Operation[]): number | undefined {
  const all = operations.filter(({ action }) => action === 'cas');
  if (all.length < minRejections || all.some(({ completion }) => completion.type === 'ok')) return undefined;
  const rejected = all.filter(failedPrecondition);
  let unjustified = 0;
  for (const cas of rejected) {
    if (expectedCurrentValue(cas, operations) && ++unjustified >= minRejections) return rejected.length;
  }
  return undefined;
}

/** Whether it expected the value of the last successful operation, and no other write can have happened since. */
function expectedCurrentValue(cas: Operation, operations: readonly Operation[]): boolean {
  const { key, input, calledAt, returnedAt = calledAt } = cas;
  const others = operations.filter((other) => other.key === key && other.completion.type !== 'fail');
  const last = others
    .filter((other) => other.completion.type === 'ok' && (other.returnedAt ?? Infinity) <= calledAt)
    .reduce<Operation | undefined>(
      (latest, other) => (latest && latest.calledAt > other.calledAt ? latest : other),
      undefined,
    );
  if (last === undefined || !Array.isArray(input) || !isSame(input[0] ?? null, valueAfter(last))) return false;
  return !others.some(
    (other) =>
      other !== last &&
      other.action !== 'read' &&
      other.calledAt < returnedAt &&
      (other.completion.type === 'info' || (other.returnedAt ?? Infinity) > last.calledAt),
  );
}

const valueAfter = ({ action, input, completion }: Operation): Json =>
  action === 'read' && completion.type === 'ok' ? completion.output : input;

const isSame = (a: Json, b: Json): boolean => JSON.stringify(a) === JSON.stringify(b);
