/** The budget of `--search`: trials on successive seeds until the time is over. It keeps their totals, the trials that did not pass, and those with a worst value. */

import { anomaliesTitle, counted, formatCount, formatDuration, formatLongDuration } from '../../core/measure/format.ts';
import { defaultLeastSuccess } from '../../core/measure/serving.ts';
import {
  type DistinctFailure,
  type RunResult,
  type SearchedTrials,
  whyInconclusive,
} from '../../core/model/finding.ts';
import type { Nanos, Tried } from '../../core/model/types.ts';
import type { WorstValue } from '../../core/nights/model.ts';
import { triedIn } from '../../core/search/coverage.ts';
import { failuresIn } from '../../core/search/failures.ts';
import { withSample } from '../../core/search/growth.ts';
import type { ProgramCode } from '../../core/search/reached-code.ts';
import type { Round } from '../../core/search/round.ts';
import { addTrials, type GrowthSample, noTrials, type TrialTotals } from '../../core/search/trials.ts';
import { unacceptedIn } from '../../core/test/known.ts';
import { defined } from '../../core/util/defined.ts';
import { assert } from '../../core/util/errors.ts';
import { seedText } from '../../core/util/random.ts';
import { seedOf } from '../../run/run-config.ts';
import type { Job } from '../job.ts';
import type { Budget, Example, Player, Shown } from '../loop.ts';
import { addVerified, noneVerified, verifiedOf, withoutFiles } from '../results/runs.ts';
import type { TestRuns } from '../results/test-result.ts';
import { unrepeatedTrial } from '../workers/first-execution.ts';
import { KeptTrials, type TrialStore } from './kept-trials.ts';
import type { Trial } from './trial.ts';

export type SearchPlan =
  /** Draws new rounds for this much real time. */
  | { readonly kind: 'timed'; readonly time: Nanos }
  /** Plays the rounds of a stored run, which had these nemeses, on each seed of the suite. */
  | {
      readonly kind: 'stored';
      readonly rounds: readonly Round[];
      readonly nemeses: readonly string[];
      readonly isShrunk: boolean;
    };

export interface TrialPlan {
  readonly seed: number;
  readonly timeLeft: Nanos;
  /** Absent unless the trial draws rounds. */
  readonly tried?: Tried | undefined;
  /** The worst values so far. A trial that exceeds one is kept. */
  readonly worst?: readonly WorstValue[];
  /** In the simulator, a trial that passes is executed again, to see whether a failure would replay. */
  readonly twice?: boolean;
  heartbeat(doing?: string): void;
}

/** A trial that broke off has no run. */
export type PlayedTrial = Trial | Pick<Trial, 'totals'>;

export interface SearchPlayer extends Player<TrialPlan, PlayedTrial>, TrialStore {
  /** With less time left, another trial is not worth its start. */
  readonly shortestTrial: Nanos;
  /** What the trials so far have reached of the servers' code. */
  reachedCode?(): Promise<readonly ProgramCode[]>;
  /** The number of functions in that, which is cheap enough to ask for after each trial. */
  reachedFunctions?(): number | undefined;
}

/** One in this many trials is executed twice. So is the one that the report shows. */
const repeatsEvery = 40;

/** A search with fewer successful operations is inconclusive: it shows less than a scripted scenario does. */
const minSuccesses = 100;

/** Shrinking keeps any steps that fail on one seed, so they may pass on all others although the bug is still there. */
const onlyShrunkSteps =
  'shrunk steps may fail with only one timing, so check a fix with the history that they were shrunk from';

export class SearchBudget implements Budget<TrialPlan, PlayedTrial> {
  readonly #job: Job;
  readonly #plan: SearchPlan;
  readonly #player: SearchPlayer;
  readonly #kept: KeptTrials;
  readonly #startedAt = performance.now();
  /** The real time of the trials, once they are over. */
  #milliseconds: number | undefined;
  #begun = 0;
  #hasDiffered = false;
  #hasNewFailure = false;
  #totals = noTrials;
  #verified = noneVerified;
  #growth: GrowthSample[] = [];

  constructor(job: Job, plan: SearchPlan, player: SearchPlayer) {
    this.#job = job;
    this.#plan = plan;
    this.#player = player;
    this.#kept = new KeptTrials(player, job.known);
  }

  draw(): TrialPlan | undefined {
    const { test, baseSeed, seeds, shard } = this.#job;
    const timeLeft = this.#timeLeft();
    const isTimed = this.#plan.kind === 'timed';
    const hasMore = isTimed ? this.#begun === 0 || timeLeft > this.#player.shortestTrial : this.#begun < seeds;
    if (!hasMore) return undefined;
    const seed = seedOf(baseSeed, this.#begun++ * shard.of + shard.index - 1);
    const drawsRounds = isTimed && test.scenario.steps?.hasEpisodes;
    return {
      seed,
      timeLeft,
      tried: drawsRounds ? triedIn(this.#totals.coverage, this.#verified.witnesses ?? []) : undefined,
      worst: this.#verified.measurements ?? [],
      twice: !this.#hasDiffered && this.#begun % repeatsEvery === 0,
      heartbeat: (doing) => this.#heartbeat(doing),
    };
  }

  add(trial: PlayedTrial, { seed }: TrialPlan): void {
    this.#totals = addTrials(this.#totals, trial.totals);
    assert(this.#totals.trials <= this.#begun, 'each trial is counted once');
    const sample = sampleOf(this.#totals, this.#elapsedMs(), this.#player.reachedFunctions?.());
    this.#growth = withSample(this.#growth, sample);
    if ('run' in trial) this.#addRun(trial);
    if ('run' in trial && trial.differs !== undefined) this.#noteUnrepeated(seed, trial.differs);
    this.#heartbeat();
  }

  isDecided(): boolean {
    return this.#hasNewFailure && this.#plan.kind === 'timed' && !this.#job.flags.keepGoing;
  }

  /** The report shows each distinct failure. Without any, it shows a trial without a verdict, which is stored already, or a pass. */
  close(): readonly Example[] {
    this.#milliseconds = this.#elapsedMs();
    const { failures, undecided, sample } = this.#kept;
    if (failures.length + undecided.length === 0) return sample ? [{ run: sample, isWorthShrinking: false }] : [];
    this.#kept.dropSample();
    const { keepGoing = false } = this.#job.flags;
    return failures.map(({ run, anomaly, signature }, position) => ({
      run,
      failure: { anomaly, ...defined({ signature }) },
      isWorthShrinking: this.#plan.kind === 'timed' && this.#isNew(run) && (keepGoing || position === 0),
    }));
  }

  async total(shown: readonly Shown[]): Promise<TestRuns> {
    const { known, signal, errors } = this.#job;
    const { undecided } = this.#kept;
    const failures = this.#kept.failures.map((failure, position): DistinctFailure => {
      const { run = failure.run, shrunk } = shown[position] ?? {};
      return { ...failure, run, ...defined({ shrunk }) };
    });
    const sample = failures.length === 0 ? shown[0]?.run : undefined;
    // If a simulated run does not repeat, the repetition of one that passed may fail.
    if (sample?.valid === 'invalid') {
      const found = { trials: 1, foundAfterMs: this.#elapsedMs(), run: sample };
      failures.push(...failuresIn(sample.verdicts, known).map((name) => ({ ...name, ...found })));
      this.#totals = { ...this.#totals, failed: 1 };
    } else if (sample?.unrepeatable !== undefined) this.#noteUnrepeated(sample.seed, sample.unrepeatable);
    if (this.#plan.kind === 'stored' && this.#plan.isShrunk)
      this.#totals = { ...this.#totals, untested: [...(this.#totals.untested ?? []), onlyShrunkSteps] };

    const worst = this.#kept.worst();
    const code = (await this.#player.reachedCode?.()) ?? [];
    const { search, verified } = this.#runsWith(failures);
    return {
      search: {
        ...search,
        growth: [this.#growth],
        ...(undecided.length > 0 && { undecided }),
        ...(worst.length > 0 && { worst }),
        ...(code.length > 0 && { code }),
      },
      verified,
      interrupted: signal.aborted,
      ...defined({ shown: failures[0]?.run ?? undecided[0] ?? sample, shrunk: failures[0]?.shrunk, error: errors[0] }),
    };
  }

  #addRun(trial: Trial): void {
    const { run } = trial;
    const { announce, checkpoint } = this.#job;
    this.#verified = addVerified(this.#verified, { ...verifiedOf(run), failed: [], inconclusive: [] });
    const firsts = this.#kept.add(trial, this.#elapsedMs()).map(({ anomaly }) => anomaly);
    const when = `on seed ${seedText(run.seed)} after ${formatDuration(this.#elapsedMs() * 1e6)}`;
    if (run.valid === 'unknown' && this.#kept.undecided.at(-1)?.seed === run.seed)
      announce(`had no verdict ${when}: ${whyInconclusive(run)}`);
    if (firsts.length === 0 || !this.#isNew(run)) return;
    const { failures } = this.#kept;
    checkpoint?.({ ...this.#runsWith(failures), interrupted: true, ...defined({ shown: failures[0]?.run }) });
    announce(`failed ${when}: ${anomaliesTitle([...new Set(firsts)])}`);
    this.#hasNewFailure = true;
  }

  #runsWith(failures: readonly DistinctFailure[]): Required<Pick<TestRuns, 'search' | 'verified'>> {
    const failed = [...new Set(failures.map(({ run }) => run))].map(withoutFiles);
    return {
      search: { ...this.#totals, ...needsOf(this.#plan, this.#job.test), milliseconds: this.#elapsedMs(), failures },
      verified: { ...this.#verified, tried: this.#totals.trials, failed },
    };
  }

  #noteUnrepeated(seed: number, difference: string): void {
    if (this.#hasDiffered) return;
    this.#totals = addTrials(this.#totals, { ...noTrials, caveats: [unrepeatedTrial(seed, difference)] });
    this.#hasDiffered = true;
  }

  #isNew(run: RunResult): boolean {
    return unacceptedIn(run, this.#job.known).length > 0;
  }

  #heartbeat(doing?: string): void {
    this.#job.searching([...progressOf(this.#totals, this.#timeLeft()), doing ?? []].flat().join(', '));
  }

  #elapsedMs(): number {
    return this.#milliseconds ?? Math.round(performance.now() - this.#startedAt);
  }

  #timeLeft(): Nanos {
    return this.#plan.kind === 'timed' ? this.#plan.time - this.#elapsedMs() * 1e6 : Number.POSITIVE_INFINITY;
  }
}

function needsOf(
  plan: SearchPlan,
  { scenario: { steps, leastSuccess = defaultLeastSuccess } }: Job['test'],
): Pick<SearchedTrials, 'needs' | 'storedNemeses'> {
  if (plan.kind === 'stored') {
    // Shrinking may have dropped all steps. A steps file without any tests nothing.
    const isEmpty = !plan.isShrunk && plan.rounds.every((round) => round.steps.length === 0);
    return { needs: { successes: 1, fault: plan.nemeses.length > 0 || isEmpty }, storedNemeses: plan.nemeses };
  }
  // A run without rounds decides by itself whether it has seen enough.
  if (!steps?.hasEpisodes) return { needs: { successes: 0, fault: false } };
  return { needs: { successes: minSuccesses, fault: steps.nemeses.length > 0, share: leastSuccess } };
}

function sampleOf({ trials, coverage }: TrialTotals, milliseconds: number, functions?: number): GrowthSample {
  return { milliseconds, trials, sites: Object.keys(coverage.sites ?? {}).length, ...defined({ functions }) };
}

function progressOf({ trials, failed, coverage }: TrialTotals, timeLeft: Nanos): string[] {
  const leaderChanges = coverage.counts.seen?.leaderChanges;
  return [
    ...(Number.isFinite(timeLeft)
      ? [timeLeft > 0 ? `${formatLongDuration(Math.ceil(timeLeft / 1e9) * 1e9)} left` : 'ending']
      : []),
    counted(trials, 'trial'),
    ...(leaderChanges === undefined ? [] : [counted(leaderChanges, 'leader change')]),
    `${formatCount(failed)} failed`,
  ];
}
