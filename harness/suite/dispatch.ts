/** Gives each job of a suite the runner for its world, and decides how many run at once. */

import type { Target } from '../core/model/target.ts';
import { defined } from '../core/util/defined.ts';
import { examine, type Runner } from './examine.ts';
import type { Job } from './jobs.ts';
import type { SuiteOptions } from './options.ts';
import type { FlawRuns } from './results/flaw-finding.ts';
import { createLiveRunner } from './runners/live-runner.ts';
import { createServiceRunners } from './runners/service-runner.ts';
import { createSimRunner } from './runners/sim-runner.ts';
import { sharingRuns } from './shared-runs.ts';
import { inLanes, inLanesByWeight } from './workers/lanes.ts';
import { createPool, defaultWorkers } from './workers/pool.ts';

const targetOf = ({ target }: Job): Target => target;

type Finish = (job: Job, runs: FlawRuns) => void;

export async function inSimulator(
  jobs: readonly Job[],
  options: SuiteOptions,
  signal: AbortSignal,
  finish: Finish,
): Promise<void> {
  if (jobs.length === 0) return;
  const { registry, registryUrl, workers = defaultWorkers(), stopAtFailure = false, shrinkFirst = false } = options;
  // Runs without faults are the shortest, and their failures the easiest to understand.
  const hasFaults = ({ flaw }: Job): number => Math.sign(flaw.scenario.faults.length);
  const services = jobs.filter(({ target }) => target.system !== undefined).sort((a, b) => hasFaults(a) - hasFaults(b));
  const others = jobs.filter((job) => !services.includes(job));
  const tested = others.filter(({ variants }) => variants !== 'flawed');
  const pool = sharingRuns(createPool({ workers, registryUrl, registry }), tested, options.overrides ?? {});
  // Simulated runs hold no real resources, so an interruption can stop them immediately.
  const stop = (): void => void pool.close();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  const test = async (job: Job, runner: Runner): Promise<void> => {
    job.state.startedAt ??= performance.now();
    finish(job, await examine(runner, job));
  };
  try {
    // One more lane than threads, so that no thread idles during the last batch of a flaw.
    await inLanes(others, pool.width + 1, targetOf, (job) => test(job, createSimRunner(pool, job)));
    // The tests of services take turns seed by seed, so they all begin at once.
    const createServiceRunner = createServiceRunners(pool, { stopAtFailure, shrinkFirst });
    await Promise.all(services.map((job) => test(job, createServiceRunner(job))));
  } finally {
    signal.removeEventListener('abort', stop);
    await pool.close();
  }
}

export async function inRealTime(jobs: readonly Job[], options: SuiteOptions, finish: Finish): Promise<void> {
  const { world, registry, parallel = 2, createDockerWorld, repeat = 1 } = options;
  const createWorld = defined({ createWorld: createDockerWorld });
  const isHeavy = ({ target }: Job): boolean => target.system?.isHeavy === true;
  await inLanesByWeight(jobs, parallel, isHeavy, async (job) => {
    job.state.startedAt ??= performance.now();
    const runner = createLiveRunner({ ...job, world, repeat, registries: registry, ...createWorld });
    finish(job, await examine(runner, job));
  });
}
