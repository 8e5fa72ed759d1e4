/** The runs of a test that must fail: seed after seed, until one fails as expected. */

import { expects } from '#harness/core/test/test';
import { defined } from '#harness/core/util/defined';
import type { Plans } from '#harness/loop/loop';
import { addTotals } from '#harness/loop/results/runs';
import { type Batch, batchOf } from '#harness/loop/seeds/budget';
import type { CatalogueJob } from '../job.ts';
import type { RunResult, Searched } from '../results.ts';
import type { Test } from '../tests.ts';

export const noSearch: Searched = { tried: 0, operations: 0, faults: 0 };

export class UntilFailure implements Plans<Batch, readonly RunResult[]> {
  searched: Searched;
  #isRunning = false;
  readonly #job: CatalogueJob;

  constructor(job: CatalogueJob) {
    this.#job = job;
    this.searched = job.progress().searched ?? noSearch;
  }

  /** One batch at a time, so that the first failing seed does not depend on the workers. */
  nextGap(): readonly [from: number, to: number] | undefined {
    const { tried, found } = this.searched;
    return this.#isRunning || found !== undefined || tried >= this.#job.tries ? undefined : [tried, this.#job.tries];
  }

  draw(seeds: number): Batch | undefined {
    const gap = this.nextGap();
    if (gap === undefined) return undefined;
    this.#isRunning = true;
    return batchOf(this.#job.baseSeed, gap[0], Math.min(gap[1], gap[0] + seeds));
  }

  /** A batch ends at the run that fails as expected. */
  add(runs: readonly RunResult[]): void {
    const { test, tick, save } = this.#job;
    this.#isRunning = false;
    this.searched = runs.reduce((sum, run) => addSearches(sum, searchOf(run, test)), this.searched);
    tick(test, runs.length);
    save({ searched: this.searched });
  }
}

/** The most informative run of a test that must fail. */
export const bestOf = ({ found, silent, other, last }: Searched): RunResult | undefined =>
  found ?? silent ?? other ?? last;

/** Summarizes one run of a test that must fail. */
export function searchOf(run: RunResult, test: Test): Searched {
  const kind = classify(run, test);
  const { operations, faults } = run;
  return { tried: 1, operations, faults, last: run, ...(kind === undefined ? {} : { [kind]: run }) };
}

/** Classifies a failing run as in `Searched`. Undefined if the run did not fail. */
export function classify(run: RunResult, test: Test): 'found' | 'silent' | 'other' | undefined {
  if (run.valid !== 'invalid') return undefined;
  if (!run.anomalies.some((name) => expects(test, name))) return 'other';
  // A run that stopped at its first violation may have been too short for the signal.
  const isSilent = test.signal !== undefined && run.signal === undefined && run.stoppedAt === undefined;
  return isSilent ? 'silent' : 'found';
}

/** Keeps the first run of each kind, and the last run. */
export const addSearches = (a: Searched, b: Searched): Searched => ({
  ...addTotals(a, b),
  ...defined({ last: b.last ?? a.last, found: a.found ?? b.found }),
  ...defined({ silent: a.silent ?? b.silent, other: a.other ?? b.other }),
});
