/**
 * The results of a suite. A finding combines the runs of two variants: the buggy one must fail with the expected anomaly, and
 * the fixed one must pass. Findings decide the exit code.
 *
 * These types are also the format of `result.json` and `--json`, so their field names must not change.
 */

import type { MatrixFault } from '../matrix/fault-model.ts';
import { seedText } from '../util/random.ts';
import type { ConfigurationReport } from './configuration-report.ts';
import type { StabilityMap } from './stability.ts';
import type { FailurePattern, FaultPlan, Flaw } from './target.ts';
import type {
  Changes,
  History,
  Nanos,
  NodeId,
  Provenance,
  ScheduledFault,
  VariantSettings,
  WorldKind,
} from './types.ts';
import { together, type Validity, type Verdict, worst } from './verdict.ts';

/** Shown to users as PASS (`reproduced`), FAIL (`not-reproduced`, `regressed`), INCONCLUSIVE (`unknown`) and ERROR (`crashed`). */
export type FindingStatus = 'reproduced' | 'not-reproduced' | 'regressed' | 'unknown' | 'crashed';

/** Identifies one run of a flaw. */
export interface RunId {
  readonly variant: 'flawed' | 'fixed';
  readonly seed: number;
}

/** One run with its verdicts. */
export interface RunResult {
  readonly seed: number;
  /** The settings that the target ran with. */
  readonly variant: VariantSettings;
  readonly valid: Validity;
  readonly verdicts: readonly Verdict[];
  /** The distinct anomaly names, sorted. */
  readonly anomalies: readonly string[];
  /** When and why the flaw's signal fired. */
  readonly signal?: { readonly at: Nanos; readonly because: string };
  readonly operations: number;
  /** The share of the load's operations that succeeded, from 0 to 1. */
  readonly served?: number;
  readonly faults: number;
  /** Reasons why the run is inconclusive even if every checker passes, such as a fault that did not take effect. */
  readonly doubts: readonly string[];
  /** Why a run without violations proves nothing: too few operations succeeded, or no fault was injected. `valid` is then `unknown`. */
  readonly vacuous?: string;
  /** When the load was stopped early because a violation had been found. */
  readonly stoppedAt?: Nanos;
  /** The simulator's fingerprint of the execution. */
  readonly hash?: string;
  /** How many operations were sabotaged. */
  readonly sabotaged?: number;
  /** The marks that the nodes reached, sorted. Simulator only. */
  readonly marks?: readonly string[];
  /** The pairs of role and fault that were injected, such as `worker kill`. Simulated node code only. */
  readonly faultPairs?: readonly string[];
  readonly milliseconds: number;
  /** Kept only for the runs that the report shows. */
  readonly history?: History;
  /** The stored history as uncompressed JSON lines, relative to the run's folder. */
  readonly file?: string;
  /** Set instead of `file` if the history is stored with gzip. */
  readonly compressedFile?: string;
  /** Set instead of `file` if the history was omitted. It names a small file from which this version regenerates it. */
  readonly omittedFile?: string;
  /** The log file of each node, next to the history. */
  readonly logs?: Readonly<Record<NodeId, string>>;
  /** The file with the operations' HTTP requests and the log lines on the run's clock, next to the history. */
  readonly traceFile?: string;
  /** The fault schedule, if it was not drawn from the seed, as in a guided search (`harness/suite/search/corpus.ts`). */
  readonly bred?: readonly ScheduledFault[];
  /** The history file to replay, if the seed alone does not reproduce the run. */
  readonly toldBy?: string;
}

/** The run's seed, marked if the seed alone does not reproduce it. */
export const runName = ({ seed, bred }: Pick<RunResult, 'seed' | 'bred'>): string =>
  `${seedText(seed)}${bred === undefined ? '' : ' (guided)'}`;

/** The smallest run found that fails with the same anomaly as the original run. */
export interface ShrunkRun {
  /** The shrunk run, with its history. */
  readonly run: RunResult;
  /** The size of the original run. */
  readonly of: { readonly operations: number; readonly faults: number; readonly nodes: number };
  readonly nodes: number;
  /** How many runs shrinking took. */
  readonly runs: number;
  /** False if shrinking hit its limit, so that a smaller run may exist. */
  readonly finished: boolean;
  /** Failure rates of runs forked at various moments. They show when the failure became inevitable. */
  readonly futures?: readonly FutureMoment[];
}

/** Of the `of` runs that were forked at `at`, `failed` ended in the same anomaly. */
export interface FutureMoment {
  readonly at: Nanos;
  readonly failed: number;
  readonly of: number;
}

/** The first moment from which at least `share` of all forked runs fail, at that moment and every later one. */
export function pointOfNoReturn(moments: readonly FutureMoment[], share = 0.95): Nanos | undefined {
  const last = moments.findLastIndex(({ failed, of }) => failed < share * of);
  return moments[last + 1]?.at;
}

/** The buggy run repeated with the pattern's resolution applied when the signal fired. */
export interface ResolvedRun {
  readonly run: RunResult;
  /** When the resolution was applied. */
  readonly at: Nanos;
  /** The time from `at` to recovery. Absent if the system did not recover. */
  readonly took?: Nanos;
  /** The same time in the run without the resolution. */
  readonly without?: Nanos;
}

export interface ClaimFinding {
  readonly id: string;
  readonly quote: string;
  readonly status: 'confirmed' | 'refuted' | 'unknown';
  readonly measured?: string;
}

interface RunTotals {
  readonly tried: number;
  readonly operations: number;
  readonly faults: number;
}

/** The runs of the buggy variant. */
export interface Searched extends RunTotals {
  /** Failed with an expected anomaly, and the signal fired if the flaw has one. */
  readonly found?: RunResult;
  /** Failed with an expected anomaly, but the signal did not fire. */
  readonly silent?: RunResult;
  /** Failed, but not with an expected anomaly. */
  readonly other?: RunResult;
  readonly last?: RunResult;
}

/** The runs of the fixed variant. */
export interface FixedRuns extends RunTotals {
  /** The runs that failed. */
  readonly convicted: readonly RunResult[];
  /** The runs that were inconclusive. */
  readonly unknown: readonly RunResult[];
  /** The runs that passed although the signal fired. */
  readonly alarmed: readonly RunResult[];
  /** The lowest `RunResult.served` of any passing run. The fewer operations succeed, the less a pass proves. */
  readonly leastServed?: number;
  /** The number of runs that reached each mark. */
  readonly marks: Readonly<Record<string, number>>;
  /** The pairs of role and fault that any run injected. */
  readonly faultPairs?: readonly string[];
}

/** @deprecated Use `FixedRuns`. */
export type Acquitted = FixedRuns;

/** The runs of a flaw, on one machine or several. Its status is derived from this. */
export interface FlawEvidence {
  readonly searched: Searched;
  /** The runs of the fixed variant. */
  readonly acquitted: FixedRuns;
  /** The fixed variant on the buggy variant's seed, if the report shows another run instead. */
  readonly paired?: RunResult;
  /** The message of the first unexpected error. */
  readonly crashed?: string;
  /** The run that threw it, if a seed reproduces it. */
  readonly crashedIn?: RunId;
  readonly interrupted: boolean;
}

export interface FlawFinding {
  readonly flaw: Flaw;
  readonly status: FindingStatus;
  /** The reason for the status, in one sentence. */
  readonly because: string;
  /** The run that `because` refers to, unless the flaw passed. The printed replay command repeats it. */
  readonly decisiveRun?: RunId;
  /** The first buggy run that failed, or else the last one. */
  readonly flawed?: RunResult;
  /** `flawed`, shrunk as far as possible. Simulator only. */
  readonly shrunk?: ShrunkRun;
  readonly resolved?: ResolvedRun;
  /** What these runs show about the pattern's claims. */
  readonly claims?: readonly ClaimFinding[];
  readonly flawedTried: number;
  /** The first fixed run that did not pass cleanly, or else the one on the same seed as `flawed`. */
  readonly fixed?: RunResult;
  readonly fixedTried: number;
  /** The seeds on which the fixed variant failed. */
  readonly fixedConvicted: readonly number[];
  readonly fixedUnknown: number;
  /** The lowest share of successful operations in any passing run of the fixed variant, from 0 to 1. */
  readonly leastServed?: number;
  readonly operations: number;
  readonly faults: number;
  /** The number of fixed runs that reached each mark. Simulator only. */
  readonly marks?: Readonly<Record<string, number>>;
  /** The pairs of role and fault that any fixed run injected, such as `worker kill`. Simulated node code only. */
  readonly faultPairs?: readonly string[];
  /** Set by `pitchpole stability`. Simulator only. */
  readonly stability?: StabilityMap;
  /** Set in a shard, for `pitchpole merge`. */
  readonly evidence?: FlawEvidence;
}

/** How often a suite reached each of a target's marks (`Target.marks`). */
export interface Coverage {
  readonly target: string;
  readonly marks: readonly {
    readonly name: string;
    /** The number of fixed runs that reached the mark. */
    readonly runs: number;
    /** The number that should reach it. */
    readonly wanted: number;
  }[];
}

/** Which faults a suite injected at which roles of a target. */
export interface FaultCoverage {
  readonly target: string;
  readonly pairs: readonly FaultPair[];
}

/** One kind of fault at one role. */
export interface FaultPair {
  readonly role: string;
  readonly fault: MatrixFault;
  /** `excluded`: not injected, because the target's fault model excludes it. */
  readonly status: 'tested' | 'untested' | 'excluded';
  /** Why the fault matrix does not generate this pair. */
  readonly because?: string;
}

/** The result of one pattern. */
export interface Finding {
  readonly pattern: FailurePattern;
  readonly target: string;
  readonly world: WorldKind;
  readonly status: FindingStatus;
  readonly flaws: readonly FlawFinding[];
  readonly milliseconds: number;
  /** Why the pattern was not run. */
  readonly skipped?: string;
  /** Set if the failure is listed in `knownFailures` and has not expired. */
  readonly accepted?: { readonly until: string; readonly because?: string };
  /** The user's overrides as command-line flags, which a replay needs. */
  readonly flags?: readonly string[];
  /** The config file, which a replay needs because it may define the target. */
  readonly config?: string;
  /** The working directory. The paths in replay commands are relative to it. */
  readonly folder?: string;
  /** The images and environment variables of the runs. Real systems only. */
  readonly provenance?: Provenance;
}

/** One part of a suite that is spread over several machines. */
export interface Shard {
  /** Starts at 1. */
  readonly index: number;
  readonly of: number;
}

/** The options of a suite, other than patterns and seeds. */
export interface Asked {
  /** The variants that were run. */
  readonly twins: 'both' | 'flawed' | 'fixed';
  readonly guided: boolean;
  /** `weather` is the fault plan. */
  readonly overrides: Changes & { readonly nemesis?: string; readonly weather?: readonly FaultPlan[] };
}

/** The result of `pitchpole run`. */
export interface SuiteResult {
  readonly id: string;
  readonly version: string;
  readonly world: WorldKind;
  readonly baseSeed: number;
  readonly seeds: number;
  readonly findings: readonly Finding[];
  readonly milliseconds: number;
  readonly interrupted: boolean;
  /** For the targets that declare marks. Simulator only. */
  readonly coverage?: readonly Coverage[];
  /** For the simulated targets whose patterns were all run. */
  readonly faultCoverage?: readonly FaultCoverage[];
  /** Versions, machine, image digests and flags, for the last section of the report. */
  readonly environment: Readonly<Record<string, string>>;
  /** Absent for a single run, such as a replay. */
  readonly asked?: Asked;
  /** Set in a shard. `elsewhere` lists the flaws (`pattern flaw`) that only other shards run. */
  readonly shard?: Shard & { readonly elsewhere: readonly string[] };
  /** Set in a merged result: one sentence per missing shard. */
  readonly missing?: readonly string[];
  /** Set if a real system ran with the user's configuration. */
  readonly configuration?: ConfigurationReport;
}

export const shardText = ({ index, of }: Shard): string => `${index}/${of}`;

/** The lowest of the shares that are known. */
export function leastServed(shares: Iterable<number | undefined>): number | undefined {
  const known = [...shares].filter((share) => share !== undefined);
  return known.length === 0 ? undefined : Math.min(...known);
}

const severity: readonly FindingStatus[] = ['reproduced', 'unknown', 'not-reproduced', 'regressed', 'crashed'];

export function worstStatus(statuses: Iterable<FindingStatus>): FindingStatus {
  let result = 0;
  for (const status of statuses) result = Math.max(result, severity.indexOf(status));
  return severity[result] as FindingStatus;
}

/** True if most runs were inconclusive. Nothing is known about the flaw then, which must not count as a pass. */
export const isMostlyInconclusive = ({ status, fixedTried, fixedUnknown, flawed }: FlawFinding): boolean =>
  status === 'unknown' &&
  (fixedTried === 0 ? flawed === undefined || flawed.valid === 'unknown' : 2 * fixedUnknown > fixedTried);

/** The result of a run: its worst verdict, and at best `unknown` if there are warnings such as a fault without effect. */
export const validityOf = (verdicts: readonly Verdict[], warnings: readonly string[]): Validity =>
  worst([together(verdicts), ...(warnings.length > 0 ? (['unknown'] as const) : [])]);
