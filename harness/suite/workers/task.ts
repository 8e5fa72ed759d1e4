/**
 * The errands that a suite sends to its workers, and what comes back of each: plain data, because a pattern has functions
 * and a function does not cross a thread. `perform.ts` does them.
 *
 * No line of a history is among what a search or an acquittal brings back, of all the runs that nobody
 * will look at; the few that are shown are run again, from their seed.
 */

import {
  type Acquitted,
  leastServed,
  type RunResult,
  type Searched,
  type ShrunkRun,
} from '../../core/model/finding.ts';
import type { FaultPlan } from '../../core/model/target.ts';
import type { ScheduledFault } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import type { FlawNames } from '../../run/registry.ts';
import type { Overrides, VariantName } from '../../run/run-config.ts';
import type { CrashTrials } from '../crash/crash-trials.ts';
import { addMarks } from '../search/coverage.ts';
import type { FaultPlansResult } from '../search/fault-plans.ts';
import type { Served, StabilityPlan } from '../stability.ts';

export type Task = TaskBase &
  (
    | ({
        /** Runs the flawed variant until it is convicted as expected and the signal has fired. */
        readonly kind: 'search';
      } & Batch)
    | ({
        /** Runs the fixed variant on all of the seeds. */
        readonly kind: 'acquit';
        /** Flaws of which it is the fixed variant as well (`shared-runs.ts`). */
        readonly alike?: readonly Required<FlawNames>[];
      } & Batch)
    | ({
        /** Does one run with everything recorded. */
        readonly kind: 'show';
        readonly twin: VariantName;
        /** The hash that it had before. */
        readonly hash?: string;
      } & Planned)
    | ({
        /** Does one run under each of these in place of the scenario's faults. */
        readonly kind: 'fault-plans';
        readonly twin: VariantName;
        readonly plans: readonly (readonly FaultPlan[])[];
      } & Planned)
    | ({
        /** Does a run of the fixed variant again, with the power failing at operations of its disks. */
        readonly kind: 'crash-trials';
        readonly count: number;
      } & Pick<Planned, 'seed'>)
    | ({
        /** Makes the script of a convicted flawed run as small as it can in so many runs. */
        readonly kind: 'shrink';
        readonly mostRuns: number;
      } & Planned)
    | ({
        /** Does one run of a stability map. */
        readonly kind: 'stability';
        readonly twin: VariantName;
        readonly plan: StabilityPlan;
      } & Pick<Planned, 'seed'>)
  );

/** Whose runs they are, and under which circumstances. */
export interface TaskBase extends Required<FlawNames> {
  readonly overrides: Overrides;
}

/** What a run is made of, beside its variant. */
export interface Planned {
  readonly seed: number;
  /** Its faults, where the seed alone does not draw them. */
  readonly bred?: readonly ScheduledFault[];
}

/** Some runs of one variant. */
export interface Batch {
  readonly seeds: readonly number[];
  /** Those of them that are run a second time, to see whether a seed is a run. */
  readonly twice?: readonly number[];
  /** The faults of guided runs, by seed. Where this is there at all, it is told which paths the runs took. */
  readonly bred?: Readonly<Record<number, readonly ScheduledFault[]>>;
}

export interface SearchResult extends Searched {
  readonly kind: 'search';
  readonly paths?: Paths;
}

/** Of each run, in their order (`pathsOf`). */
type Paths = readonly (readonly number[])[];

export interface AcquitResult extends Acquitted {
  readonly kind: 'acquit';
  readonly paths?: Paths;
  /** What the same runs come to for each flaw that was `alike`, by seed. */
  readonly alike?: readonly (readonly (readonly [seed: number, run: AcquitResult])[])[];
}

interface ShowResult {
  readonly kind: 'show';
  readonly run: RunResult;
  readonly lines: readonly string[];
  /** Where its hash was another one before: how the two executions differ. */
  readonly differs?: string;
}

interface ShrinkResult {
  readonly kind: 'shrink';
  /** Absent where the script, told operation by operation, did not fail. */
  readonly shrunk?: ShrunkRun;
  readonly lines: readonly string[];
}

/** A run that threw: a bug of ours, of the target or of its pattern. */
export interface CrashResult {
  readonly kind: 'crash';
  readonly seed: number;
  readonly message: string;
  /** Where something that a person had asked for was wrong, such as an option of a nemesis: no run can come of it. */
  readonly refused?: { readonly message: string; readonly hint: string };
}

export type TaskResult =
  | SearchResult
  | AcquitResult
  | ShowResult
  | FaultPlansResult
  | CrashTrials
  | ShrinkResult
  | Served
  | CrashResult;

/** At most so many convictions are told in full; a hundred would say no more. */
const told = 3;

/** With its verdicts, and with the faults that were guided for it, only where few come before it. */
export function brief(run: RunResult, before: number): RunResult {
  if (before < told) return run;
  const { bred: _, ...rest } = run;
  // Why nothing could be said of it is asked of the first that is no matter of chance, which may be a later one.
  const verdicts = run.verdicts.filter(({ valid }) => valid === 'unknown').slice(0, 1);
  return { ...rest, verdicts: run.valid === 'unknown' ? verdicts.map(({ details: __, ...verdict }) => verdict) : [] };
}

/** What one run of the fixed variant comes to. */
export function acquittalOf(run: RunResult): AcquitResult {
  const { valid, signal, operations, faults, served, marks = [] } = run;
  return {
    ...{ kind: 'acquit', tried: 1, operations, faults },
    convicted: valid === 'invalid' ? [run] : [],
    unknown: valid === 'unknown' ? [run] : [],
    alarmed: valid === 'valid' && signal !== undefined ? [run] : [],
    ...(valid === 'valid' ? defined({ leastServed: served }) : {}),
    marks: Object.fromEntries(marks.map((mark) => [mark, 1])),
  };
}

/** Of runs in the order of their seeds. */
export function joined(results: readonly AcquitResult[]): AcquitResult {
  const sum = (what: 'tried' | 'operations' | 'faults'): number => results.reduce((total, one) => total + one[what], 0);
  const all = (what: 'convicted' | 'unknown' | 'alarmed') => results.flatMap((one) => one[what]).map(brief);
  return {
    ...{ kind: 'acquit', tried: sum('tried'), operations: sum('operations'), faults: sum('faults') },
    ...{ convicted: all('convicted'), unknown: all('unknown'), alarmed: all('alarmed') },
    ...defined({ leastServed: leastServed(results.map((one) => one.leastServed)) }),
    marks: results.reduce<AcquitResult['marks']>((total, { marks }) => addMarks(total, marks), {}),
  };
}

/** Of several batches, or of several machines. */
export const inSeedOrder = (baseSeed: number, runs: readonly RunResult[]): RunResult[] =>
  runs.toSorted((a, b) => ((a.seed - baseSeed) >>> 0) - ((b.seed - baseSeed) >>> 0)).map(brief);
