/**
 * The format of `result.json` and `--json`, and the types that the package exports for it. Its names and values must not change.
 * It describes every test as a flaw with a buggy and a fixed variant. `results.ts` translates from and to the working model.
 */
import type * as model from '../model/finding.ts';
import type { Control, FaultPlan, Flaw } from '../model/pattern.ts';
import type { Changes, ScheduledFault } from '../model/types.ts';
import type { Outcome } from '../test/outcome.ts';
import type { Sweep } from '../test/points.ts';

/**
 * An older form of `Outcome`: PASS (`reproduced`), FAIL (`not-reproduced`, `regressed`), INCONCLUSIVE (`unknown`) and ERROR
 * (`crashed`).
 */
export type FindingStatus = 'reproduced' | 'not-reproduced' | 'regressed' | 'unknown' | 'crashed';

/** One run with its verdicts. */
export interface RunResult extends Omit<model.RunResult, 'schedule' | 'replayFile'> {
  /** The fault schedule, if it was not drawn from the seed, as in a guided search. */
  readonly bred?: readonly ScheduledFault[];
  /** The history file to replay, if the seed alone does not reproduce the run. */
  readonly toldBy?: string;
}

export type ShrunkRun = model.ShrunkRun<RunResult>;
export type ResolvedRun = model.ResolvedRun<RunResult>;
export type Searched = model.Searched<RunResult>;

/** The runs of the fixed variant. */
export interface FixedRuns extends Omit<model.Verified<RunResult>, 'failed' | 'inconclusive'> {
  /** The runs that failed. */
  readonly convicted: readonly RunResult[];
  /** The runs that were inconclusive. */
  readonly unknown: readonly RunResult[];
}

export interface FlawEvidence {
  readonly searched: Searched;
  readonly acquitted: FixedRuns;
  readonly paired?: RunResult;
  readonly crashed?: string;
  readonly crashedIn?: model.RunId;
  readonly interrupted: boolean;
}

type Unchanged =
  | 'because'
  | 'decisiveRun'
  | 'claims'
  | 'leastServed'
  | 'marks'
  | 'faultPairs'
  | 'stability'
  | 'measurements'
  | 'violations'
  | 'known'
  | 'concerns'
  | 'otherCaveats'
  | 'crashes'
  | 'exemptions';

export interface FlawFinding extends Pick<model.TestResult, Unchanged | 'otherAnomalies' | 'operations' | 'faults'> {
  readonly flaw: Flaw;
  /** Absent before version 0.8.0. */
  readonly outcome?: Outcome;
  readonly status: FindingStatus;
  readonly flawed?: RunResult;
  readonly shrunk?: ShrunkRun;
  readonly resolved?: ResolvedRun;
  readonly flawedTried: number;
  readonly fixed?: RunResult;
  readonly fixedTried: number;
  readonly fixedConvicted: readonly number[];
  readonly fixedUnknown: number;
  readonly sweep?: Sweep & { readonly runs: readonly RunResult[] };
  readonly search?: model.SearchedTrials<RunResult>;
  readonly evidence?: FlawEvidence;
}

/** The result of one pattern. */
export interface Finding extends Omit<model.Finding, 'outcome' | 'tests'> {
  /** `PASS`, `FAIL`, `INCONCLUSIVE`, `ERROR` or `SKIPPED`. Absent before version 0.8.0. */
  readonly outcome?: Outcome;
  readonly status: FindingStatus;
  /** The result of each flaw and each control. */
  readonly flaws: readonly FlawFinding[];
}

export interface Asked extends Pick<model.Asked, 'search'> {
  readonly twins: model.Asked['variants'];
  readonly guided: boolean;
  readonly overrides: Changes & { readonly nemesis?: string; readonly weather?: readonly FaultPlan[] };
}

/** The result of `pitchpole run`. */
export interface SuiteResult extends Omit<model.SuiteResult, 'findings' | 'asked'> {
  readonly findings: readonly Finding[];
  /** Absent for a single run, such as a replay. */
  readonly asked?: Asked;
}

/** A control is stored as a flaw with no switches and no expected anomaly. */
export const flawOf = (control: Control): Flaw => ({ ...control, switches: {}, expect: [] });

const severity: readonly FindingStatus[] = ['reproduced', 'unknown', 'not-reproduced', 'regressed', 'crashed'];

export function worstStatus(statuses: Iterable<FindingStatus>): FindingStatus {
  let result = 0;
  for (const status of statuses) result = Math.max(result, severity.indexOf(status));
  return severity[result] as FindingStatus;
}
