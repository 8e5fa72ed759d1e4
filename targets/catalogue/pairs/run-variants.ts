/**
 * Runs a test of the catalogue as two loops of trials. One searches for a seed on which the buggy variant fails. The other runs the
 * fixed variant on all seeds, and the report shows it on that one too. A control has only the second loop.
 */
import type { Verified } from '#harness/core/model/finding';
import { isSystem } from '#harness/core/model/target-kinds';
import { firstUnaccepted } from '#harness/core/test/known';
import { defined } from '#harness/core/util/defined';
import { playTrials } from '#harness/loop/loop';
import { suspectOf } from '#harness/loop/results/conclude';
import { addVerified, allPassed, noneVerified, verifiedOf } from '#harness/loop/results/runs';
import { type Batch, maxProblemRuns, SeedBudget, type SeedPlayer } from '#harness/loop/seeds/budget';
import type { CatalogueJob } from '../job.ts';
import { nothingObserved, observedIn, sumObserved } from '../observed.ts';
import type { Observed, RunResult, Searched } from '../results.ts';
import type { Mutator } from '../simulated/corpus.ts';
import { inGenerations, savingCorpus } from '../simulated/guided.ts';
import type { TestRuns } from '../test-result.ts';
import { inVariant, isPaired } from '../tests.ts';
import { planResolution, resolvedBy } from './resolutions.ts';
import { bestOf, noSearch, UntilFailure } from './searched.ts';

export interface CataloguePlayer extends SeedPlayer {
  /** Set if it plays the schedules of a guided search. */
  readonly mutator?: Mutator | undefined;
  /** Tries a few crash points, and resolves to the runs that have failed. */
  tryCrashes?(): Promise<readonly RunResult[]>;
}

interface FixedRuns {
  readonly verified: Verified;
  readonly observed: Observed;
}

const noFixedRuns: FixedRuns = { verified: noneVerified, observed: nothingObserved };

/** In a brief run, an expected failure with more operations is not shrunk. Its page shows an excerpt instead. */
const maxBriefShrink = 250;

/** @throws HarnessError if no run is possible: an override is invalid, or the world is not available. */
export async function runVariants(
  job: CatalogueJob,
  playerOf: (job: CatalogueJob) => CataloguePlayer,
): Promise<TestRuns> {
  const { pattern, test, variants, share, signal, errors } = job;
  const buggyJob = { ...job, test: inVariant(test, 'buggy') };
  const fixedPlayer = playerOf(job);
  const buggyPlayer = isPaired(test) ? playerOf(buggyJob) : undefined;
  const searches = buggyPlayer !== undefined && variants !== 'fixed' && share.isHome;
  const search = searches ? findFailure(buggyJob, buggyPlayer) : Promise.resolve(noSearch);
  const [searched, fixed] = await Promise.all([
    search,
    variants === 'buggy' ? noFixedRuns : verify(job, fixedPlayer, search),
  ]);

  const best = bestOf(searched);
  const buggy = best && ((await buggyPlayer?.record(best)) ?? best);
  const { shown, paired } = variants === 'buggy' ? {} : await chooseShown(job, fixedPlayer, fixed, best);
  const failure = buggyPlayer === undefined ? shown : searched.found && buggy;
  const isShrunk = failure?.valid === 'invalid' && isWorthShrinking(job, failure, fixed, shown);
  const shrunk = isShrunk ? await (buggyPlayer ?? fixedPlayer).shrink?.(failure) : undefined;
  const plan = planResolution(pattern, buggy);
  const resolved = resolvedBy(pattern, buggy, plan && (await buggyPlayer?.playAs('resolved', plan)));
  return {
    searched,
    ...fixed,
    interrupted: signal.aborted,
    ...defined({ buggy, shrunk, shown, paired, resolved, error: errors[0] }),
  };
}

async function findFailure(job: CatalogueJob, player: CataloguePlayer): Promise<Searched> {
  const plans = new UntilFailure(savingCorpus(job, player.mutator));
  await playTrials(job, inGenerations(plans, player.mutator), player);
  return plans.searched;
}

async function verify(job: CatalogueJob, player: CataloguePlayer, search: Promise<Searched>): Promise<FixedRuns> {
  const { world, spareSeeds } = job;
  // Real time allows few runs, so they begin with the seed on which the buggy variant has failed. An error is the search's to report.
  const firstSeed = world === 'sim' ? undefined : bestOf(await search.catch(() => noSearch))?.seed;
  const baseSeed = firstSeed ?? job.baseSeed;
  const { save } = savingCorpus(job, player.mutator);
  const resumed = job.progress();
  let { observed = nothingObserved } = resumed;
  const budget = new SeedBudget(
    { ...job, baseSeed },
    { resumed, spareSeeds, save: (progress) => save({ ...progress, observed }) },
  );
  const plans = {
    nextGap: () => budget.nextGap(),
    draw: (seeds: number) => (observed.alarmed.length < maxProblemRuns ? budget.draw(seeds) : undefined),
    add(runs: readonly RunResult[], batch: Batch): void {
      observed = sumObserved([observed, ...runs.map(observedIn)], baseSeed);
      budget.add(runs, batch);
    },
  };
  await playTrials(job, inGenerations(plans, player.mutator), player);
  const { verified } = budget;
  if (verified.failed.length > 0) return { verified, observed };
  // These do not count as runs.
  return { verified: { ...verified, failed: (await player.tryCrashes?.()) ?? [] }, observed };
}

/**
 * The report shows the run that keeps the fixed variant from passing, or else a sample. `paired` is the sample, if that is not shown.
 *
 * @param buggy a run of the buggy variant, to which the sample should be comparable
 */
async function chooseShown(
  { known }: CatalogueJob,
  player: CataloguePlayer,
  { verified, observed }: FixedRuns,
  buggy: RunResult | undefined,
): Promise<{ readonly shown?: RunResult | undefined; readonly paired?: RunResult | undefined }> {
  const isSuspected = observed.alarmed.length > 0 || suspectOf(verified) !== undefined;
  const needsSample = verified.failed.length === 0 && (buggy !== undefined || !isSuspected);
  const sample = needsSample ? await player.sample(buggy) : undefined;
  // The sample may fail even though all other seeds passed.
  const all = sample === undefined ? verified : { ...addVerified(verified, verifiedOf(sample)), tried: verified.tried };
  const [alarm] = [...observed.alarmed, ...(sample === undefined ? [] : observedIn(sample).alarmed)];
  const suspect = firstUnaccepted(all.failed, known) ?? alarm ?? suspectOf(all);
  const shown = suspect === undefined || suspect === sample ? undefined : await player.record(suspect);
  return shown === undefined ? { shown: sample } : { shown, paired: sample };
}

/** A brief run spends little on a failure that only illustrates its flaw. */
function isWorthShrinking(
  { target, brief, isFirst }: CatalogueJob,
  { operations }: RunResult,
  { verified, observed }: FixedRuns,
  shown: RunResult | undefined,
): boolean {
  const isShownClean = shown === undefined || (shown.valid === 'valid' && shown.signal === undefined);
  const isIllustration = allPassed(verified) && observed.alarmed.length === 0 && isShownClean;
  return !brief || isSystem(target) || !isIllustration || (isFirst && operations <= maxBriefShrink);
}
