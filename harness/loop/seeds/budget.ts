/** The budget of `--seeds`: one run on each of this shard's seeds, or `--repeat` of them. */
import type { RunResult, Verified } from '../../core/model/finding.ts';
import { isSystem } from '../../core/model/target-kinds.ts';
import { defined } from '../../core/util/defined.ts';
import { assert } from '../../core/util/errors.ts';
import { seedOf } from '../../run/run-config.ts';
import type { Job } from '../job.ts';
import type { Budget, Example, Player, Shown } from '../loop.ts';
import { lacksEvidence, suspectOf } from '../results/conclude.ts';
import { addVerified, compact, noneVerified, problemsIn, verifiedOf } from '../results/runs.ts';
import type { TestRuns } from '../results/test-result.ts';
import type { Planned } from '../workers/task.ts';
import { gapsOf, type Intervals, withInterval } from './intervals.ts';

export interface PlannedRun extends Planned {
  /** Counts the test's runs from 0, on all shards together. */
  readonly index: number;
}

/** Consecutive runs. There are several only if each takes milliseconds. */
export type Batch = readonly [PlannedRun, ...PlannedRun[]];

/** A trial has the run of each seed, and those that have continued one on a fresh cluster. */
export interface SeedPlayer extends Player<Batch, readonly RunResult[]> {
  /** @param plan a player that can afford another run uses it */
  sample(plan?: Planned): Promise<RunResult | undefined>;
  /** Performs a further run, and stores it under this name. */
  playAs(name: string, plan: Planned): Promise<RunResult | undefined>;
}

export interface SeedProgress {
  readonly verified: Verified;
  readonly done: Intervals;
}

export interface SeedOptions {
  /** What an interrupted suite has left. */
  readonly resumed?: SeedProgress | undefined;
  /** Called after each batch. */
  save?(progress: SeedProgress): void;
  /** The number of seeds that the test may add while most of its runs prove nothing. Default: 0. */
  readonly spareSeeds?: number;
}

/** Stop after this many runs have not passed. More would add nothing but time and memory. */
export const maxProblemRuns = 1000;

/** The runs with these indices. @param repeat the number of runs on each seed */
export function batchOf(baseSeed: number, from: number, to: number, repeat = 1): Batch {
  assert(from < to, 'a batch has a run');
  const runOf = (index: number): PlannedRun => ({ index, seed: seedOf(baseSeed, Math.floor(index / repeat)) });
  return [runOf(from), ...Array.from({ length: to - from - 1 }, (_, offset) => runOf(from + 1 + offset))];
}

export class SeedBudget implements Budget<Batch, readonly RunResult[]> {
  verified: Verified;
  #done: Intervals;
  /** The runs that are done or running. */
  #drawn: Intervals;
  #running = 0;
  readonly #job: Job;
  readonly #options: SeedOptions;

  constructor(job: Job, options: SeedOptions = {}) {
    this.#job = job;
    this.#options = options;
    this.verified = options.resumed?.verified ?? noneVerified;
    this.#done = options.resumed?.done ?? [];
    this.#drawn = this.#done;
  }

  /** The indices of the runs that may be drawn next. */
  nextGap(): readonly [from: number, to: number] | undefined {
    const { share, flags } = this.#job;
    const { repeat = 1 } = flags;
    const { spareSeeds = 0 } = this.#options;
    const [gap] = gapsOf(this.#drawn, share.to * repeat, share.from * repeat).filter(([from, to]) => from < to);
    if (gap !== undefined || this.#running > 0 || !lacksEvidence(this.verified)) return gap;
    const spare = this.#drawn.at(-1)?.[1] ?? 0;
    return spare < (share.to + spareSeeds) * repeat ? [spare, spare + 1] : undefined;
  }

  draw(seeds: number): Batch | undefined {
    const gap = this.nextGap();
    if (gap === undefined || problemsIn(this.verified) >= maxProblemRuns) return undefined;
    const [from, to] = [gap[0], Math.min(gap[1], gap[0] + seeds)];
    this.#drawn = withInterval(this.#drawn, [from, to]);
    this.#running++;
    return batchOf(this.#job.baseSeed, from, to, this.#job.flags.repeat);
  }

  add(runs: readonly RunResult[], batch: Batch): void {
    const { target, test, baseSeed, tick, checkpoint } = this.#job;
    assert(
      batch.every(({ seed }) => runs.some((run) => run.seed === seed)),
      'each seed of a batch has a run',
    );
    this.#running--;
    this.verified = compact(runs.reduce((sum, run) => addVerified(sum, verifiedOf(run), baseSeed), this.verified));
    this.#done = withInterval(this.#done, [batch[0].index, batch[0].index + batch.length]);
    tick(test, batch.length);
    this.#options.save?.({ verified: this.verified, done: this.#done });
    // The runs of a mechanism are quickly made again.
    if (isSystem(target) && runs.some(({ valid }) => valid === 'invalid'))
      checkpoint?.({ verified: this.verified, interrupted: true });
  }

  /** The report shows the run that keeps the test from passing. */
  close(): readonly Example[] {
    const run = suspectOf(this.verified, this.#job.known);
    return run === undefined ? [] : [{ run, isWorthShrinking: run.valid === 'invalid' }];
  }

  total([first]: readonly Shown[]): TestRuns {
    const { signal, errors } = this.#job;
    return {
      verified: this.verified,
      interrupted: signal.aborted,
      ...defined({ shown: first?.run, shrunk: first?.shrunk, error: errors[0] }),
    };
  }
}
