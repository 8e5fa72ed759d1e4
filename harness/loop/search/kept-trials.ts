/** Chooses the trials that a search keeps, and has each that did not pass stored as soon as it has ended. */

import type { DistinctFailure, KnownViolation, RunResult } from '../../core/model/finding.ts';
import { recordsOf } from '../../core/nights/measurements.ts';
import type { WorstValue } from '../../core/nights/model.ts';
import { failuresIn } from '../../core/search/failures.ts';
import { distinctAmong, maxOtherTrials, maxUndecided, sameFailureAs } from './results.ts';
import type { Trial } from './trial.ts';

export interface TrialStore {
  /** Stores the history and the logs of a trial, and returns its run with their names. */
  store(trial: Trial): RunResult;
  discard?(run: RunResult): void;
}

/** The sample is executed again when the search is over, so one with more operations gives way to a shorter one. */
const shortTrial = 2000;

export class KeptTrials {
  failures: DistinctFailure[] = [];
  /** The first trials without a verdict. */
  readonly undecided: RunResult[] = [];
  /** An early trial that passed. The report shows it if there is nothing else. */
  sample: RunResult | undefined;
  readonly #files: TrialStore;
  readonly #known: readonly KnownViolation[] | undefined;
  /** The moves of each failed trial that is kept, by its seed. */
  readonly #moves = new Map<number, string>();
  /** The worst value of each measurement among the trials that passed, by its name. */
  readonly #worst = new Map<string, WorstValue & { readonly trial: Trial }>();

  constructor(files: TrialStore, known: readonly KnownViolation[] | undefined) {
    this.#files = files;
    this.#known = known;
  }

  /** Returns the failures that no earlier trial had. */
  add(trial: Trial, foundAfterMs: number): DistinctFailure[] {
    const { run } = trial;
    if (run.valid === 'invalid') return this.#addFailed(trial, foundAfterMs);
    if (run.valid === 'unknown' && this.undecided.length < maxUndecided) this.undecided.push(this.#files.store(trial));
    else if (run.valid === 'valid') this.#addPassed(trial);
    else this.#files.discard?.(run);
    return [];
  }

  /** The report has other trials to show. */
  dropSample(): void {
    const { sample } = this;
    this.sample = undefined;
    if (sample !== undefined) this.#discardUnlessKept([sample]);
  }

  /** @param shown the sample, which is stored already */
  storeWorst(shown: RunResult | undefined): RunResult[] {
    return this.#worstTrials().map((trial) =>
      withoutHistory(trial.run.seed === shown?.seed ? shown : this.#files.store(trial)),
    );
  }

  #addPassed(trial: Trial): void {
    const { run } = trial;
    const { sample } = this;
    const before = this.#passes();
    if (sample === undefined || (sample.operations > shortTrial && run.operations < sample.operations))
      this.sample = run;
    // A trial that lost to a failing one comes without its history.
    const records = run.history === undefined ? [] : recordsOf(run, [...this.#worst.values()]);
    for (const record of records) this.#worst.set(record.name, { ...record, trial });
    this.#discardUnlessKept([...before, run]);
  }

  #worstTrials(): Trial[] {
    return [...new Set([...this.#worst.values()].map(({ trial }) => trial))];
  }

  #passes(): RunResult[] {
    return [this.sample ?? [], this.#worstTrials().map(({ run }) => run)].flat();
  }

  #discardUnlessKept(runs: readonly RunResult[]): void {
    const kept = this.#passes();
    for (const run of new Set(runs)) if (!kept.includes(run)) this.#files.discard?.(run);
  }

  #addFailed(trial: Trial, foundAfterMs: number): DistinctFailure[] {
    let stored: RunResult | undefined;
    const store = (): RunResult => {
      stored ??= this.#files.store(trial);
      this.#moves.set(stored.seed, trial.moves ?? '');
      return stored;
    };
    const firsts: DistinctFailure[] = [];
    for (const name of failuresIn(trial.run.verdicts, this.#known)) {
      const failure = { ...name, trials: 1, foundAfterMs, run: trial.run };
      const earlier = sameFailureAs(failure, this.failures, this.#known);
      if (earlier === undefined) {
        firsts.push(failure);
        this.failures = distinctAmong([...this.failures, { ...failure, run: store() }], this.#known);
        continue;
      }
      const others = this.#showsMore(trial, earlier) && {
        others: [...(earlier.others ?? []), withoutHistory(store())],
      };
      const updated = { ...earlier, trials: earlier.trials + 1, ...others };
      this.failures = this.failures.with(this.failures.indexOf(earlier), updated);
    }
    if (stored === undefined) this.#files.discard?.(trial.run);
    return firsts;
  }

  /** One anomaly may have several causes, which other moves bring about. */
  #showsMore({ moves = '' }: Trial, { run, others = [] }: DistinctFailure): boolean {
    return others.length < maxOtherTrials && [run, ...others].every(({ seed }) => this.#moves.get(seed) !== moves);
  }
}

const withoutHistory = ({ history: _, ...run }: RunResult): RunResult => run;
