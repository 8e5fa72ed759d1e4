/**
 * The tasks that a suite sends to its workers, and their results. Both are plain data, because functions cannot be sent to a thread.
 * `perform.ts` executes them.
 */

import type { KnownViolation, RunResult, ShrunkRun } from '../../core/model/finding.ts';
import type { ProgramHits } from '../../core/model/world.ts';
import type { WorstValue } from '../../core/nights/model.ts';
import type { Round } from '../../core/search/round.ts';
import type { HarnessError } from '../../core/util/errors.ts';
import type { TestNames } from '../../run/registry.ts';
import type { Overrides } from '../../run/run-config.ts';
import type { Effort, StuckEvent } from '../search/cost.ts';
import type { Trial } from '../search/trial.ts';

/** The workers of the simulator. */
export interface Pool<Tasks = Task, Results = TaskResult> {
  /** The number of tasks that run concurrently. */
  readonly width: number;
  /**
   * Tasks of the same target start in order.
   *
   * @throws if the pool is closed, or if the worker dies during the task.
   */
  run(task: Tasks, progress?: ProgressListener): Promise<Results>;
}

export type Task = TaskBase &
  (
    | {
        /** Performs one run. If it fails, it is returned with its history, because its repetition might pass. */
        readonly kind: 'play';
        readonly seed: number;
        /** A second execution must be the same. */
        readonly twice: boolean;
      }
    | ({ readonly kind: 'record' } & RecordTask)
    | {
        /** Performs one run of a search. Unless it passes within `worst`, it is returned with its history and logs. */
        readonly kind: 'trial';
        readonly seed: number;
        /** After this much real time, the run is given up as `overdue`. */
        readonly limitMs?: number;
        /** After this much real time, no further round begins. */
        readonly endsAfterMs?: number;
        /** What the trials so far have cost. This one is stopped if it costs far more. */
        readonly peers?: Effort;
        readonly stuck?: StuckEvent;
        /** The functions that the trials so far have reached. If given, the result has them too, with those of this trial. */
        readonly hits?: readonly ProgramHits[];
        /** The worst values of the trials so far. Default: none are kept. */
        readonly worst?: readonly WorstValue[];
        /** If it passes, a second execution must be the same. */
        readonly twice?: boolean;
      }
    | ({ readonly kind: 'shrink' } & ShrinkTask)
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

interface RecordResult {
  readonly kind: 'record';
  readonly run: RunResult;
  readonly lines?: readonly string[];
  /** How the two executions differ, if the hash did not match. */
  readonly differs?: string;
  /** If they differ, and only the second has failed: that one. It has no logs. */
  readonly failedAgain?: RunResult;
}

interface TrialResult extends Trial {
  readonly kind: 'trial';
  readonly effort?: Effort;
  readonly hits?: readonly ProgramHits[];
  /** Set if its time ran out. Another execution is the same only with these. */
  readonly rounds?: readonly Round[];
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
  | { readonly kind: 'play'; readonly run: RunResult }
  | RecordResult
  | TrialResult
  | ShrinkResult
  | CrashResult;

/** Such a trial may have run for minutes, so it leaves its history and logs even if it is interrupted. */
export const isOfSearch = (task: { readonly kind: string }): boolean => task.kind === 'trial' && 'peers' in task;
