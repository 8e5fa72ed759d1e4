/** What a caller passes to `runSuite`, and the progress that it gets back. */

import type { KnownViolation, Shard } from '../../harness/core/model/finding.ts';
import type { WorldKind } from '../../harness/core/model/types.ts';
import type { PointSelection } from '../../harness/core/test/points.ts';
import type { RunStore } from '../../harness/histories/store.ts';
import type { FailedPoint } from '../../harness/loop/job.ts';
import type { SearchPlan } from '../../harness/loop/search/budget.ts';
import type { WorldFactory } from '../../harness/run/run.ts';
import type { Overrides } from '../../harness/run/run-config.ts';
import type { Registry } from '../../targets/catalogue/find-test.ts';
import type { FailurePattern, Target } from '../../targets/catalogue/flaws.ts';
import type { CatalogueFlags } from '../../targets/catalogue/job.ts';
import type { Finding, SuiteResult } from '../../targets/catalogue/results.ts';
import type { Progress } from './progress.ts';

export interface SuitePattern {
  readonly target: Target;
  readonly pattern: FailurePattern;
  /** Spends less time on presenting expected results (`CatalogueJob.brief`). Simulator only. */
  readonly brief?: boolean;
  /** Why the target could not be prepared on this machine, or why a flag leaves it out. The pattern is then skipped. */
  readonly unavailable?: string;
}

/** The progress of one pattern, in runs of all its tests. */
export interface SuiteProgress {
  readonly pattern: string;
  readonly done: number;
  /** Grows during the search of the buggy variant, whose length is not known in advance. */
  readonly planned: number;
  readonly doing?: string;
  /** `doing` is a new step, which is worth a line in a log. */
  readonly isStep?: boolean;
  /** `doing` says how far a long run has come. */
  readonly isMidRun?: boolean;
  /** A failure that has just been found. Its finding follows when the test has ended. */
  readonly failure?: string;
  /** For a failure at a point: the test's finding so far, and the point. */
  readonly at?: FailedPoint;
  /** The whole suite, including patterns that have not started. */
  readonly all: {
    readonly done: number;
    readonly planned: number;
    /** The runs that were done before the suite was resumed. */
    readonly before: number;
  };
}

/** The settings that a suite reads. It gets the object that the option table has resolved, and passes that on to each test. */
export interface SuiteFlags extends CatalogueFlags {
  readonly scenario?: string | undefined;
  readonly workers?: number | undefined;
}

export interface SuiteOptions {
  readonly flags: SuiteFlags;
  readonly patterns: readonly SuitePattern[];
  /** The names of the targets of which something must run for the suite to pass. */
  readonly required?: readonly string[];
  /** What `knownFailures` accepts of a pattern. The report prefers a run with another violation. */
  knownOf?(pattern: string): readonly KnownViolation[] | undefined;
  readonly world: WorldKind;
  readonly baseSeed: number;
  /** The number of seeds on which a test must pass. */
  readonly seeds: number;
  readonly overrides?: Overrides;
  /** For the tests of points. Default: all points, until one fails. */
  readonly points?: PointSelection;
  /** For the open-ended tests, which then run as trials after all others. */
  readonly search?: SearchPlan;
  /** Receives the histories. The caller writes `result.json`, because it may add to the result. */
  readonly store: RunStore;
  readonly registry: Registry;
  /** The URL of a module that exports `targets`, `workloads` and `nemeses`. Worker threads import it. */
  readonly registryUrl: string;
  /** Creates Docker worlds with non-default options, or process worlds. */
  readonly createDockerWorld?: WorldFactory;
  /** The number of concurrent runs outside the simulator. Default: 2. */
  readonly parallel?: number;
  /**
   * The maximum number of seeds for the buggy variant. Default: 8 in Docker; otherwise 5 times `seeds` and at least 200, or
   * just `seeds` under custom faults or load.
   */
  readonly tries?: number;
  /** Once a test of a service has failed, its tests run no further seeds after their first. Simulator only. Default: false. */
  readonly stopAtFailure?: boolean;
  /** Runs only this shard (`merge.ts`). */
  readonly shard?: Shard;
  /** Continues an interrupted suite without repeating its seeds. The other options must match. Simulator only. */
  readonly resume?: Progress;
  readonly signal?: AbortSignal;
  readonly version: string;
  readonly environment: Readonly<Record<string, string>>;
  progress?(progress: SuiteProgress): void;
  finding?(finding: Finding): void;
  /** Gets the result so far after a failure, as if the suite were interrupted then. */
  checkpoint?(result: SuiteResult): void;
}
