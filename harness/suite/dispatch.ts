/** Gives each job of a suite the runner for its world, and decides how many run at once. */

import type { Target } from '../core/model/target.ts';
import { isSystem } from '../core/model/target-kinds.ts';
import type { Explore } from '../core/test/points.ts';
import { inVariant, isOpenEnded, isPaired } from '../core/test/test.ts';
import { defined } from '../core/util/defined.ts';
import { groupsOf } from '../core/util/groups.ts';
import { examine, type SearchingRunner } from './examine.ts';
import type { Job } from './jobs.ts';
import type { SuiteOptions } from './options.ts';
import { examinePair } from './pairs/examine-pair.ts';
import { sharingRuns } from './pairs/shared-runs.ts';
import type { TestRuns } from './results/test-result.ts';
import { createLiveRunner } from './runners/live-runner.ts';
import { createPointRunner, type PointRunner, runTogether } from './runners/point-runner.ts';
import { createServiceRunners } from './runners/service-runner.ts';
import { createSimRunner } from './runners/sim-runner.ts';
import { trialsOnContainers } from './trials/on-containers.ts';
import { searchByTrials, type TrialRunner } from './trials/search.ts';
import { simulatedTrials } from './trials/simulated.ts';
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
  const { registry, registryUrl, workers = defaultWorkers(), stopAtFailure = false, shrinkFirst = false } = options;
  // Runs without faults are the shortest, and their failures the easiest to understand.
  const hasFaults = ({ test }: Job): number => Math.sign(test.scenario.faults.length);
  const seeded = jobs.filter((job) => job.test.kind !== 'points' && !searches(job, options));
  const services = seeded.filter(({ target }) => isSystem(target)).sort((a, b) => hasFaults(a) - hasFaults(b));
  const others = seeded.filter((job) => !services.includes(job));
  const tested = others.filter(({ variants }) => variants !== 'flawed');
  const pool = sharingRuns(createPool({ workers, registryUrl, registry }), tested, options.overrides ?? {});
  // Simulated runs hold no real resources, so an interruption can stop them immediately.
  const stop = (): void => void pool.close();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  // After a refusal, the other tests end with the pool, and have no result.
  let isOver = false;
  const finishInTime: Finish = (job, runs) => {
    if (!isOver) finish(job, runs);
  };
  try {
    // One more lane than threads, so that no thread idles during the last batch of a test.
    await inLanes(others, pool.width + 1, targetOf, (job) => run(job, (own) => createSimRunner(pool, own), finish));
    // The tests of services take turns seed by seed, so they all begin at once.
    const createServiceRunner = createServiceRunners(pool, { stopAtFailure, shrinkFirst });
    await Promise.all(services.map((job) => run(job, createServiceRunner, finishInTime)));
    const watchesCode = options.search?.kind === 'timed' && options.search.watchesCode;
    await searchInTurn(jobs, options, (job) => simulatedTrials(pool, job, watchesCode), finish);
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
  const runnerOf = (job: Job): TrialRunner =>
    trialsOnContainers({ ...job, ...liveOptionsOf(options) }, isHeavy(job) ? 1 : parallel);
  await searchInTurn(jobs, options, runnerOf, finish);
}

const searches = ({ test }: Job, { search }: SuiteOptions): boolean => search !== undefined && isOpenEnded(test);

/** Gives each test that searches the whole machine, and an equal part of the time that is left. */
async function searchInTurn(
  jobs: readonly Job[],
  options: SuiteOptions,
  runnerOf: (job: Job) => TrialRunner,
  finish: Finish,
): Promise<void> {
  const { search, shard } = options;
  if (search === undefined) return;
  const searching = jobs.filter((job) => searches(job, options));
  let used = 0;
  for (const [index, job] of searching.entries()) {
    job.state.startedAt ??= performance.now();
    const plan =
      search.kind === 'timed' ? { ...search, time: (search.time - used) / (searching.length - index) } : search;
    const stored = search.kind === 'stored' && { rounds: search.rounds, ...(search.isShrunk && { isShrunk: true }) };
    const overrides = { ...job.overrides, ...defined({ isTrial: job.test.scenario.steps?.hasEpisodes }), ...stored };
    const runs = await searchByTrials(runnerOf({ ...job, overrides }), job, plan, shard);
    used += (runs.search?.milliseconds ?? 0) * 1e6;
    finish(job, runs);
  }
}

const isHeavy = ({ target }: Job): boolean => target.system?.isHeavy === true;

const liveOptionsOf = ({ world, registry: registries, createDockerWorld: createWorld, repeat = 1 }: SuiteOptions) => ({
  world,
  registries,
  repeat,
  ...defined({ createWorld }),
});

async function onThisThread(job: Job, options: SuiteOptions, isAlone: boolean, finish: Finish): Promise<void> {
  if (job.test.kind !== 'points')
    return run(job, (own) => createLiveRunner({ ...own, ...liveOptionsOf(options) }), finish);
  job.state.startedAt ??= performance.now();
  finish(job, await examine(pointRunnerOf(job, options, isAlone), job));
}

/** @throws HarnessError if --action or --point names something that the service lacks */
function pointRunnerOf(job: Job, options: SuiteOptions, isAlone: boolean): PointRunner {
  const { points: selection = {}, shard = { index: 1, of: 1 } } = options;
  return createPointRunner(job.test.explore as Explore, {
    ...job,
    ...liveOptionsOf(options),
    selection,
    shard,
    isAlone,
  });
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
  for (const { job, runner } of tests.filter((test) => !open.includes(test))) finish(job, await examine(runner, job));
  // If they must take turns, the budget should not leave one without any point.
  const hasTried = ({ explorer }: PointRunner): boolean =>
    explorer.sweep().points.some(({ outcome }) => outcome !== 'SKIPPED');
  open.sort((a, b) => Number(hasTried(a.runner)) - Number(hasTried(b.runner)));
  const { parallel = 2 } = options;
  await inLanesByWeight(
    open,
    isAlone ? parallel : 1,
    ({ job }) => isHeavy(job),
    async ({ job, runner }) => finish(job, await examine(runner, job)),
  );
}

/** Runs a test, together with its buggy variant if it has one. */
async function run(job: Job, createRunner: (job: Job) => SearchingRunner, finish: Finish): Promise<void> {
  job.state.startedAt ??= performance.now();
  const fixed = createRunner(job);
  if (!isPaired(job.test)) return finish(job, await examine(fixed, job));
  const buggy = createRunner({ ...job, test: inVariant(job.test, 'flawed') });
  finish(job, await examinePair({ buggy, fixed }, job.variants, job));
}
