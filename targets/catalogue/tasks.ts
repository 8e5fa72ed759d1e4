/** The tasks that the catalogue sends to the workers, besides those of the loop. `perform.ts` executes them. */
import type { FaultPlan } from '../../harness/core/model/target.ts';
import type { History, HistoryHeader } from '../../harness/core/model/types.ts';
import type { Pool as BasePool, CrashResult, Planned, TaskBase } from '../../harness/loop/workers/task.ts';
import type { TestNames } from '../../harness/run/registry.ts';
import type { CrashTrials } from './disk-points/crash-trials.ts';
import type { FaultPlansResult } from './disk-points/fault-plans.ts';
import type { RunResult } from './results.ts';
import type { StabilityPlan, StabilityResult } from './stability/measure.ts';

/** Performs the tasks of the loop and those of the catalogue. */
export type Pool = BasePool & BasePool<CatalogueTask, CatalogueResult>;

export type CatalogueTask = TaskBase &
  (
    | BatchTask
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
        /** Performs one run of a stability map. */
        readonly kind: 'stability';
        readonly seed: number;
        readonly plan: StabilityPlan;
      }
    | {
        /** Repeats the run of a stored history, without its messages. */
        readonly kind: 'replay';
        readonly header: HistoryHeader;
      }
  );

/** Performs runs of a mechanism, up to the first that fails as expected with its signal. */
export interface BatchTask {
  readonly kind: 'batch';
  /** With `twice`, a second execution must be the same. */
  readonly runs: readonly (Planned & { readonly twice?: boolean })[];
  /** Returns the run that failed as expected with its history, and only the earliest anomalies of a buggy run. */
  readonly brief?: boolean;
  /** Returns the paths of each run (`pathsOf`). */
  readonly withPaths?: boolean;
  /** Returns the run of this seed with its history. */
  readonly keep?: number;
  /** Other flaws with the same fixed variant (`shared-runs.ts`). */
  readonly alike?: readonly TestNames[];
}

export interface BatchResult {
  readonly kind: 'batch';
  readonly runs: readonly RunResult[];
  readonly paths?: readonly (readonly number[])[];
  readonly kept?: RunResult;
  /** For each flaw in `alike`, the same runs checked against that flaw's signal. */
  readonly alike?: readonly (readonly SharedRun[])[];
}

/** A run of a fixed variant, as a result of another flaw that has the same one. */
export interface SharedRun {
  readonly run: RunResult;
  readonly kept?: RunResult;
}

interface ReplayResult {
  readonly kind: 'replay';
  readonly run: RunResult & { readonly history: History };
}

export type CatalogueResult =
  BatchResult | FaultPlansResult | CrashTrials | StabilityResult | ReplayResult | CrashResult;
