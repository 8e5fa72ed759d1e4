/**
 * Decides between pass, partial, inconclusive and known. Scenarios, suites and `crash-states` only say what they saw, as concerns.
 * A violation is no concern: a checker reports it, and `known.ts` says whether it is accepted.
 */

import type { Finding, TestResult } from '../model/finding.ts';
import { untestedOf } from '../model/verdict.ts';
import type { Sweep } from './points.ts';

const effects = {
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
} as const;

/** Something that keeps a test without a new violation from being a plain pass. */
export interface Concern {
  readonly kind: keyof typeof effects;
  /** For a person, without a full stop. */
  readonly because: string;
}

export const concernsOf = (kind: Concern['kind'], reasons: readonly string[]): Concern[] =>
  reasons.map((because) => ({ kind, because }));

export interface Decision {
  readonly kind: 'pass' | 'partial' | 'inconclusive';
  /** The reasons why it is inconclusive. */
  readonly doubts: readonly string[];
  /** The reasons why it is at best partial. */
  readonly gaps: readonly string[];
}

/** Decides what the concerns leave of a pass. The worst one counts. */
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
export const isPartialPass = ({ sweep, shown }: TestResult): boolean =>
  sweep?.partial === true || untestedOf(shown?.verdicts).length > 0;

/** Decides what a pattern is worth apart from its known failure, which accepts nothing but the violation. */
export const decideBesideKnown = ({ accepted, tests }: Finding): Decision =>
  decide(accepted === undefined ? [] : tests.flatMap(({ sweep }) => (sweep ? concernsOfSweep(sweep) : [])));

export const hasUnacceptedDoubt = (finding: Finding): boolean => decideBesideKnown(finding).kind === 'inconclusive';

/** Lists what may be another bug: a point without a verdict, an unexplained wrong answer, or a failure of the user's suite. */
function concernsOfSweep({ points, doubts = [], details }: Sweep): Concern[] {
  const reasons = [...doubts];
  const undecided = points.find(({ outcome }) => outcome === 'INCONCLUSIVE');
  if (undecided !== undefined) reasons.push(`the point ${undecided.id} has no verdict`);
  if (Object(details.suite).isFailureUnexpected === true) reasons.push('the suite failed');
  return concernsOf('no-evidence', reasons);
}
