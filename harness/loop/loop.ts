/**
 * A test is a loop of trials: draw a plan, play it, check its history, and shrink the plan of a failure.
 *
 * A budget draws the plans, adds up their trials, and says when there have been enough. There are two: a number of seeds
 * (`seeds/budget.ts`), and the time of `--search` (`search/budget.ts`). Beside each are its players, one for the simulator and one
 * for real time. A player turns a plan into a run, which `harness/run/run.ts` performs and checks.
 */
import { setMaxListeners } from 'node:events';
import type { RunResult, ShrunkRun } from '../core/model/finding.ts';
import type { FailureName } from '../core/search/failures.ts';
import { assert } from '../core/util/errors.ts';
import { canContinue, type Job } from './job.ts';
import type { TestRuns } from './results/test-result.ts';

/** Draws the plans of a test, and adds up their trials. */
export interface Plans<Plan, Trial> {
  /**
   * Returns undefined if there is no further plan, or none until a running trial has ended.
   *
   * @param seeds how many seeds the plan may have
   */
  draw(seeds: number): Plan | undefined;
  add(trial: Trial, plan: Plan): void;
  /** Whether the trials that are still running cannot change the outcome. Default: they can. */
  isDecided?(): boolean;
}

export interface Budget<Plan, Trial> extends Plans<Plan, Trial> {
  /** Is called after the last trial. Returns the runs that the report should show. */
  close(): readonly Example[];
  total(shown: readonly Shown[]): TestRuns | Promise<TestRuns>;
}

export interface Example {
  readonly run: RunResult;
  /** The failure for which it is shown, if the run may have several. */
  readonly failure?: FailureName;
  readonly isWorthShrinking: boolean;
}

export interface Shown {
  /** With its history and logs. Undefined if an interruption or an error has left none. */
  readonly run: RunResult | undefined;
  readonly shrunk?: ShrunkRun | undefined;
}

/** Plays the plans of one test in one world. After an interruption or an error, no method starts another run. */
export interface Player<Plan, Trial> {
  /** The number of plans at a time. */
  readonly width: number;
  /** The number of seeds in the next plan. Default: 1. */
  batchSize?(): number;
  /**
   * Resolves to undefined if no further plan should be played.
   *
   * @param ended is aborted when the loop needs no further trial
   */
  play(plan: Plan, ended: AbortSignal): Promise<Trial | undefined>;
  /** Returns an earlier run with its stored history. */
  record(run: RunResult): Promise<RunResult | undefined>;
  /** Returns a typical run, for a test that has no example. */
  sample?(): Promise<RunResult | undefined>;
  shrink?(run: RunResult, failure?: FailureName): Promise<ShrunkRun | undefined>;
}

/** @throws HarnessError if no run is possible: an override is invalid, or the world is not available. */
export async function runLoop<Plan, Trial>(
  job: Job,
  budget: Budget<Plan, Trial>,
  player: Player<Plan, Trial>,
): Promise<TestRuns> {
  await playTrials(job, budget, player);
  const examples = budget.close();
  if (examples.length === 0) return budget.total([{ run: await player.sample?.() }]);

  const shown: Shown[] = [];
  const recorded = new Map<number, RunResult | undefined>();
  for (const { run: played, failure, isWorthShrinking } of examples) {
    assert(!isWorthShrinking || played.valid === 'invalid', 'only a run with a violation is shrunk');
    const run = recorded.get(played.seed) ?? (await player.record(played));
    assert(run === undefined || run.seed === played.seed, 'a run is recorded on its own seed');
    recorded.set(played.seed, run);
    const shrinks = isWorthShrinking && run?.valid === 'invalid';
    shown.push({ run, shrunk: shrinks ? await player.shrink?.(run, failure) : undefined });
  }
  return budget.total(shown);
}

/** Keeps the player busy until there are no more plans. Nothing is running when this resolves or rejects. */
export async function playTrials<Plan, Trial>(
  job: Job,
  plans: Plans<Plan, Trial>,
  player: Pick<Player<Plan, Trial>, 'width' | 'batchSize' | 'play'>,
): Promise<void> {
  assert(player.width >= 1, 'a player plays at least one plan at a time');
  const end = new AbortController();
  // Each concurrent trial adds a listener, which could exceed the number at which Node.js warns.
  setMaxListeners(0, end.signal);
  const running = new Set<Promise<void>>();

  async function play(plan: Plan): Promise<void> {
    const trial = await player.play(plan, end.signal);
    if (trial !== undefined) plans.add(trial, plan);
    if (trial === undefined || plans.isDecided?.()) end.abort();
  }
  try {
    for (;;) {
      const mayStart = running.size < player.width && !end.signal.aborted && canContinue(job);
      const plan = mayStart ? plans.draw(player.batchSize?.() ?? 1) : undefined;
      if (plan !== undefined) {
        const trial: Promise<void> = play(plan).then(() => void running.delete(trial));
        running.add(trial);
      } else if (running.size > 0) await Promise.race(running);
      else return;
    }
  } finally {
    // If one trial throws, the clusters of the others must be removed before the error is passed on.
    end.abort();
    await Promise.allSettled(running);
  }
}
