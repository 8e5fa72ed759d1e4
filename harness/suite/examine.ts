/** Runs a test that must pass on every seed, and picks the run that the report shows. A `Runner` performs the runs. */

import type { KnownViolation, RunError, RunResult, Searched, ShrunkRun, Verified } from '../core/model/finding.ts';
import type { Sweep } from '../core/test/points.ts';
import { defined } from '../core/util/defined.ts';
import type { RunStore } from '../histories/store.ts';
import type { NamedTest } from '../run/registry.ts';
import type { Overrides } from '../run/run-config.ts';
import { suspectOf } from './results/conclude.ts';
import { addVerified, noSearch, verifiedOf } from './results/runs.ts';
import type { TestRuns } from './results/test-result.ts';
import type { Share } from './shard.ts';
import type { Planned } from './workers/task.ts';

export interface ExamineOptions extends NamedTest {
  readonly baseSeed: number;
  /** The number of seeds on which a test must pass. */
  readonly seeds: number;
  /** The maximum number of seeds for a test that must fail. */
  readonly tries: number;
  /** The part of the work that this shard does. */
  readonly share: Share;
  readonly overrides: Overrides;
  readonly known?: readonly KnownViolation[] | undefined;
  readonly store: RunStore;
  readonly signal: AbortSignal;
  /** Receives unexpected errors. The first one ends the test, and the other test of its pair. */
  readonly errors: RunError[];
  /** A mistake that every run would repeat refuses the suite. Otherwise it is an error of this test. */
  readonly mayRefuse: boolean;
  /** Called when runs have finished. */
  tick(test: NamedTest['test'], runs: number): void;
  /** Reports the current activity. @param isStep it is worth a line in a log */
  doing(what: string, isStep?: boolean): void;
  /** Reports how far a slow run has come. */
  heartbeat(doing: string): void;
}

/**
 * Performs the runs of one test in one world. After an interruption or an unexpected error, each method returns what it has without
 * starting another run. Every single run that a method returns has a stored history.
 */
export interface Runner {
  /**
   * Runs a test that must pass on this shard's seeds.
   *
   * @param firstSeed a runner that can afford few runs waits for it, and starts there
   */
  verify(firstSeed?: Promise<number | undefined>): Promise<Verified>;
  /** Returns an earlier run with its history. */
  record(run: RunResult): Promise<RunResult | undefined>;
  /** A typical run. A runner that can afford it uses this plan. */
  sample(plan?: Planned): Promise<RunResult | undefined>;
  /** @param isIllustration the failure was expected, and nothing else went wrong */
  shrink?(failure: RunResult, isIllustration: boolean): Promise<ShrunkRun | undefined>;
  /** For a test of points: what it tried. */
  sweep?(): Sweep & { readonly runs: readonly RunResult[] };
}

/** Can also run a test that must fail. */
export interface SearchingRunner extends Runner {
  /** Runs the test until it fails as expected, or until the tries are used up. */
  search(): Promise<Searched>;
  /** Runs the test with a schedule that includes the pattern's resolution. */
  resolve(plan: Required<Planned>): Promise<RunResult | undefined>;
}

/** @throws HarnessError if no run is possible: an override is invalid, or the world is not available. */
export async function examine(runner: Runner, { signal, errors, known }: ExamineOptions): Promise<TestRuns> {
  const verified = await runner.verify();
  const { shown, paired } = await chooseShown(runner, verified, undefined, known);
  const shrunk = shown?.valid === 'invalid' ? await runner.shrink?.(shown, false) : undefined;
  return {
    verified,
    searched: noSearch,
    interrupted: signal.aborted,
    ...defined({ shown, shrunk, paired, sweep: runner.sweep?.(), error: errors[0] }),
  };
}

/**
 * The report shows the run that keeps a test from passing, or else a sample. `paired` is the sample, if that is not shown.
 *
 * @param buggy a run of the buggy variant, to which the sample should be comparable
 */
export async function chooseShown(
  runner: Runner,
  runs: Verified,
  buggy?: RunResult,
  known?: readonly KnownViolation[],
): Promise<{ readonly shown?: RunResult | undefined; readonly paired?: RunResult | undefined }> {
  const needsSample = runs.failed.length === 0 && (buggy !== undefined || suspectOf(runs) === undefined);
  const sample = needsSample ? await runner.sample(buggy) : undefined;
  // The sample may fail even though all other seeds passed.
  const suspect = suspectOf(
    sample === undefined ? runs : { ...addVerified(runs, verifiedOf(sample)), tried: runs.tried },
    known,
  );
  const shown = suspect === undefined || suspect === sample ? undefined : await runner.record(suspect);
  return shown === undefined ? { shown: sample } : { shown, paired: sample };
}
