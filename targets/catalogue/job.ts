/** What the catalogue needs to know about a test, besides what the loop does. */
import type { Flags, Job } from '../../harness/loop/job.ts';
import type { SeedProgress } from '../../harness/loop/seeds/budget.ts';
import type { FailurePattern, Target } from './flaws.ts';
import type { Observed, Searched } from './results.ts';
import type { Corpus } from './simulated/corpus.ts';
import type { Test, VariantName } from './tests.ts';

export interface CatalogueFlags extends Flags {
  readonly guided?: boolean;
  readonly variant?: 'both' | VariantName;
}

export interface CatalogueJob extends Job {
  readonly target: Target;
  readonly pattern: FailurePattern;
  readonly test: Test;
  readonly flags: CatalogueFlags;
  /** Which tests of a pair to run. */
  readonly variants: 'both' | VariantName;
  /** The maximum number of seeds for the buggy variant. */
  readonly tries: number;
  /** Also tries a few crash points of a test that must pass (`crash-trials.ts`). */
  readonly crashes: boolean;
  /**
   * Spends less time on presenting expected results. Their runs are not repeated to record the messages between nodes, and only a
   * short failure of the pattern's first test is shrunk. The same seeds are checked, and an unexpected result is treated in full.
   */
  readonly brief: boolean;
  /** See `SeedOptions`. */
  readonly spareSeeds: number;
  /** This is the pattern's first test, which its page opens with. */
  readonly isFirst: boolean;
  /** The progress so far, which an interrupted suite may have left. */
  progress(): TestProgress;
  /** Called after each batch. */
  save(update: Partial<TestProgress>): void;
}

/** The two tests of a pair share this. */
export interface TestProgress extends SeedProgress {
  readonly searched?: Searched;
  readonly observed?: Observed;
  /** The corpus of each variant in a guided search. */
  readonly corpora?: Partial<Readonly<Record<VariantName, Corpus>>>;
}
