/** Gives each job of a suite its budget and the player of its world, and decides how many run at once. */

import { isSystem } from '../../harness/core/model/target-kinds.ts';
import type { Explore } from '../../harness/core/test/points.ts';
import { isOpenEnded } from '../../harness/core/test/test.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { runLoop } from '../../harness/loop/loop.ts';
import { createPointRunner, type PointRunner, runTogether, tryPoints } from '../../harness/loop/points/runner.ts';
import { SearchBudget, type SearchPlayer } from '../../harness/loop/search/budget.ts';
import { searchInRealTime } from '../../harness/loop/search/real-time.ts';
import { searchInSimulator } from '../../harness/loop/search/simulated.ts';
import { SeedBudget } from '../../harness/loop/seeds/budget.ts';
import { seedsInRealTime } from '../../harness/loop/seeds/real-time.ts';
import { seedsInSimulator } from '../../harness/loop/seeds/simulated.ts';
import { containersOf } from '../../harness/worlds/common/helpers.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import type { CatalogueJob } from '../../targets/catalogue/job.ts';
import { type CataloguePlayer, runVariants } from '../../targets/catalogue/pairs/run-variants.ts';
import { mechanismInSimulator } from '../../targets/catalogue/simulated/player.ts';
import { sharingRuns } from '../../targets/catalogue/simulated/shared-runs.ts';
import type { TestRuns } from '../../targets/catalogue/test-result.ts';
import type { Job } from './jobs.ts';
import type { SuiteOptions } from './options.ts';
import { inLanes, inLanesByWeight } from './workers/lanes.ts';
import { createPool, defaultWorkers } from './workers/pool.ts';

const targetOf = ({ target }: Job): Target => target;

type Finish = (job: Job, runs: TestRuns) => void;

export async function inSimulator(
  jobs: readonly Job[],
  options: SuiteOptions,
  signal: AbortSignal,
  finish: Finish,
): Promise<void> {
  if (jobs.length === 0) return;
  refuseWrongSelection(jobs, options);
  const { registry, registryUrl, stopAtFailure = false } = options;
  const { workers = defaultWorkers() } = options.flags;
  // Runs without faults are the shortest, and their failures the easiest to understand.
  const hasFaults = ({ test }: Job): number => Math.sign(test.scenario.faults.length);
  const seeded = jobs.filter((job) => job.test.kind !== 'points' && !searches(job, options));
  const services = seeded.filter(({ target }) => isSystem(target)).sort((a, b) => hasFaults(a) - hasFaults(b));
  const others = seeded.filter((job) => !services.includes(job));
  const tested = others.filter(({ variants }) => variants !== 'buggy');
  const pool = createPool({ workers, registryUrl, registry });
  const runBatch = sharingRuns(pool, tested, options.overrides ?? {});
  // Simulated runs hold no real resources, so an interruption can stop them immediately.
  const stop = (): void => void pool.interrupt();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  // After a refusal, the other tests end with the pool, and have no result.
  let isOver = false;
  const finishInTime: Finish = (job, runs) => {
    if (!isOver) finish(job, runs);
  };
  try {
    // One more lane than threads, so that no thread idles during the last batch of a test.
    await inLanes(others, pool.width + 1, targetOf, (job) =>
      onSeeds(job, (own) => mechanismInSimulator(pool, own, runBatch), finish),
    );
    // The tests of services take turns seed by seed, so they all begin at once.
    const playerOf = seedsInSimulator(pool, stopAtFailure);
    await Promise.all(services.map((job) => onSeeds(job, playerOf, finishInTime)));
    await searchInTurn(jobs, options, (job) => searchInSimulator(pool, job), finish);
  } finally {
    isOver = true;
    signal.removeEventListener('abort', stop);
    await pool.close();
  }
  // The simulator takes over the clocks of its thread, so these cannot overlap.
  for (const job of jobs.filter(({ test }) => test.kind === 'points'))
    await onThisThread(job, options, jobs.length === 1, finish);
}

export async function inRealTime(jobs: readonly Job[], options: SuiteOptions, finish: Finish): Promise<void> {
  refuseWrongSelection(jobs, options);
  const { parallel = 2 } = options;
  const planned = jobs.filter((job) => !searches(job, options));
  const groups = groupsOf(planned, (job) =>
    job.test.explore?.sharesStack ? `of ${job.target.name}` : String(jobs.indexOf(job)),
  );
  const isAlone = groups.length === 1;
  await inLanesByWeight(
    groups,
    parallel,
    (group) => group.some(isHeavy),
    (group) =>
      group.length > 1 ? onOneStack(group, options, isAlone, finish) : onThisThread(group[0], options, isAlone, finish),
  );
  await searchInTurn(jobs, options, (job) => searchInRealTime(job, isHeavy(job) ? 1 : parallel), finish);
}

const searches = ({ test }: Job, { search }: SuiteOptions): boolean => search !== undefined && isOpenEnded(test);

/** Gives each test that searches the whole machine, and an equal part of the time that is left. */
async function searchInTurn(
  jobs: readonly Job[],
  { search }: SuiteOptions,
  playerOf: (job: Job) => SearchPlayer,
  finish: Finish,
): Promise<void> {
  if (search === undefined) return;
  const searching = jobs.filter(({ test }) => isOpenEnded(test));
  let used = 0;
  for (const [index, job] of searching.entries()) {
    job.state.startedAt ??= performance.now();
    const plan =
      search.kind === 'timed' ? { ...search, time: (search.time - used) / (searching.length - index) } : search;
    const stored = search.kind === 'stored' && { rounds: search.rounds, ...(search.isShrunk && { isShrunk: true }) };
    const overrides = { ...job.overrides, ...defined({ isTrial: job.test.scenario.steps?.hasEpisodes }), ...stored };
    const player = playerOf({ ...job, overrides });
    const runs = await runLoop(job, new SearchBudget(job, plan, player), player);
    used += (runs.search?.milliseconds ?? 0) * 1e6;
    finish(job, runs);
  }
}

/** Two clusters with fixed addresses cannot exist at once either. */
const isHeavy = ({ target }: Job): boolean =>
  target.system?.isHeavy === true || Object.values(containersOf(target)).some(({ address }) => address !== undefined);

async function onThisThread(job: Job, options: SuiteOptions, isAlone: boolean, finish: Finish): Promise<void> {
  if (job.test.kind !== 'points') return onSeeds(job, seedsInRealTime, finish);
  job.state.startedAt ??= performance.now();
  finish(job, await tryPoints(pointRunnerOf(job, options, isAlone)));
}

/** @throws HarnessError if --action or --point names something that the service lacks */
function pointRunnerOf(job: Job, options: SuiteOptions, isAlone: boolean): PointRunner {
  const { points: selection = {} } = options;
  return createPointRunner(job.test.explore as Explore, { ...job, selection, isAlone });
}

/** A mistake in the command is refused before any service has results that would be lost. */
function refuseWrongSelection(jobs: readonly Job[], options: SuiteOptions): void {
  for (const job of jobs) if (job.test.kind === 'points') pointRunnerOf(job, options, false);
}

/** After the shared run, each test makes the runs that it still needs. */
async function onOneStack(
  jobs: readonly Job[],
  options: SuiteOptions,
  isAlone: boolean,
  finish: Finish,
): Promise<void> {
  for (const { state } of jobs) state.startedAt ??= performance.now();
  const tests = jobs.map((job) => ({ job, runner: pointRunnerOf(job, options, false) }));
  await runTogether(
    tests.map(({ runner }) => runner),
    isAlone,
  );
  const open = tests.filter(({ runner }) => runner.explorer.hasNext());
  for (const { job, runner } of tests.filter((test) => !open.includes(test))) finish(job, await tryPoints(runner));
  // If they must take turns, the budget should not leave one without any point.
  const hasTried = ({ explorer }: PointRunner): boolean =>
    explorer.sweep().points.some(({ outcome }) => outcome !== 'SKIPPED');
  open.sort((a, b) => Number(hasTried(a.runner)) - Number(hasTried(b.runner)));
  const { parallel = 2 } = options;
  await inLanesByWeight(
    open,
    isAlone ? parallel : 1,
    ({ job }) => isHeavy(job),
    async ({ job, runner }) => finish(job, await tryPoints(runner)),
  );
}

/** The catalogue runs its flaws, and the mechanisms whose marks it counts. Any other test is one loop. */
async function onSeeds(job: Job, playerOf: (job: CatalogueJob) => CataloguePlayer, finish: Finish): Promise<void> {
  const { target, test, world, state, progress, save } = job;
  state.startedAt ??= performance.now();
  const isOfCatalogue = test.flaw !== undefined || (world === 'sim' && !isSystem(target));
  if (isOfCatalogue) return finish(job, await runVariants(job, playerOf));
  finish(job, await runLoop(job, new SeedBudget(job, { resumed: progress(), save }), playerOf(job)));
}
