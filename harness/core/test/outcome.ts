/** How a test ends. */

/** From worst to best. */
export const outcomes = ['ERROR', 'FAIL', 'INCONCLUSIVE', 'PASS', 'SKIPPED'] as const;

/** `ERROR`: a run threw. `INCONCLUSIVE`: there is not enough evidence to pass or fail. */
export type Outcome = (typeof outcomes)[number];

/** Why a test failed: it had a violation, it was to fail and did not, or its signal fired without a violation. */
export type Failure = 'violation' | 'missed' | 'false-alarm';

/** `SKIPPED` if there are none. */
export const worstOutcome = (all: readonly Outcome[]): Outcome =>
  outcomes.find((outcome) => all.includes(outcome)) ?? 'SKIPPED';

export const isFailure = (outcome: Outcome): boolean => outcome === 'FAIL' || outcome === 'ERROR';

/** Something that keeps a test without a new violation from being a plain pass. `decide.ts` explains the kinds. */
export interface Concern {
  readonly kind: 'wrong-answer' | 'no-evidence' | 'failed-hook' | 'suspicion' | 'cut-short' | 'not-tried';
  /** The reason, as a phrase without a full stop. */
  readonly because: string;
}
