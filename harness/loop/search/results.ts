/** Adds up searches, and lists what they have against a pass. */

import { sumBy } from 'es-toolkit';
import { counted, formatCount } from '../../core/measure/format.ts';
import type { DistinctFailure, KnownViolation, RunResult, SearchedTrials } from '../../core/model/finding.ts';
import { keyOfFailure } from '../../core/search/failures.ts';
import { addProgramCode } from '../../core/search/reached-code.ts';
import { addTrials, concernsOfSearch, describeSearch, noTrials } from '../../core/search/trials.ts';
import { type Concern, decide } from '../../core/test/decide.ts';
import { unacceptedIn } from '../../core/test/known.ts';
import type { Test } from '../../core/test/test.ts';
import { groupsOf } from '../../core/util/groups.ts';
import { seedText } from '../../core/util/random.ts';
import { type Circumstances, idOf, kindOfError } from '../results/conclude.ts';

/** How many further trials of a failure are stored, and how many trials without a verdict. */
export const maxOtherTrials = 4;
export const maxUndecided = 10;
/** The last output of a node may differ each time, so further crashes count as one failure. */
const maxSignatures = 10;

type Known = readonly KnownViolation[] | undefined;

const isKnown = ({ run }: DistinctFailure, known: Known): number => Number(unacceptedIn(run, known).length === 0);

/** Finds the earlier failure that this one repeats. A known failure is never the same as a new one. */
export function sameFailureAs(
  failure: DistinctFailure,
  earlier: readonly DistinctFailure[],
  known: Known,
): DistinctFailure | undefined {
  const alike = earlier.filter((one) => isKnown(one, known) === isKnown(failure, known));
  const crashes = alike.filter(({ signature }) => signature !== undefined);
  const isOneTooMany = failure.signature !== undefined && crashes.length >= maxSignatures;
  return (
    alike.find((one) => keyOfFailure(one) === keyOfFailure(failure)) ?? (isOneTooMany ? crashes.at(-1) : undefined)
  );
}

/** Merges equal failures: keeps a shrunk one or else the earliest, and adds up their trials. Known failures come last. */
export function distinctAmong(failures: readonly DistinctFailure[], known: Known): DistinctFailure[] {
  const sorted = failures.toSorted((a, b) => isKnown(a, known) - isKnown(b, known) || a.foundAfterMs - b.foundAfterMs);
  return groupsOf(sorted, (failure) => `${keyOfFailure(failure)} ${isKnown(failure, known)}`).map((same) => {
    const shown = same.find(({ shrunk }) => shrunk !== undefined) ?? same[0];
    const others = same.flatMap(({ run, others: own = [] }) => (run === shown.run ? own : [run, ...own]));
    return {
      ...shown,
      trials: sumBy(same, ({ trials }) => trials),
      ...(others.length > 0 && { others: others.slice(0, maxOtherTrials) }),
    };
  });
}

/** Adds up the searches of shards. Undefined if there are none. */
export function mergeSearches(
  searches: readonly SearchedTrials[],
  known: readonly KnownViolation[] | undefined,
): SearchedTrials | undefined {
  const [first] = searches;
  if (first === undefined) return undefined;
  const failures = searches.flatMap((search) => search.failures);
  const undecided = searches.flatMap((search) => search.undecided ?? []).slice(0, maxUndecided);
  const worst = searches.flatMap((search) => search.worst ?? []);
  const [unanswered] = searches.flatMap((search) => search.unanswered ?? []);
  const code = addProgramCode(searches.flatMap((search) => search.code ?? []));
  return {
    ...first,
    ...searches.reduce(addTrials, noTrials),
    milliseconds: Math.max(...searches.map(({ milliseconds }) => milliseconds)),
    growth: searches.flatMap((search) => search.growth ?? []),
    failures: distinctAmong(failures, known),
    ...(undecided.length > 0 && { undecided }),
    ...(worst.length > 0 && { worst }),
    ...(unanswered && { unanswered }),
    ...(code.length > 0 && { code }),
  };
}

export function concernsOfTrials(
  test: Test,
  search: SearchedTrials,
  shown: RunResult | undefined,
  { error, interrupted, missing }: Circumstances,
): Concern[] {
  const cited = shown && { run: idOf(test, shown) };
  const problems: Concern[] = [];
  if (error !== undefined) {
    // `replay --seed` would not play a trial.
    const hint =
      error.run && !search.storedNemeses
        ? ` A search with --seed ${seedText(error.run.seed)} begins with this trial, unless earlier trials have shaped it.`
        : '';
    problems.push({ kind: kindOfError(error), because: `${error.message}${hint}` });
  }
  if (search.failed > 0) {
    const counts = search.failures.map(({ anomaly, trials }, position) => {
      const isRepeated = search.failures.slice(0, position).some((earlier) => earlier.anomaly === anomaly);
      return `${formatCount(trials)} with ${isRepeated ? 'another ' : ''}${anomaly}`;
    });
    const because = `${formatCount(search.failed)} of ${counted(search.trials, 'trial')} failed: ${counts.join(', ')}`;
    problems.push({ kind: 'violation', because, ...cited });
  }
  const { doubts } = decide(concernsOfSearch(search));
  const files = (search.undecided ?? []).flatMap(({ file }) => file ?? []);
  const stored = files.length < 2 ? '' : `. The first are stored as ${files.join(', ')}`;
  const undecided = doubts.map((doubt) => `${doubt}${stored}`);
  const reasons = [interrupted ? `interrupted: ${describeSearch(search)}` : [], missing ?? [], undecided].flat();
  for (const because of reasons) problems.push({ kind: 'no-evidence', because, ...cited });
  return problems;
}

export function describePassOfSearch(search: SearchedTrials): string {
  const { gaps } = decide(concernsOfSearch(search));
  return gaps.length === 0 ? describeSearch(search) : `${describeSearch(search)}. Partial: ${gaps.join('; ')}`;
}
