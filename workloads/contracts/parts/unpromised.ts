/** Finds out what the service did where nothing was promised, so that a bug is not hidden by an option that nobody knew. */
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { History, Json, Nanos } from '../../../harness/core/model/types.ts';
import { abstained, type Checker, type Unpromised, type Verdict } from '../../../harness/core/model/verdict.ts';
import { HarnessError } from '../../../harness/core/util/errors.ts';
import type { Candidate, ContractDefinition, Given } from './definition.ts';

/** A time that was measured once is exceeded on another day. */
export const headroom = 1.5;

/** A rule from `limit` proposes its measurement as the promise. This drops a proposal that the contract would refuse. */
export const withValidProposal = <Promises>(
  rule: Checker,
  definition: ContractDefinition<Promises>,
  given: Given<Promises>,
): Checker => ({
  ...rule,
  check(history) {
    const verdict = rule.check(history);
    const { unpromised: [measurement] = [], ...rest } = verdict;
    if (measurement === undefined) return verdict;
    const { promise, value } = measurement;
    return withPromise(definition, given, promise, value) === undefined ? rest : verdict;
  },
});

/** What a user would promise after this measurement. */
export const limitAbove = (value: number, unit: string): Json =>
  unit === 'time' ? durationText(headroom * value, Math.ceil) : Math.ceil(value);

/** As in a config, with few digits. */
export function durationText(time: Nanos, round: (value: number) => number): string {
  if (time >= seconds(10)) return `${round(time / seconds(1))}s`;
  const step = time >= milliseconds(500) ? 100 : 10;
  return `${Math.max(step, step * round(time / milliseconds(step)))}ms`;
}

const name = 'unpromised';

/** Checks the history once more for each of `definition.candidates`, as if it had been promised. It cannot fail a run. */
export const triesCandidates = <Promises>(
  definition: ContractDefinition<Promises>,
  given: Given<Promises>,
): Checker => ({
  name,
  check(history) {
    const candidates = definition.candidates?.(given, history) ?? [];
    const unpromised = candidates.flatMap((candidate) => tryOn(history, candidate, definition, given) ?? []);
    return { ...abstained(name, 'what was not promised cannot fail'), unpromised };
  },
});

function tryOn<Promises>(
  history: History,
  { promise, value, rule = promise, rank = 0, isPartlyTested }: Candidate,
  definition: ContractDefinition<Promises>,
  given: Given<Promises>,
): Unpromised | undefined {
  const stricter = withPromise(definition, given, promise, value);
  if (stricter === undefined) return undefined;
  const verdictWith = (config: Given<Promises>): Verdict | undefined =>
    definition
      .model(config)
      .find((checker) => checker.name === rule)
      ?.check(history);
  const verdict = verdictWith(stricter);
  if (verdict === undefined || verdict.abstained || verdict.valid === 'unknown') return undefined;
  const [breach] = verdict.anomalies;
  if (breach === undefined && isPartlyTested) return undefined;
  if (breach === undefined) return { promise, value, rank, isKept: true, seen: verdict.summary };
  const failsAnyway = verdictWith(given)?.valid === 'invalid';
  return failsAnyway ? undefined : { promise, value, rank, isKept: false, seen: breach.because };
}

/** Undefined if the user has already decided about the promise, or if the config would be refused with it. */
function withPromise<Promises>(
  { promises, validate }: ContractDefinition<Promises>,
  given: Given<Promises>,
  promise: string,
  value: Json,
): Given<Promises> | undefined {
  const parsed = promises.shape[promise]?.safeParse(value);
  if (!parsed?.success || given.promises[promise as keyof Promises] !== undefined) return undefined;
  const stricter = { ...given, promises: { ...given.promises, [promise]: parsed.data } };
  try {
    validate?.(stricter);
    return stricter;
  } catch (error) {
    if (error instanceof HarnessError) return undefined;
    throw error;
  }
}
