/** Gives each job of a suite the runner for its world, and decides how many run at once. */

import type { Target } from '../core/model/target.ts';
import { isSystem } from '../core/model/target-kinds.ts';
import { inVariant, isPaired } from '../core/test/test.ts';
import { defined } from '../core/util/defined.ts';
import { examine, type SearchingRunner } from './examine.ts';
import type { Job } from './jobs.ts';
import type { SuiteOptions } from './options.ts';
import { examinePair } from './pairs/examine-pair.ts';
import { sharingRuns } from './pairs/shared-runs.ts';
import type { TestRuns } from './results/test-result.ts';
import { createLiveRunner } from './runners/live-runner.ts';
import { createPointRunner } from './runners/point-runner.ts';
import { createServiceRunners } from './runners/service-runner.ts';
import { createSimRunner } from './runners/sim-runner.ts';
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
  const { registry, registryUrl, workers = defaultWorkers(), stopAtFailure = false, shrinkFirst = false } = options;
  // Runs without faults are the shortest, and their failures the easiest to understand.
  const hasFaults = ({ test }: Job): number => Math.sign(test.scenario.faults.length);
  const seeded = jobs.filter(({ test }) => test.explore === undefined);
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
  } finally {
    isOver = true;
    signal.removeEventListener('abort', stop);
    await pool.close();
  }
  // The simulator takes over the clocks of its thread, so these cannot overlap.
  for (const job of jobs.filter((job) => !seeded.includes(job)))
    await onThisThread(job, options, jobs.length === 1, finish);
}

export async function inRealTime(jobs: readonly Job[], options: SuiteOptions, finish: Finish): Promise<void> {
  const { parallel = 2 } = options;
  const isHeavy = ({ target }: Job): boolean => target.system?.isHeavy === true;
  await inLanesByWeight(jobs, parallel, isHeavy, (job) => onThisThread(job, options, jobs.length === 1, finish));
}

async function onThisThread(job: Job, options: SuiteOptions, isAlone: boolean, finish: Finish): Promise<void> {
  const { world, registry: registries, createDockerWorld: createWorld, repeat = 1 } = options;
  const { points: selection = {}, shard = { index: 1, of: 1 } } = options;
  const live = { world, registries, repeat, ...defined({ createWorld }) };
  const { explore } = job.test;
  if (explore === undefined) return run(job, (own) => createLiveRunner({ ...own, ...live }), finish);
  job.state.startedAt ??= performance.now();
  finish(job, await examine(createPointRunner(explore, { ...job, ...live, selection, shard, isAlone }), job));
}

/** Runs a test, together with its buggy variant if it has one. */
async function run(job: Job, createRunner: (job: Job) => SearchingRunner, finish: Finish): Promise<void> {
  job.state.startedAt ??= performance.now();
  const fixed = createRunner(job);
  if (!isPaired(job.test)) return finish(job, await examine(fixed, job));
  const buggy = createRunner({ ...job, test: inVariant(job.test, 'flawed') });
  finish(job, await examinePair({ buggy, fixed }, job.variants, job));
}
