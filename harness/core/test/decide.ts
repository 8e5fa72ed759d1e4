/**
 * Decides every outcome and exit code. Runs, searches, suites and `crash-states` only say what they saw or did not see, as concerns.
 * `concerns.ts` lists those of finished results.
 */

import { exitCodes, inconclusiveExitCode } from '../util/errors.ts';
import type { Concern, Failure, Outcome } from './outcome.ts';

/** From worst to best. */
const standings = {
  error: { outcome: 'ERROR', exitCode: exitCodes.broken },
  fail: { outcome: 'FAIL', exitCode: 1 },
  inconclusive: { outcome: 'INCONCLUSIVE', exitCode: inconclusiveExitCode },
  partial: { outcome: 'PASS', exitCode: 0 },
  pass: { outcome: 'PASS', exitCode: 0 },
} as const;

type Standing = keyof typeof standings;

const effects: Readonly<Record<Concern['kind'], Standing>> = {
  /** A run threw an unexpected error. */
  aborted: 'error',
  /** A checker found an anomaly that `knownFailures` does not accept. */
  violation: 'fail',
  /** A test that must fail did not fail as expected. */
  missed: 'fail',
  /** A signal fired without a violation. */
  'false-alarm': 'fail',
  /** The service answered wrongly, and no finding reports that. It may have been while pitchpole was only learning. */
  'wrong-answer': 'inconclusive',
  /** A run has no verdict or is missing, or the thing that is tested was never seen to work. */
  'no-evidence': 'inconclusive',
  /** A promise, an operation, a hook or a step was never put to the test. */
  'no-witness': 'inconclusive',
  /** A hook was called, but never did its work. */
  'failed-hook': 'inconclusive',
  /** A difference that did not recur, or that no client can see. */
  suspicion: 'partial',
  /** A failure ended a run before its steps were over. */
  'cut-short': 'partial',
  /** Something that the user has not asked for was left out, or a longer run would try more. */
  'not-tried': 'partial',
};

export type { Concern };

export const concernsOf = (kind: Concern['kind'], reasons: readonly string[]): Concern[] =>
  reasons.map((because) => ({ kind, because }));

export interface Decision {
  readonly kind: Standing;
  readonly outcome: Outcome;
  readonly exitCode: number;
  /** The concern that decides. Absent for a pass, also a partial one. */
  readonly cause?: Concern;
  /** The reasons why it is at best inconclusive. */
  readonly doubts: readonly string[];
  /** The reasons why it is at best partial. */
  readonly gaps: readonly string[];
}

/**
 * The worst concern counts. Of equally bad ones, that is a violation, or else the first.
 *
 * @param failOn with `partial`, a partial pass has the exit code of an inconclusive result
 */
export function decide(concerns: readonly Concern[], failOn?: 'unknown' | 'partial'): Decision {
  const having = (standing: Standing): Concern[] => concerns.filter(({ kind }) => effects[kind] === standing);
  const reasonsFor = (standing: Standing): string[] => [...new Set(having(standing).map(({ because }) => because))];
  const kind = (Object.keys(standings) as Standing[]).find((standing) => having(standing).length > 0) ?? 'pass';
  const { outcome, exitCode } = standings[kind];
  const worst = having(kind);
  const cause = worst.find((concern) => concern.kind === 'violation') ?? worst[0];
  return {
    kind,
    outcome,
    exitCode: kind === 'partial' && failOn === 'partial' ? inconclusiveExitCode : exitCode,
    ...(outcome !== 'PASS' && cause !== undefined && { cause }),
    doubts: reasonsFor('inconclusive'),
    gaps: reasonsFor('partial'),
  };
}

export const isKindOfFailure = (kind: Concern['kind']): kind is Failure => effects[kind] === 'fail';
