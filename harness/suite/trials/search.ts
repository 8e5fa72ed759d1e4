/** Runs trials on successive seeds until the time is over. It keeps their totals, and the trials that did not pass. */
import { setMaxListeners } from 'node:events';
import { anomaliesTitle, counted, formatCount, formatDuration } from '../../core/measure/format.ts';
import { defaultLeastSuccess } from '../../core/measure/serving.ts';
import {
  type DistinctFailure,
  type RunResult,
  type SearchedTrials,
  type Shard,
  type ShrunkRun,
  whyInconclusive,
} from '../../core/model/finding.ts';
import type { Nanos, Tried } from '../../core/model/types.ts';
import { triedIn } from '../../core/search/coverage.ts';
import { failuresIn } from '../../core/search/failures.ts';
import { withSample } from '../../core/search/growth.ts';
import type { ProgramCode } from '../../core/search/reached-code.ts';
import type { Round } from '../../core/search/round.ts';
import { addTrials, type GrowthSample, noTrials, type TrialTotals } from '../../core/search/trials.ts';
import { unacceptedIn } from '../../core/test/known.ts';
import { defined } from '../../core/util/defined.ts';
import { seedText } from '../../core/util/random.ts';
import { seedOf } from '../../run/run-config.ts';
import { addVerified, noneVerified, noSearch, verifiedOf, withoutFiles } from '../results/runs.ts';
import type { TestRuns } from '../results/test-result.ts';
import { unrepeatedTrial } from '../runners/first-execution.ts';
import type { SimOptions } from '../runners/session.ts';
import { KeptTrials, type TrialStore } from './kept-trials.ts';
import type { Trial } from './trial.ts';

export type SearchPlan =
  /** Draws new rounds for this much real time. */
  | { readonly kind: 'timed'; readonly time: Nanos; readonly keepGoing: boolean; readonly watchesCode?: boolean }
  /** Plays the rounds of a stored run, which had these nemeses, on each seed of the suite. */
  | {
      readonly kind: 'stored';
      readonly rounds: readonly Round[];
      readonly nemeses: readonly string[];
      readonly isShrunk: boolean;
    };

/** Performs the trials of one test in one world. */
export interface TrialRunner extends TrialStore {
  /** The number of trials at a time. */
  readonly width: number;
  /** With less time left, another trial is not worth its start. */
  readonly shortestTrial: Nanos;
  /** Resolves to undefined after an interruption or an error. A trial that broke off has no run. */
  perform(request: TrialRequest): Promise<Trial | Pick<Trial, 'totals'> | undefined>;
  /** Returns a run with all that its page shows, or undefined if an interruption has left nothing. */
  keep(run: RunResult): Promise<RunResult | undefined>;
  /** What the trials so far have reached of the servers' code. */
  reachedCode?(): Promise<readonly ProgramCode[]>;
  /** The number of functions in that, which is cheap enough to ask for after each trial. */
  reachedFunctions?(): number | undefined;
  shrink?(failure: DistinctFailure): Promise<ShrunkRun | undefined>;
}

export interface TrialRequest {
  readonly seed: number;
  readonly timeLeft: Nanos;
  /** Absent unless the trial draws rounds. */
  readonly tried?: Tried | undefined;
  /** In the simulator, a trial that passes is executed again, to see whether a failure would replay. */
  readonly twice?: boolean;
  /** Aborted when the search needs no further result. */
  readonly ended: AbortSignal;
  heartbeat(doing?: string): void;
}

/** One in this many trials is executed twice. So is the one that the report shows. */
const repeatsEvery = 40;

/** A search with fewer successful operations is inconclusive: it shows less than a scripted scenario does. */
const minSuccesses = 100;

/** Shrinking keeps any steps that fail on one seed, so they may pass on all others although the bug is still there. */
const onlyShrunkSteps =
  'shrunk steps may fail with only one timing, so check a fix with the history that they were shrunk from';

export async function searchByTrials(
  runner: TrialRunner,
  job: SimOptions,
  plan: SearchPlan,
  shard: Shard = { index: 1, of: 1 },
): Promise<TestRuns> {
  const { test, baseSeed, known, signal, errors } = job;
  const startedAt = performance.now();
  const elapsedMs = (): number => Math.round(performance.now() - startedAt);
  const timeLeft = (): Nanos => (plan.kind === 'timed' ? plan.time - elapsedMs() * 1e6 : Number.POSITIVE_INFINITY);
  const stopsAtFailure = plan.kind === 'timed' && !plan.keepGoing;
  const end = new AbortController();
  // Each concurrent trial adds a listener, which could exceed the number at which Node.js warns.
  setMaxListeners(0, end.signal);
  let begun = 0;
  let hasDiffered = false;
  let totals = noTrials;
  let verified = noneVerified;
  let growth: GrowthSample[] = [];
  const kept = new KeptTrials(runner, known);

  const isNew = (run: RunResult): boolean => unacceptedIn(run, known).length > 0;
  const heartbeat = (doing?: string): void =>
    job.searching([...progressOf(totals, timeLeft()), doing ?? []].flat().join(', '));
  function hasMore(): boolean {
    if (end.signal.aborted || signal.aborted || errors.length > 0) return false;
    return plan.kind === 'stored' ? begun < job.seeds : begun === 0 || timeLeft() > runner.shortestTrial;
  }
  function add(trial: Trial): void {
    const { run } = trial;
    verified = addVerified(verified, { ...verifiedOf(run), failed: [], inconclusive: [], alarmed: [] });
    const firsts = kept.add(trial, elapsedMs()).map(({ anomaly }) => anomaly);
    const when = `on seed ${seedText(run.seed)} after ${formatDuration(elapsedMs() * 1e6)}`;
    if (run.valid === 'unknown' && kept.undecided.at(-1)?.seed === run.seed)
      job.announce(`had no verdict ${when}: ${whyInconclusive(run)}`);
    if (firsts.length === 0 || !isNew(run)) return;
    job.checkpoint?.(runsSoFar());
    job.announce(`failed ${when}: ${anomaliesTitle([...new Set(firsts)])}`);
    if (stopsAtFailure) end.abort();
  }
  function runsSoFar(): TestRuns {
    const { failures } = kept;
    return {
      search: { ...totals, ...needsOf(plan, test), milliseconds: elapsedMs(), failures },
      verified: { ...verified, tried: totals.trials, failed: failures.map(({ run }) => withoutFiles(run)) },
      searched: noSearch,
      interrupted: true,
      ...defined({ shown: failures[0]?.run }),
    };
  }
  function noteUnrepeated(seed: number, difference: string): void {
    if (!hasDiffered) totals = addTrials(totals, { ...noTrials, caveats: [unrepeatedTrial(seed, difference)] });
    hasDiffered = true;
  }
  async function runLane(): Promise<void> {
    while (hasMore()) {
      const seed = seedOf(baseSeed, begun++ * shard.of + shard.index - 1);
      const twice = !hasDiffered && begun % repeatsEvery === 0;
      const tried =
        plan.kind === 'timed' && test.scenario.steps?.hasEpisodes
          ? triedIn(totals.coverage, verified.witnesses ?? [])
          : undefined;
      const trial = await runner.perform({ seed, timeLeft: timeLeft(), tried, twice, ended: end.signal, heartbeat });
      if (trial === undefined) return end.abort();
      totals = addTrials(totals, trial.totals);
      growth = withSample(growth, sampleOf(totals, elapsedMs(), runner.reachedFunctions?.()));
      if ('run' in trial) add(trial);
      if ('run' in trial && trial.differs !== undefined) noteUnrepeated(seed, trial.differs);
      heartbeat();
    }
  }
  const lanes = Array.from({ length: runner.width }, runLane);
  // If one lane throws, the clusters of the other lanes must be removed before the error is passed on.
  await Promise.all(lanes).finally(() => {
    end.abort();
    return Promise.allSettled(lanes);
  });
  const milliseconds = elapsedMs();
  if (plan.kind === 'stored' && plan.isShrunk)
    totals = { ...totals, untested: [...(totals.untested ?? []), onlyShrunkSteps] };

  const { undecided } = kept;
  const needsSample = kept.failures.length + undecided.length === 0;
  if (!needsSample && kept.sample !== undefined) runner.discard?.(kept.sample);
  const sample = needsSample && kept.sample !== undefined ? await runner.keep(kept.sample) : undefined;
  const told: DistinctFailure[] = [];
  for (const failure of kept.failures) {
    const stored = told.find(({ run }) => run.seed === failure.run.seed)?.run ?? (await runner.keep(failure.run));
    const recorded = { ...failure, run: stored ?? failure.run };
    const isShrunk = plan.kind === 'timed' && isNew(failure.run) && (plan.keepGoing || told.length === 0);
    told.push({ ...recorded, ...defined({ shrunk: isShrunk ? await runner.shrink?.(recorded) : undefined }) });
  }
  // If a simulated run does not repeat, the repetition of one that passed may fail.
  if (sample?.valid === 'invalid') {
    const failures = failuresIn(sample.verdicts, known);
    told.push(...failures.map((name) => ({ ...name, trials: 1, foundAfterMs: milliseconds, run: sample })));
    totals = { ...totals, failed: 1 };
  }
  if (sample?.valid !== 'invalid' && sample?.unrepeatable !== undefined)
    noteUnrepeated(sample.seed, sample.unrepeatable);
  const shown = told[0]?.run ?? undecided[0] ?? sample;
  const code = (await runner.reachedCode?.()) ?? [];
  return {
    search: {
      ...totals,
      ...needsOf(plan, test),
      milliseconds,
      growth: [growth],
      failures: told,
      ...(undecided.length > 0 && { undecided }),
      ...(code.length > 0 && { code }),
    },
    verified: { ...verified, tried: totals.trials, failed: [...new Set(told.map(({ run }) => run))].map(withoutFiles) },
    searched: noSearch,
    interrupted: signal.aborted,
    ...defined({ shown, shrunk: told[0]?.shrunk, error: errors[0] }),
  };
}

function needsOf(
  plan: SearchPlan,
  { scenario: { steps, leastSuccess = defaultLeastSuccess } }: SimOptions['test'],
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
    ...(Number.isFinite(timeLeft) ? [timeLeft > 0 ? `${formatDuration(timeLeft)} left` : 'ending'] : []),
    counted(trials, 'trial'),
    ...(leaderChanges === undefined ? [] : [counted(leaderChanges, 'leader change')]),
    `${formatCount(failed)} failed`,
  ];
}
