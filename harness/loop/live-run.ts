/** Performs one run in real time, in containers or processes. Its history is written while it goes on. */
import { join } from 'node:path';
import type { RunResult } from '../core/model/finding.ts';
import { fileLabelOf } from '../core/test/test.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError, HostOverload, messageWithHint, Refusal } from '../core/util/errors.ts';
import { seedText } from '../core/util/random.ts';
import { historyName } from '../histories/store.ts';
import { runOnce } from '../run/run.ts';
import { runConfigOf } from '../run/run-config.ts';
import { canContinue, type Job } from './job.ts';
import { idOf } from './results/conclude.ts';
import { isSeedEnough } from './results/runs.ts';
import { suffixOf } from './seeds/fresh-clusters.ts';
import { storedRun } from './stored-run.ts';
import type { Planned } from './workers/task.ts';

export interface LiveRun extends Planned {
  /** Counts the runs of its seed from 0. */
  readonly repetition?: number;
  /** The last part of its files' names, before the seed. Default: the test's label. */
  readonly name?: string;
  /** See `RunConfig.followsVerdict`. */
  readonly followsVerdict?: boolean;
}

/** Performs one run, and stores it. */
export async function runLive(job: Job, plan: LiveRun): Promise<RunResult> {
  const { pattern, test, world, overrides, registries, createWorld, store, signal } = job;
  const { seed, schedule, repetition = 0, name, followsVerdict } = plan;
  const suffix = `${repetition === 0 ? '' : `-${repetition + 1}`}${suffixOf(overrides.continuation)}`;
  const file = historyName(pattern, test, `${name ?? fileLabelOf(test)}.${seedText(seed)}${suffix}`);
  job.doing(`${test.name}: ${runLabel(job, seed)}${name === undefined ? '' : `, ${name}`}`);
  const run = await storedRun(store, file, (output) =>
    runOnce({
      ...runConfigOf(job, world, overrides),
      seed,
      registries,
      signal,
      heartbeat: (text) => job.heartbeat(`${runLabel(job, seed)}: ${text}`),
      stopEarly: overrides.stopEarly ?? false,
      ...defined({ createWorld, schedule, followsVerdict }),
      messages: world === 'process',
      ...output,
    }),
  );
  return isSeedEnough(run) ? run : { ...run, replayFile: join(store.folder, file) };
}

/**
 * Returns undefined if the run was interrupted or threw. An error is noted in the job.
 *
 * @param isRefusal whether an error refuses the whole suite, as a missing engine does
 */
export async function attemptLive<Result>(
  job: Job,
  { seed, schedule }: Planned,
  run: () => Promise<Result>,
  isRefusal: (error: HarnessError) => boolean,
): Promise<Result | undefined> {
  const { test, errors } = job;
  if (!canContinue(job)) return undefined;
  try {
    return await run();
  } catch (error) {
    if (error instanceof HarnessError && error.code === 'interrupted') return undefined;
    const isMistake =
      error instanceof Refusal || (error instanceof HarnessError && (error.code === 'missing' || isRefusal(error)));
    if (isMistake && job.mayRefuse) throw error;
    const message = `${runLabel(job, seed)}: ${messageWithHint(error)}`;
    const isStall = error instanceof HostOverload && test.scenario.steps !== undefined;
    errors.push({
      message,
      ...(isStall && { isStall }),
      ...(schedule === undefined && { run: idOf(test, { seed }) }),
    });
    return undefined;
  }
}

const runLabel = ({ test }: Job, seed: number): string =>
  [`seed ${seedText(seed)}`, test.label].filter((part) => part !== undefined).join(', ');
