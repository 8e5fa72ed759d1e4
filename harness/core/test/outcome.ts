/** How a test ends. */

import type { RunId, RunResult } from '../model/finding.ts';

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

/** Something that keeps a test from being a plain pass. `decide.ts` explains the kinds. */
export interface Concern {
  readonly kind: 'aborted' | Failure | Gap;
  /** The reason, as a phrase without a full stop. */
  readonly because: string;
  /** The run that the reason refers to. */
  readonly run?: RunId & Pick<RunResult, 'schedule'>;
}

/** What is missing from the evidence. */
type Gap = 'wrong-answer' | 'no-evidence' | 'no-witness' | 'failed-hook' | 'suspicion' | 'cut-short' | 'not-tried';
