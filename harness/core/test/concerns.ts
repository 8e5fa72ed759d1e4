/** Lists the concerns of finished results, from which `decide.ts` gets a suite's exit code, and what a report calls partial. */

import type { Finding, RunResult, SuiteResult, TestResult, Verified } from '../model/finding.ts';
import { untestedOf } from '../model/verdict.ts';
import { concernsOfSearch } from '../search/trials.ts';
import { type Concern, concernsOf, type Decision, decide } from './decide.ts';
import type { Sweep } from './points.ts';

export function concernsOfSuite({ findings, missing = [] }: SuiteResult): Concern[] {
  return [...concernsOf('no-evidence', missing), ...findings.flatMap(concernsOfFinding)];
}

/** `knownFailures` accepts a violation, but nothing else. */
export function concernsOfFinding(finding: Finding): Concern[] {
  const { pattern, untested, skipped = '', accepted } = finding;
  if (untested) return [{ kind: 'no-evidence', because: skipped }];
  const ofTests = applicableTests(finding).flatMap((result) =>
    result.outcome === 'FAIL' && accepted !== undefined ? [] : concernsOfOutcome(result),
  );
  const partialSweeps = finding.tests.filter(({ sweep }) => sweep?.partial && !sweep.isListing);
  const skippedScenarios = finding.tests.length === 0 ? [] : (pattern.contract?.skipped ?? []);
  return [
    ...ofTests,
    ...concernsBesideKnown(finding),
    ...partialSweeps.map((): Concern => ({ kind: 'not-tried', because: 'some points or calls were not tried' })),
    ...skippedScenarios.map(({ name, because }): Concern => ({ kind: 'not-tried', because: `${name} ${because}` })),
  ];
}

/** A kind of sabotage that does not apply to the workload does not count, unless none applies. */
export function applicableTests({ tests }: Finding): readonly TestResult[] {
  const applicable = tests.filter(({ isInapplicable }) => !isInapplicable);
  return applicable.length > 0 ? applicable : tests;
}

function concernsOfOutcome(result: TestResult): Concern[] {
  const { outcome, failure = 'violation', because } = result;
  switch (outcome) {
    case 'ERROR':
      return [{ kind: 'aborted', because }];
    case 'FAIL':
      return [{ kind: failure, because }];
    case 'INCONCLUSIVE':
      return [{ kind: 'no-evidence', because }];
    case 'PASS':
      return concernsOf('not-tried', leftOutBy(result));
    case 'SKIPPED':
      return [];
  }
}

/** Whether a test that has passed did so only in part. */
export const isPartialPass = (result: TestResult): boolean => result.sweep?.partial === true || isIncomplete(result);

/** Whether a scenario has left out a part. */
export const isIncomplete = (result: TestResult): boolean => leftOutBy(result).length > 0;

/** What a search has left out. For another test, what its shown run has, and the caveats of its other runs. */
export function leftOutBy({ search, shown, otherCaveats = [] }: TestResult): readonly string[] {
  return search === undefined
    ? [...untestedOf(shown?.verdicts), ...otherCaveats]
    : decide(concernsOfSearch(search)).gaps;
}

/** Decides a pattern's result apart from its known failure. */
export const decideBesideKnown = (finding: Finding): Decision => decide(concernsBesideKnown(finding));

export const hasUnacceptedDoubt = (finding: Finding): boolean => decideBesideKnown(finding).kind === 'inconclusive';

function concernsBesideKnown({ accepted, tests }: Finding): Concern[] {
  if (accepted === undefined) return [];
  return tests.flatMap((result) => {
    const { sweep, concerns } = result;
    if (sweep !== undefined) return concernsOfSweep(sweep);
    return concerns ?? concernsOf('not-tried', leftOutBy(result));
  });
}

/**
 * The inconclusive runs that prevent a pass. Runs that merely prove nothing do so only if they are the majority.
 *
 * @param isSearch a run of the search that gave up may have met a rare bug, so other seeds do not outvote it
 */
export function blockingRuns(
  { inconclusive, tried }: Pick<Verified, 'inconclusive' | 'tried'>,
  isSearch = false,
): readonly RunResult[] {
  const unreliable = inconclusive.filter(({ vacuous }) => vacuous === undefined);
  return isSearch || (unreliable.length === 0 && 2 * inconclusive.length > tried) ? inconclusive : unreliable;
}

/** Lists what the runs of a failed test have left open, which its outcome does not show. */
export function concernsOfRuns(runs: Verified, isSearch = false): Concern[] {
  const { tried, failed, inconclusive, caveats = [] } = runs;
  const concerns = [...failed.flatMap(concernsOfFailedRun), ...concernsOf('not-tried', caveats)];
  const hasPassed = tried > failed.length + inconclusive.length;
  if (!hasPassed && failed.every(({ earlyEnd }) => earlyEnd?.isBeforeFaults))
    concerns.push({ kind: 'no-evidence', because: 'no fault was injected before the failure cut the test short' });
  if (inconclusive.length > 0) {
    const kind = blockingRuns(runs, isSearch).length > 0 ? 'no-evidence' : 'not-tried';
    concerns.push({ kind, because: `${inconclusive.length} of ${tried} runs had no verdict` });
  }
  return concerns;
}

function concernsOfFailedRun({ earlyEnd, verdicts, doubts }: RunResult): Concern[] {
  if (earlyEnd !== undefined) return [{ kind: 'cut-short', because: `a run was cut short (${earlyEnd.because})` }];
  // The violation may be why these checkers have no verdict, so they do not make the test inconclusive.
  const undecided = verdicts.filter(({ valid }) => valid === 'unknown').map(({ summary }) => summary);
  return concernsOf('not-tried', [...untestedOf(verdicts), ...undecided, ...doubts]);
}

/** Lists what may be another bug: a point without a verdict, an unexplained wrong answer, or a failure of the user's suite. */
function concernsOfSweep({ points, doubts = [], details }: Sweep): Concern[] {
  const reasons = [...doubts];
  const undecided = points.find(({ outcome }) => outcome === 'INCONCLUSIVE');
  if (undecided !== undefined) reasons.push(`the point ${undecided.id} has no verdict`);
  if (Object(details.suite).isFailureUnexpected === true) reasons.push('the suite failed');
  return concernsOf('no-evidence', reasons);
}
