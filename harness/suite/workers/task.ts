/**
 * The tasks that a suite sends to its workers, and their results. Both are plain data, because functions cannot be sent to a thread.
 * `perform.ts` executes them.
 */

import type { KnownViolation, RunResult, Searched, ShrunkRun, Verified } from '../../core/model/finding.ts';
import type { FaultPlan } from '../../core/model/target.ts';
import type { ScheduledFault } from '../../core/model/types.ts';
import type { ProgramHits } from '../../core/model/world.ts';
import type { HarnessError } from '../../core/util/errors.ts';
import type { TestNames } from '../../run/registry.ts';
import type { Overrides } from '../../run/run-config.ts';
import type { CrashTrials } from '../crash/crash-trials.ts';
import type { FaultPlansResult } from '../search/fault-plans.ts';
import type { StabilityPlan, StabilityResult } from '../stability.ts';
import type { Effort, StuckEvent } from '../trials/budget.ts';
import type { Trial } from '../trials/trial.ts';

export type Task = TaskBase &
  (
    | ({
        /** Runs the test until it fails as expected and the signal fires. */
        readonly kind: 'search';
        /** Returns the run that failed as expected with its history, and only the earliest anomalies of each run. */
        readonly brief?: boolean;
      } & Batch)
    | ({
        /** Runs the test on every seed. */
        readonly kind: 'verify';
        /** Returns the run of this seed with its history. */
        readonly keep?: number;
        /** Other flaws with the same fixed variant (`shared-runs.ts`). */
        readonly alike?: readonly TestNames[];
      } & Batch)
    | ({ readonly kind: 'record' } & RecordTask)
    | ({
        /** Performs one run per fault plan, each replacing the scenario's faults. */
        readonly kind: 'fault-plans';
        readonly plans: readonly (readonly FaultPlan[])[];
      } & Planned)
    | {
        /** Repeats a run with a power cut at each of `count` disk operations. */
        readonly kind: 'crash-trials';
        readonly seed: number;
        readonly count: number;
      }
    | {
        /** Performs one run of a search. Unless it passes, it is returned with its history and logs. */
        readonly kind: 'trial';
        readonly seed: number;
        /** After this much real time, the run is given up as `overdue`. */
        readonly limitMs?: number;
        /** What the trials so far have cost. This one is stopped if it costs far more. */
        readonly peers?: Effort;
        readonly stuck?: StuckEvent;
        /** The functions that the trials so far have reached. If given, the result has them too, with those of this trial. */
        readonly hits?: readonly ProgramHits[];
        /** If it passes, a second execution must be the same. */
        readonly twice?: boolean;
      }
    | ({ readonly kind: 'shrink' } & ShrinkTask)
    | {
        /** Performs one run of a stability map. */
        readonly kind: 'stability';
        readonly seed: number;
        readonly plan: StabilityPlan;
      }
  );

/** Performs one run with everything recorded. */
export interface RecordTask extends Planned {
  /** The hash of an earlier execution, which must match. */
  readonly hash?: string;
  /** Without `hash`: whether a second execution must match. If set at all, that is done for a failure. */
  readonly twice?: boolean;
  /** Leaves out the messages between nodes, the lines of the file and all but the earliest anomalies. */
  readonly brief?: boolean;
  /** See `RunConfig.logs`. */
  readonly logs?: string;
}

/** Shrinks a failing run. */
export interface ShrinkTask extends Planned {
  /** The run with its history, if sending it is faster than repeating it. */
  readonly original?: RunResult;
  /** If the run has any other anomaly, that is the one to keep. */
  readonly known?: readonly KnownViolation[];
  readonly maxRuns: number;
  /** See `ShrinkConfig.maxOperations`. */
  readonly maxOperations?: number;
  /** See `RunConfig.logs`. */
  readonly logs?: string;
}

/** Receives what a slow task is doing. */
export type ProgressListener = (doing: string) => void;

/** The test to run, and the user's overrides. */
export interface TaskBase extends TestNames {
  readonly overrides: Overrides;
}

/** A seed, and a fault schedule if it is not drawn from the seed. */
export type Planned = Pick<RunResult, 'seed' | 'schedule'>;

/** Several runs of one test. */
export interface Batch {
  readonly seeds: readonly number[];
  /** The seeds to run twice as a determinism check. */
  readonly twice?: readonly number[];
  /** The mutated schedules of a guided search, by seed. If present, the result includes each run's paths. */
  readonly schedules?: Readonly<Record<number, readonly ScheduledFault[]>>;
}

/** The paths of each run, in order (`pathsOf`). */
type Paths = readonly (readonly number[])[];

export interface SearchResult extends Searched {
  readonly kind: 'search';
  readonly paths?: Paths;
  readonly kept?: RunResult;
}

export interface VerifyResult extends Verified {
  readonly kind: 'verify';
  readonly paths?: Paths;
  /** The run of `keep`, or a failed run of a service, whose repetition might pass. */
  readonly kept?: RunResult;
  /** For each flaw in `alike`, the same runs checked against that flaw's signal. */
  readonly alike?: readonly (readonly SharedRun[])[];
}

/** A run of a fixed variant, as a result of another flaw that has the same one. */
export interface SharedRun {
  readonly seed: number;
  readonly runs: Verified;
  readonly kept?: RunResult;
}

interface RecordResult {
  readonly kind: 'record';
  readonly run: RunResult;
  readonly lines?: readonly string[];
  /** How the two executions differ, if the hash did not match. */
  readonly differs?: string;
  /** If they differ, and only the second has failed: that one. It has no logs. */
  readonly failedAgain?: RunResult;
}

interface ShrinkResult {
  readonly kind: 'shrink';
  /** Absent if the run no longer fails as a script. */
  readonly shrunk?: ShrunkRun;
  readonly lines: readonly string[];
}

/** A run threw, because of a bug in pitchpole, the target or the pattern. */
export interface CrashResult {
  readonly kind: 'crash';
  readonly seed: number;
  /** The seed reproduces the error. */
  readonly isRepeatable?: boolean;
  readonly isUnsimulated?: true;
  readonly message: string;
  /** Set if no run is possible: one of the user's overrides is invalid, or a program is not installed. */
  readonly refused?: Pick<HarnessError, 'code' | 'message' | 'hint'>;
}

export type TaskResult =
  | { readonly kind: 'overdue' }
  | { readonly kind: 'stuck'; readonly event: StuckEvent }
  | SearchResult
  | VerifyResult
  | RecordResult
  | ({ readonly kind: 'trial'; readonly effort?: Effort; readonly hits?: readonly ProgramHits[] } & Trial)
  | FaultPlansResult
  | CrashTrials
  | ShrinkResult
  | StabilityResult
  | CrashResult;
