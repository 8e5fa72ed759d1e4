/**
 * Decides between pass, partial, inconclusive and known. Scenarios, suites and `crash-states` only say what they saw, as concerns.
 * Violations are handled elsewhere: a checker reports each, and `known.ts` says whether it is accepted.
 */

import type { Finding, RunResult, TestResult, Verified } from '../model/finding.ts';
import { untestedOf } from '../model/verdict.ts';
import { concernsOfSearch } from '../search/trials.ts';
import type { Concern } from './outcome.ts';
import type { Sweep } from './points.ts';

const effects: Readonly<Record<Concern['kind'], Decision['kind']>> = {
  /** The service answered wrongly, and no finding reports that. It may have been while pitchpole was only learning. */
  'wrong-answer': 'inconclusive',
  /** The thing that is tested was never seen to work, or never met a fault. */
  'no-evidence': 'inconclusive',
  /** A hook was called, but did not do its work. */
  'failed-hook': 'partial',
  /** A difference that was not confirmed, or that no client can see. */
  suspicion: 'partial',
  /** A failure ended a run before its steps were over. */
  'cut-short': 'partial',
  /** Something was left out, or tried only in a weaker form. */
  'not-tried': 'partial',
};

export type { Concern };

export const concernsOf = (kind: Concern['kind'], reasons: readonly string[]): Concern[] =>
  reasons.map((because) => ({ kind, because }));

export interface Decision {
  readonly kind: 'pass' | 'partial' | 'inconclusive';
  /** The reasons why it is inconclusive. */
  readonly doubts: readonly string[];
  /** The reasons why it is at best partial. */
  readonly gaps: readonly string[];
}

/** Decides whether a test with these concerns is a pass, partial or inconclusive. The worst concern counts. */
export function decide(concerns: readonly Concern[]): Decision {
  const reasonsFor = (effect: Decision['kind']): string[] => [
    ...new Set(concerns.filter(({ kind }) => effects[kind] === effect).map(({ because }) => because)),
  ];
  const doubts = reasonsFor('inconclusive');
  const gaps = reasonsFor('partial');
  if (doubts.length > 0) return { kind: 'inconclusive', doubts, gaps };
  return { kind: gaps.length > 0 ? 'partial' : 'pass', doubts, gaps };
}

/** Whether a test that has passed did so only in part. */
export const isPartialPass = (result: TestResult): boolean => result.sweep?.partial === true || isIncomplete(result);

/** Whether a scenario has left out a part. */
export const isIncomplete = (result: TestResult): boolean =>
  (result.search === undefined ? untestedBy(result) : concernsOfSearch(result.search)).length > 0;

/** What the shown run of a test has left out, and the caveats of its other runs. */
export const untestedBy = ({ shown, otherCaveats = [] }: TestResult): readonly string[] => [
  ...untestedOf(shown?.verdicts),
  ...otherCaveats,
];

/** Decides a pattern's result apart from its known failure. `knownFailures` accepts the violation, but no concern. */
export const decideBesideKnown = ({ accepted, tests }: Finding): Decision =>
  decide(accepted === undefined ? [] : tests.flatMap(concernsOfTest));

export const hasUnacceptedDoubt = (finding: Finding): boolean => decideBesideKnown(finding).kind === 'inconclusive';

/** Lists what the runs of a failed test have left open, which its outcome does not show. */
export function concernsOfRuns({ tried, failed, inconclusive, caveats = [] }: Verified, isSearch = false): Concern[] {
  const concerns = [...failed.flatMap(concernsOfFailedRun), ...concernsOf('not-tried', caveats)];
  const hasPassed = tried > failed.length + inconclusive.length;
  if (!hasPassed && failed.every(({ earlyEnd }) => earlyEnd?.isBeforeFaults))
    concerns.push({ kind: 'no-evidence', because: 'no fault was injected before the failure cut the test short' });
  if (inconclusive.length > 0) {
    const kind = isSearch || 2 * inconclusive.length > tried ? 'no-evidence' : 'not-tried';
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

function concernsOfTest(result: TestResult): readonly Concern[] {
  const { sweep, concerns } = result;
  if (sweep !== undefined) return concernsOfSweep(sweep);
  return concerns ?? concernsOf('not-tried', untestedBy(result));
}

/** Lists what may be another bug: a point without a verdict, an unexplained wrong answer, or a failure of the user's suite. */
function concernsOfSweep({ points, doubts = [], details }: Sweep): Concern[] {
  const reasons = [...doubts];
  const undecided = points.find(({ outcome }) => outcome === 'INCONCLUSIVE');
  if (undecided !== undefined) reasons.push(`the point ${undecided.id} has no verdict`);
  if (Object(details.suite).isFailureUnexpected === true) reasons.push('the suite failed');
  return concernsOf('no-evidence', reasons);
}
