/** Chooses the trials that a search keeps, and has each that did not pass, or that has a worst value, stored as soon as it has ended. */

import { omit, uniqBy } from 'es-toolkit';
import { plottedTrials } from '../../core/costs/course.ts';
import { longestOutageOf } from '../../core/costs/model.ts';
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
  /** The worst value of each measurement by its name, with its stored trial. */
  readonly #worst = new Map<string, WorstValue & { readonly run: RunResult }>();

  constructor(files: TrialStore, known: readonly KnownViolation[] | undefined) {
    this.#files = files;
    this.#known = known;
  }

  /** Returns the failures that no earlier trial had. */
  add(trial: Trial, foundAfterMs: number): DistinctFailure[] {
    const { run } = trial;
    const before = [this.sample ?? [], this.#worstRuns()].flat();
    let stored: RunResult | undefined;
    const store = (): RunResult => {
      stored ??= this.#files.store(trial);
      return stored;
    };
    const firsts = run.valid === 'invalid' ? this.#addFailed(trial, foundAfterMs, store) : [];
    if (run.valid === 'unknown' && this.undecided.length < maxUndecided) this.undecided.push(store());
    if (run.valid === 'valid' && this.#isBetterSample(run)) this.sample = run;
    // A trial that was behind another when it ended comes without its history.
    const records = run.history === undefined ? [] : recordsOf(run, [...this.#worst.values()]);
    for (const record of records) this.#worst.set(record.name, { ...record, run: withoutHistory(store()) });
    this.#discardUnlessKept([...before, stored ?? run]);
    return firsts;
  }

  /** The report has other trials to show. */
  dropSample(): void {
    const { sample } = this;
    this.sample = undefined;
    if (sample !== undefined) this.#discardUnlessKept([sample]);
  }

  /** The trials with a worst value, longest outage first. */
  worst(): RunResult[] {
    const runs = this.#worstRuns().sort((a, b) => longestOutageOf(b) - longestOutageOf(a));
    return runs.map((run, position) => ({
      ...omit(run, position < plottedTrials ? [] : ['costs', 'course']),
      verdicts: [],
    }));
  }

  #isBetterSample({ operations }: RunResult): boolean {
    const { sample } = this;
    return sample === undefined || (sample.operations > shortTrial && operations < sample.operations);
  }

  #worstRuns(): RunResult[] {
    return uniqBy(
      [...this.#worst.values()].map(({ run }) => run),
      ({ seed }) => seed,
    );
  }

  #discardUnlessKept(runs: readonly RunResult[]): void {
    const ofFailures = this.failures.flatMap(({ run, others = [] }) => [run, ...others]);
    const kept = [this.sample ?? [], this.#worstRuns(), this.undecided, ofFailures].flat();
    const seeds = new Set(kept.map(({ seed }) => seed));
    for (const run of uniqBy(runs, ({ seed }) => seed)) if (!seeds.has(run.seed)) this.#files.discard?.(run);
  }

  #addFailed(trial: Trial, foundAfterMs: number, storeTrial: () => RunResult): DistinctFailure[] {
    const store = (): RunResult => {
      this.#moves.set(trial.run.seed, trial.moves ?? '');
      return storeTrial();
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
    return firsts;
  }

  /** One anomaly may have several causes, which other moves bring about. */
  #showsMore({ moves = '' }: Trial, { run, others = [] }: DistinctFailure): boolean {
    return others.length < maxOtherTrials && [run, ...others].every(({ seed }) => this.#moves.get(seed) !== moves);
  }
}

const withoutHistory = ({ history: _, ...run }: RunResult): RunResult => run;
