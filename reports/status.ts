/** How an outcome is shown, with a short reason. */
import type { Outcome as TestOutcome } from '../harness/core/test/outcome.ts';

/** `KNOWN` is a failure that `knownFailures` accepts. */
export type Outcome = TestOutcome | 'KNOWN';

/** From worst to best. */
export const outcomes: readonly Outcome[] = ['ERROR', 'FAIL', 'INCONCLUSIVE', 'KNOWN', 'PASS', 'SKIPPED'];

/**
 * An outcome, refined by what was run. A test has `held` or is `broken`. A flaw is `reproduced` or `not-reproduced`, or its fixed
 * variant has `regressed`. Sabotage is `noticed` or `not-noticed`.
 */
export type DisplayStatus =
  | 'crashed'
  | 'unknown'
  | 'skipped'
  | 'not-checkable'
  | 'held'
  | 'partial'
  | 'broken'
  | 'reproduced'
  | 'not-reproduced'
  | 'regressed'
  | 'noticed'
  | 'not-noticed'
  | 'false-alarm'
  | 'known';

const statuses: Readonly<Record<DisplayStatus, readonly [outcome: Outcome, reason: string, meaning: string]>> = {
  crashed: ['ERROR', 'aborted', 'A run aborted with an unexpected error.'],
  regressed: ['FAIL', 'regressed', 'A violation was found in the fixed variant, which must pass.'],
  broken: ['FAIL', 'violation', 'The system violated a guarantee that the test checks.'],
  'not-reproduced': [
    'FAIL',
    'not reproduced',
    'The buggy variant did not fail as expected, or its signal did not fire. This test cannot detect the flaw.',
  ],
  'false-alarm': ['FAIL', 'false alarm', 'The signal fired in the fixed variant, although that run had no violation.'],
  'not-noticed': [
    'FAIL',
    'sabotage missed',
    'A system with this bug would pass the test. A checker is missing, or the workload never exercises this path.',
  ],
  unknown: ['INCONCLUSIVE', 'lacks evidence', 'There is not enough evidence to pass or fail.'],
  known: ['KNOWN', 'accepted failure', 'The test failed, and `knownFailures` in the config file accepts that for now.'],
  reproduced: ['PASS', 'reproduced', 'The buggy variant failed as expected, so this test detects the flaw.'],
  noticed: ['PASS', 'sabotage caught', 'The checkers detected the wrong client results.'],
  partial: ['PASS', 'partial', 'No violation was found, but some points, calls or scenarios were not tried.'],
  held: ['PASS', 'no violation', 'No violation was found.'],
  skipped: ['SKIPPED', 'not run', 'The pattern was not run.'],
  'not-checkable': ['SKIPPED', 'not checkable', 'The pattern cannot be seen from outside the service.'],
};

/** From worst to best. */
export const displayStatuses = Object.keys(statuses) as readonly DisplayStatus[];

export const outcomeOf = (status: DisplayStatus): Outcome => statuses[status][0];

/** `PASS (reproduced)`, `FAIL (violation)`. */
export const statusLabel = (status: DisplayStatus): string => `${outcomeOf(status)} (${statuses[status][1]})`;

/** The reason as a full sentence. */
export const statusMeaning = (status: DisplayStatus): string => statuses[status][2];

export const outcomeGlyphs: Readonly<Record<Outcome, string>> = {
  ERROR: '!',
  FAIL: '✕',
  INCONCLUSIVE: '?',
  KNOWN: '~',
  PASS: '✓',
  SKIPPED: '–',
};

/** The names of Chalk's colours. */
export const outcomeColors = {
  PASS: 'green',
  FAIL: 'red',
  INCONCLUSIVE: 'yellow',
  KNOWN: 'yellow',
  ERROR: 'magenta',
  SKIPPED: 'dim',
} as const;

export const statusGlyph = (status: DisplayStatus): string => outcomeGlyphs[outcomeOf(status)];

/** The CSS class of an outcome: `pass`, `fail` … A known failure has the warning colour. */
export const outcomeClass = (outcome: Outcome): string =>
  outcome === 'KNOWN' ? 'inconclusive' : outcome.toLowerCase();

export const statusClass = (status: DisplayStatus): string => outcomeClass(outcomeOf(status));

export const needsAttention = (status: DisplayStatus): boolean =>
  !['KNOWN', 'PASS', 'SKIPPED'].includes(outcomeOf(status));

/** Adds up counts of statuses by outcome, worst first. Outcomes that do not occur are left out. */
export function countOutcomes(counts: Iterable<readonly [DisplayStatus, number]>): (readonly [Outcome, number])[] {
  const totals = new Map<Outcome, number>();
  for (const [status, count] of counts) totals.set(outcomeOf(status), (totals.get(outcomeOf(status)) ?? 0) + count);
  return outcomes.filter((outcome) => totals.has(outcome)).map((outcome) => [outcome, totals.get(outcome) ?? 0]);
}

/** `1 FAIL, 12 PASS`. */
export const outcomesText = (counts: Iterable<readonly [DisplayStatus, number]>): string =>
  countOutcomes(counts)
    .map(([outcome, count]) => `${count} ${outcome}`)
    .join(', ');
