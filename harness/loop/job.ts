/** One test as the loop gets it: what to run, where to store it, and whom to tell. */
import type { Finding, KnownViolation, RunError, Shard } from '../core/model/finding.ts';
import type { Nanos, WorldKind } from '../core/model/types.ts';
import type { Test } from '../core/test/test.ts';
import type { RunStore } from '../histories/store.ts';
import type { NamedTest, Registries } from '../run/registry.ts';
import type { Overrides, WorldFactory } from '../run/run-config.ts';
import type { TestRuns } from './results/test-result.ts';

/** The settings that the loop reads. It gets the object that the option table has resolved, and that table describes them. */
export interface Flags {
  readonly keepGoing?: boolean;
  readonly repeat?: number;
  readonly shrinkFor?: Nanos | undefined;
  readonly skipCoverage?: boolean;
  readonly bail?: boolean;
}

/** This shard's part of one test. */
export interface Share {
  /** This shard records the runs for the report. */
  readonly isHome: boolean;
  /** The seeds to run, counted from the base seed. */
  readonly from: number;
  readonly to: number;
}

export interface Job extends NamedTest {
  readonly world: WorldKind;
  readonly registries: Registries;
  /** Outside the simulator. Default: containers with their default options. */
  readonly createWorld?: WorldFactory | undefined;
  readonly flags: Flags;
  readonly baseSeed: number;
  /** The number of seeds, on all shards together. */
  readonly seeds: number;
  readonly shard: Shard;
  readonly share: Share;
  readonly overrides: Overrides;
  readonly known?: readonly KnownViolation[] | undefined;
  readonly store: RunStore;
  readonly signal: AbortSignal;
  /** Receives unexpected errors. The first one ends the test. */
  readonly errors: RunError[];
  /** A mistake that every run would repeat refuses the suite. Otherwise it is an error of this test. */
  readonly mayRefuse: boolean;
  /** Called when runs have finished. */
  tick(test: Test, runs: number): void;
  /** Reports the current activity. @param isStep it is worth a line in a log */
  doing(what: string, isStep?: boolean): void;
  /** Reports how far a slow run has come. */
  heartbeat(doing: string): void;
  /** Reports how far a search or its shrinking has come, which counts its own runs. */
  searching(doing: string): void;
  /** Reports a failure before its finding is complete. */
  announce(failure: string, at?: FailedPoint): void;
  /** Has the suite's result stored with these runs, which have a failure, in case the process is killed before the test ends. */
  checkpoint?(runs: TestRuns): void;
}

export interface FailedPoint {
  /** The test's finding so far. */
  readonly finding: Finding;
  readonly point: string | undefined;
}

export const canContinue = ({ errors, signal }: Pick<Job, 'errors' | 'signal'>): boolean =>
  errors.length === 0 && !signal.aborted;
