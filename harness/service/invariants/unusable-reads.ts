/** Finds reads that say too little for a pass. A read may fail during a fault, but not for reasons of its own. */
import { formatCount, formatDuration } from '../../core/measure/format.ts';
import { firstFaultAt, isDisturbed } from '../../core/measure/phases.ts';
import { commonestError } from '../../core/measure/serving.ts';
import type { History, Operation } from '../../core/model/types.ts';
import { leavesOf, placeOf, valueAt } from '../json.ts';
import type { Invariant } from './invariant.ts';

const isOk = ({ completion }: Operation): boolean => completion.type === 'ok';

/** `get` returns null for a 404, and `null >= 0` is true. So a misspelt path would turn an invariant off. */
export function whyNotFound({ name, acceptsNotFound }: Invariant, attempts: readonly Operation[]): string | undefined {
  const missing = attempts.filter(isOk).map(({ completion }) => completion.notes?.notFound ?? []);
  // A path with an ID is not requested until the first item exists.
  const route = missing.at(-1)?.find((path) => {
    const first = missing.findIndex((paths) => paths.includes(path));
    return missing.slice(first).every((paths) => paths.includes(path)) && 2 * first < missing.length;
  });
  if (route === undefined || acceptsNotFound === true) return undefined;
  return `the \`read\` of \`${name}\` kept getting HTTP 404 for ${route}: check the path, or add \`accept: { statuses: { '${name}': [404] } }\``;
}

export function whyUnusable({ name }: Invariant, attempts: readonly Operation[], history: History): string | undefined {
  const faultAt = firstFaultAt(history);
  const isBaseline = ({ returnedAt = faultAt }: Operation): boolean => returnedAt < faultAt;
  const broken = attempts.find((attempt) => {
    const { thrown, unusable, notFound } = attempt.completion.notes ?? {};
    // During a fault, a driver may throw, and a gateway may answer 404.
    return isBaseline(attempt) ? (thrown ?? unusable) : thrown === 'assertion' || (unusable && !notFound);
  });
  if (broken !== undefined && broken.completion.type !== 'ok') {
    return `the \`read\` of \`${name}\` at ${formatDuration(broken.calledAt)} could not be used: ${broken.completion.error}`;
  }
  const loadedAt =
    history.operations.find((operation) => operation.key !== undefined && isOk(operation))?.returnedAt ?? 0;
  const underLoad = attempts.filter(({ phase, calledAt }) => phase !== 'final' && calledAt > loadedAt);
  // After a fault, a read should work again once the actions do.
  const isRecovered = ({ calledAt: from, returnedAt: to = from }: Operation): boolean => {
    const previous = history.operations.findLast(({ key, returnedAt = to }) => key !== undefined && returnedAt < from);
    return previous !== undefined && isOk(previous) && !isDisturbed(history, { from: previous.calledAt, to });
  };
  const due = underLoad.filter((attempt) => isBaseline(attempt) || isRecovered(attempt));
  const failed = (underLoad.some(isOk) ? due : underLoad).filter((attempt) => !isOk(attempt));
  if (2 * failed.length > due.length && (failed.length > 1 || !underLoad.some(isOk))) {
    return `\`${name}\` could not be read under load: ${formatCount(failed.length)} reads failed (${commonestError(failed)})`;
  }
  return whyNull(name, attempts.filter(isOk));
}

/** JSON has no NaN, so a service sends null instead, which compares like 0. */
function whyNull(name: string, reads: readonly Operation[]): string | undefined {
  const [first, last] = [reads[0]?.completion, reads.at(-1)?.completion];
  if (reads[0]?.phase === 'final' || last?.notes?.notFound !== undefined) return undefined;
  for (const [path, leaf] of leavesOf(last?.output)) {
    if (leaf !== null || typeof valueAt(first?.output, path) !== 'number') continue;
    return `\`${name}\` had a number${placeOf(path)} before the load and null at the end, which is how JSON writes NaN: if null is a valid value, replace it in \`read\``;
  }
  return undefined;
}
