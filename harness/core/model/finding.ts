/** The results of runs, tests, patterns and suites. `result.json` stores them as they are. */

import type { Course } from '../costs/course.ts';
import type { Costs } from '../costs/model.ts';
import type { ExemptionCounts } from '../exemptions/exemptions.ts';
import type { NightlyChanges, WorstValue } from '../nights/model.ts';
import type { FailureName } from '../search/failures.ts';
import type { ProgramCode } from '../search/reached-code.ts';
import type { Round } from '../search/round.ts';
import type { SearchTotals } from '../search/trials.ts';
import type { Concern, Failure, Outcome } from '../test/outcome.ts';
import type { Sweep } from '../test/points.ts';
import type { Test } from '../test/test.ts';
import type { Witness } from '../test/witnesses.ts';
import { seedText } from '../util/random.ts';
import type { ConfigurationReport } from './configuration-report.ts';
import type { FaultPlan, Pattern } from './pattern.ts';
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
  readonly seed: number;
  /** See `Test.label`. */
  readonly label?: string;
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
  /** What its faults have cost the clients of a service. */
  readonly costs?: Costs;
  readonly course?: Course;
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
  /** The fault schedule, if it was not drawn from the seed, as in a guided search. */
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
export interface ShrunkRun {
  /** The shrunk run, with its history. */
  readonly run: RunResult;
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
export interface SearchedTrials extends SearchTotals {
  /** In the order in which they were found, with known ones last. */
  readonly failures: readonly DistinctFailure[];
  /** The first trials without a verdict. */
  readonly undecided?: readonly RunResult[];
  /** The trials with the worst value of a measurement or a cost. Only those with the longest outages keep their `course`. */
  readonly worst?: readonly RunResult[];
  /** Only in results of 0.13.0: the first trial that passed although a node did not answer its last audit. */
  readonly unanswered?: RunResult;
  /** What the trials have reached of each server that ran as a Linux program in the simulator. */
  readonly code?: readonly ProgramCode[];
}

export interface DistinctFailure extends FailureName {
  /** The number of trials that had it. */
  readonly trials: number;
  /** The real time from the start of the search to the end of `run`. */
  readonly foundAfterMs: number;
  /** The first trial that had it. */
  readonly run: RunResult;
  readonly shrunk?: ShrunkRun;
  /** Further trials that had it after other moves, and so perhaps for another reason. */
  readonly others?: readonly RunResult[];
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

export interface RunTotals {
  readonly tried: number;
  readonly operations: number;
  readonly faults: number;
}

/** The number of runs in which a checker, such as an invariant, found an anomaly. */
export interface ViolationCount {
  readonly checker: string;
  readonly anomaly: string;
  readonly runs: number;
}

export type { KnownViolation };

/** The runs of a test that must pass. */
export interface Verified extends RunTotals {
  readonly failed: readonly RunResult[];
  readonly violations?: readonly ViolationCount[];
  readonly inconclusive: readonly RunResult[];
  /** The lowest `RunResult.served` of any passing run. The fewer operations succeed, the less a pass proves. */
  readonly leastServed?: number;
  /** The worst value of each measurement in any run. */
  readonly measurements?: readonly WorstValue[];
  /** What the faults have cost in the runs with a verdict. */
  readonly costs?: Costs;
  /** The exemptions of all runs together. */
  readonly exemptions?: ExemptionCounts;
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

/** The runs of a test, on one machine or several. The outcome is derived from this. */
export interface TestEvidence {
  readonly verified: Verified;
  readonly error?: RunError;
  readonly interrupted: boolean;
}

/** The result of a test. */
export interface TestResult
  extends Pick<
    Verified,
    'violations' | 'leastServed' | 'measurements' | 'costs' | 'exemptions' | 'witnesses' | 'operations' | 'faults'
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
  /** The failure, shrunk as far as possible. Simulator only. */
  readonly shrunk?: ShrunkRun;
  /** For a test of points: the points, and one run for each start of the service. */
  readonly sweep?: Sweep & { readonly runs: readonly RunResult[] };
  /** Set if the runs were trials. `failedSeeds` then has only the first seed of each failure. */
  readonly search?: SearchedTrials;
  /** Set if its sabotage does not apply to the workload. It then counts only if the pattern has no other test. */
  readonly isInapplicable?: true;
  /** Set in a shard, for `pitchpole merge`. */
  readonly evidence?: TestEvidence;
}

/** The result of one pattern. */
export interface Finding {
  readonly pattern: Pattern;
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
  /** Only the tests with this label were run. */
  readonly only?: string;
  readonly guided: boolean;
  readonly overrides: Overrides;
  /** The time of `--search`. */
  readonly search?: Nanos;
}

/** The result of `pitchpole run`. */
export interface SuiteResult {
  /** Version of the file format. */
  readonly pitchpole: 2;
  readonly id: string;
  readonly version: string;
  readonly world: WorldKind;
  readonly baseSeed: number;
  readonly seeds: number;
  readonly findings: readonly Finding[];
  readonly milliseconds: number;
  readonly interrupted: boolean;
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
