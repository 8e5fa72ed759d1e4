/** The results of runs, tests, patterns and suites. `harness/core/codec` translates them from and to the stored format. */

import type { ExemptionCounts } from '../exemptions/exemptions.ts';
import type { MatrixFault } from '../matrix/fault-model.ts';
import type { NightlyChanges, WorstValue } from '../nights/model.ts';
import type { FailureName } from '../search/failures.ts';
import type { ProgramCode } from '../search/reached-code.ts';
import type { Round } from '../search/round.ts';
import type { SearchTotals } from '../search/trials.ts';
import type { Concern, Failure, Outcome } from '../test/outcome.ts';
import type { Sweep } from '../test/points.ts';
import type { Test, VariantName } from '../test/test.ts';
import type { Witness } from '../test/witnesses.ts';
import { seedText } from '../util/random.ts';
import type { ConfigurationReport } from './configuration-report.ts';
import type { StabilityMap } from './experiments/stability.ts';
import type { FailurePattern, FaultPlan } from './pattern.ts';
import type {
  Changes,
  Continuation,
  History,
  KnownViolation,
  Nanos,
  NodeId,
  Provenance,
  ScheduledFault,
  VariantSettings,
  WorldKind,
} from './types.ts';
import { abstentionsOf, together, type Validity, type Verdict, worst } from './verdict.ts';

/** Identifies one run of a test. */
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
  /** When and why the test's signal fired. */
  readonly signal?: { readonly at: Nanos; readonly because: string };
  readonly operations: number;
  /** The share of the load's operations that succeeded, from 0 to 1. */
  readonly served?: number;
  readonly faults: number;
  /** Reasons why the run is inconclusive even if every checker passes, such as a fault that did not take effect. */
  readonly doubts: readonly string[];
  /** How many of those a busy host or its engine could explain. Default: 0. */
  readonly doubtsOfHost?: number;
  /** Why a run without violations proves nothing: too few operations succeeded, or no fault was injected. `valid` is then `unknown`. */
  readonly vacuous?: string;
  /** How often a crash, an outage or a wrong answer of a service was not reported, by the exemption that applied. */
  readonly exemptions?: ExemptionCounts;
  /** What its test must put to the test, and whether this run has. */
  readonly witnesses?: readonly Witness[];
  /** When the load was stopped early because a violation had been found. */
  readonly stoppedAt?: Nanos;
  /** Set if the run failed, and ended before its steps or its load were over. */
  readonly earlyEnd?: EarlyEnd;
  /** Set if the run continues another with the same seed. */
  readonly continuation?: Continuation;
  /** The simulator's fingerprint of the execution. */
  readonly hash?: string;
  /** Set if a failed run of a service took another course when it was repeated. It says where, and the run may not replay. */
  readonly unrepeatable?: string;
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
  /** Set instead of `file` if the history was omitted. It names a small file from which it is regenerated. */
  readonly omittedFile?: string;
  /** The log file of each node, next to the history. */
  readonly logs?: Readonly<Record<NodeId, string>>;
  /** The file with the operations' HTTP requests and the log lines on the run's clock, next to the history. */
  readonly traceFile?: string;
  /** The fault schedule, if it was not drawn from the seed, as in a guided search (`harness/suite/search/corpus.ts`). */
  readonly schedule?: readonly ScheduledFault[];
  /** The history file to replay, if the seed alone does not reproduce the run. */
  readonly replayFile?: string;
}

/** Why and when a failed run was cut short. */
export interface EarlyEnd {
  readonly because: string;
  readonly at: Nanos;
  /** It was meant to inject faults, and had none while the service worked. */
  readonly isBeforeFaults: boolean;
  /** The episode with which a fresh cluster can go on, if the failure is a known one. */
  readonly nextEpisode?: number;
}

/** The run's seed, marked if the seed alone does not reproduce it. */
export const runName = ({ seed, schedule }: Pick<RunResult, 'seed' | 'schedule'>): string =>
  `${seedText(seed)}${schedule === undefined ? '' : ' (guided)'}`;

export const whyInconclusive = ({ doubts, verdicts, vacuous }: RunResult): string =>
  vacuous ??
  doubts[0] ??
  verdicts.find(({ valid }) => valid === 'unknown')?.summary ??
  abstentionsOf(verdicts)[0] ??
  'no reason was recorded';

/** The smallest run found that fails with the same anomaly as the original run. */
export interface ShrunkRun<Run = RunResult> {
  /** The shrunk run, with its history. */
  readonly run: Run;
  /** The size of the original run. */
  readonly of: {
    readonly operations: number;
    readonly faults: number;
    readonly nodes: number;
    readonly steps?: number;
  };
  readonly nodes: number;
  /** Set if the run was shrunk by its steps: how many are left. */
  readonly steps?: number;
  /** Set with `steps`: the real time that shrinking took. */
  readonly milliseconds?: number;
  /** How many runs shrinking took. */
  readonly runs: number;
  /** False if shrinking hit its limit, so that a smaller run may exist. */
  readonly finished: boolean;
  /** Failure rates of runs forked at various moments. They show when the failure became inevitable. */
  readonly futures?: readonly FutureMoment[];
}

/** The trials of `--search`, or of `replay --seeds`. */
export interface SearchedTrials<Run = RunResult> extends SearchTotals {
  /** In the order in which they were found, with known ones last. */
  readonly failures: readonly DistinctFailure<Run>[];
  /** The first trials without a verdict. */
  readonly undecided?: readonly Run[];
  /** Only in results of 0.13.0: the first trial that passed although a node did not answer its last audit. */
  readonly unanswered?: Run;
  /** What the trials have reached of each server that ran as a Linux program in the simulator. */
  readonly code?: readonly ProgramCode[];
}

export interface DistinctFailure<Run = RunResult> extends FailureName {
  /** The number of trials that had it. */
  readonly trials: number;
  /** The real time from the start of the search to the end of `run`. */
  readonly foundAfterMs: number;
  /** The first trial that had it. */
  readonly run: Run;
  readonly shrunk?: ShrunkRun<Run>;
  /** Further trials that had it after other moves, and so perhaps for another reason. */
  readonly others?: readonly Run[];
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
export interface ResolvedRun<Run = RunResult> {
  readonly run: Run;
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

/** The runs of a test that must fail. */
export interface Searched<Run = RunResult> extends RunTotals {
  /** Failed with an expected anomaly, and the signal fired if the test has one. */
  readonly found?: Run;
  /** Failed with an expected anomaly, but the signal did not fire. */
  readonly silent?: Run;
  /** Failed, but not with an expected anomaly. */
  readonly other?: Run;
  readonly last?: Run;
}

/** The number of runs in which a checker, such as an invariant, found an anomaly. */
export interface ViolationCount {
  readonly checker: string;
  readonly anomaly: string;
  readonly runs: number;
}

export type { KnownViolation };

/** The runs of a test that must pass. */
export interface Verified<Run = RunResult> extends RunTotals {
  readonly failed: readonly Run[];
  readonly violations?: readonly ViolationCount[];
  readonly inconclusive: readonly Run[];
  /** The runs that passed although the signal fired. */
  readonly alarmed: readonly Run[];
  /** The lowest `RunResult.served` of any passing run. The fewer operations succeed, the less a pass proves. */
  readonly leastServed?: number;
  /** The worst value of each measurement in any run. */
  readonly measurements?: readonly WorstValue[];
  /** The exemptions of all runs together. */
  readonly exemptions?: ExemptionCounts;
  /** The number of runs that reached each mark. */
  readonly marks: Readonly<Record<string, number>>;
  /** The pairs of role and fault that any run injected. */
  readonly faultPairs?: readonly string[];
  /** What limited the proof of any run, as clauses. A pass is then partial. */
  readonly caveats?: readonly string[];
  /** What the runs with a verdict had to put to the test, and how many of them did. */
  readonly witnesses?: readonly Witness[];
}

/** An unexpected error, which ends a test. */
export interface RunError {
  readonly message: string;
  /** A stall of the host ended a scenario, which is then inconclusive. */
  readonly isStall?: true;
  /** Something that the simulator lacks may have ended the run. That is inconclusive too. */
  readonly isUnsimulated?: true;
  /** The run that threw it, if a seed reproduces it. */
  readonly run?: RunId;
}

/** The runs of a test and of its buggy variant, on one machine or several. The outcome is derived from this. */
export interface TestEvidence {
  readonly verified: Verified;
  readonly searched: Searched;
  /** The fixed variant on the buggy variant's seed, if the report shows another run instead. */
  readonly paired?: RunResult;
  readonly error?: RunError;
  readonly interrupted: boolean;
}

/** The result of a test that must pass. If it has a buggy variant, the outcome and the totals are those of both. */
export interface TestResult
  extends Pick<
    Verified,
    'violations' | 'leastServed' | 'measurements' | 'exemptions' | 'witnesses' | 'faultPairs' | 'operations' | 'faults'
  > {
  readonly test: Test;
  readonly outcome: Outcome;
  /** Set if the outcome is `FAIL`. */
  readonly failure?: Failure;
  /** The reason for the outcome, in one sentence. */
  readonly because: string;
  /** The run that `because` refers to, unless the test passed. The printed replay command repeats it. */
  readonly decisiveRun?: RunId;
  /** The number of runs. */
  readonly tried: number;
  readonly failedSeeds: readonly number[];
  /** The anomalies that failed runs have, but `shown` does not. */
  readonly otherAnomalies?: readonly string[];
  /** The first of each crash in its runs. Set only for a test with entries in `knownFailures`. */
  readonly crashes?: readonly { readonly name: string; readonly id: string; readonly because: string }[];
  /** The entries of `knownFailures` for its pattern that have not expired. */
  readonly known?: readonly KnownViolation[];
  /** What its runs have left untested or undecided. Set only for a failed test with entries in `knownFailures`. */
  readonly concerns?: readonly Concern[];
  /** What limited the proof of other runs, but not of `shown`. A pass is then partial. */
  readonly otherCaveats?: readonly string[];
  /** The number of inconclusive runs. */
  readonly inconclusive: number;
  /** The first run that did not pass cleanly, or else a typical one. */
  readonly shown?: RunResult;
  /** The failure, shrunk as far as possible. In a pair, it is that of the buggy variant. Simulator only. */
  readonly shrunk?: ShrunkRun;
  /** For a test of points: the points, and one run for each start of the service. */
  readonly sweep?: Sweep & { readonly runs: readonly RunResult[] };
  /** Set if the runs were trials. `failedSeeds` then has only the first seed of each failure. */
  readonly search?: SearchedTrials;
  readonly buggy?: {
    readonly tried: number;
    /** The first run that failed, or else the last one. */
    readonly shown?: RunResult;
    readonly resolved?: ResolvedRun;
  };
  /** What these runs show about the pattern's claims. */
  readonly claims?: readonly ClaimFinding[];
  /** The number of runs that reached each mark. Simulator only. */
  readonly marks?: Readonly<Record<string, number>>;
  /** Set by `pitchpole stability`. Simulator only. */
  readonly stability?: StabilityMap;
  /** Set in a shard, for `pitchpole merge`. */
  readonly evidence?: TestEvidence;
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
  /** The worst outcome of its tests. */
  readonly outcome: Outcome;
  readonly tests: readonly TestResult[];
  readonly milliseconds: number;
  /** Why the pattern was not run. */
  readonly skipped?: string;
  /** Set with `skipped` in a shard that leaves the whole pattern to others. */
  readonly isElsewhere?: true;
  /** Set with `skipped` if no pattern of the service was run. The suite then does not pass. */
  readonly untested?: true;
  /** Set if the failure is listed in `knownFailures` and has not expired. */
  readonly accepted?: { readonly until: string; readonly because?: string };
  /** The user's overrides as command-line flags, which a replay needs. */
  readonly flags?: readonly string[];
  /** The command that selected a test of points, if it was not `run`: `['crash', 'shop']`. */
  readonly command?: readonly string[];
  /** The config file, which a replay needs because it may define the target. */
  readonly config?: string;
  /** The working directory. The paths in replay commands are relative to it. */
  readonly folder?: string;
  /** The images and environment variables of the runs. */
  readonly provenance?: Provenance;
}

/** One part of a suite that is spread over several machines. */
export interface Shard {
  /** Starts at 1. */
  readonly index: number;
  readonly of: number;
}

/** The user's changes to a test's scenario. */
export interface Overrides extends Changes {
  /** Comma-separated nemeses, without options, that replace the scenario's faults. */
  readonly nemesis?: string;
  /** Replaces the scenario's faults. */
  readonly faultPlan?: readonly FaultPlan[];
  /** Replaces the rounds that a search would draw. A history has them in its notes, not in its header. */
  readonly rounds?: readonly Round[];
}

/** The options of a suite, other than patterns and seeds. */
export interface Asked {
  readonly variants: 'both' | VariantName;
  readonly guided: boolean;
  readonly overrides: Overrides;
  /** The time of `--search`. */
  readonly search?: Nanos;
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
  /** The run looks into another result, as a replay does, and says nothing about the current state. */
  readonly followUp?: true;
  /** Set in a shard. `elsewhere` lists the tests (`pattern test`) that only other shards run. */
  readonly shard?: Shard & { readonly elsewhere: readonly string[] };
  /** Set in a merged result: one sentence per missing shard. */
  readonly missing?: readonly string[];
  /** The sizes of the logs and histories of the patterns with an `ERROR`, in bytes, by file name. */
  readonly filesOfErrors?: Readonly<Record<string, number>>;
  /** One sentence for each key of the config file that was ignored. */
  readonly warnings?: readonly string[];
  /** The failures and measurements, compared with earlier nights. Absent for a shard or a replay. */
  readonly changes?: NightlyChanges;
  /** Set if a real system ran with the user's configuration. */
  readonly configuration?: ConfigurationReport;
}

export const shardText = ({ index, of }: Shard): string => `${index}/${of}`;

/** The lowest of the shares that are known. */
export function leastServed(shares: Iterable<number | undefined>): number | undefined {
  const known = [...shares].filter((share) => share !== undefined);
  return known.length === 0 ? undefined : Math.min(...known);
}

/** The result of a run: its worst verdict, and at best `unknown` if there are warnings such as a fault without effect. */
export const validityOf = (verdicts: readonly Verdict[], warnings: readonly string[]): Validity =>
  worst([together(verdicts), ...(warnings.length > 0 ? (['unknown'] as const) : [])]);
