/**
 * Compare-and-sets that never succeed. Each refusal breaks no rule, since what did not happen proves nothing; but where all are refused,
 * and some had expected just what was there, nothing is known of the ones that would succeed.
 */
import type { Json, Operation } from '../model/types.ts';

/** So many refusals in vain are no accident. */
const enough = 5;

/** How many were refused, where none ever succeeded and some had expected what was there; else undefined. */
export function neverSwapped(operations: readonly Operation[]): number | undefined {
  const all = operations.filter(({ action }) => action === 'cas');
  if (all.length < enough || all.some(({ completion }) => completion.type === 'ok')) return undefined;
  const refused = all.filter(isRefused);
  let wrongly = 0;
  for (const one of refused) {
    if (expectedWhatWasThere(one, operations) && ++wrongly >= enough) return refused.length;
  }
  return undefined;
}

const isRefused = ({ completion }: Operation): boolean =>
  completion.type === 'fail' && completion.error === 'precondition';

/** The last answer had told it, and since that was asked nobody else can have written. */
function expectedWhatWasThere(cas: Operation, operations: readonly Operation[]): boolean {
  const { key, input, calledAt, returnedAt = calledAt } = cas;
  const others = operations.filter((other) => other.key === key && other.completion.type !== 'fail');
  const last = others
    .filter((other) => other.completion.type === 'ok' && (other.returnedAt ?? Infinity) <= calledAt)
    .reduce<Operation | undefined>(
      (latest, one) => (latest && latest.calledAt > one.calledAt ? latest : one),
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

const isSame = (one: Json, other: Json): boolean => JSON.stringify(one) === JSON.stringify(other);
