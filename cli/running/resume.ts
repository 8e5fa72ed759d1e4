/**
 * `pitchpole run --resume`: which run is gone on with, and under which settings.
 *
 * What decides the result (patterns, seeds, circumstances) is the run's and cannot be given anew; what
 * decides only how it is done and told (workers, reporters) is of today.
 */

import { basename, dirname, resolve } from 'node:path';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { latestStopped, type Progress, readProgress } from '../../harness/suite/results/progress.ts';
import type { Context } from '../context.ts';
import { longFlagOf, type SettingName, type Settings, type Settled } from '../options/options.ts';

export interface Stopped {
  readonly id: string;
  readonly progress: Progress;
  /** Today's, with those of the run. */
  readonly settings: Settings;
}

const circumstances = ['nodes', 'duration', 'rate', 'concurrency', 'workload', 'nemesis'] as const;
const ofTheRun: readonly SettingName[] = [
  'world',
  'grep',
  'seed',
  'seeds',
  'variant',
  'guided',
  'sabotage',
  'stopEarly',
  'faultPlan',
  ...circumstances,
];

/** @param run its folder, or its id below the folder of results, or `true` for the newest that was stopped. */
export function findStopped(
  { folder, version }: Context,
  { settings, origins }: Settled,
  filters: readonly string[],
  run: string | true,
): Stopped {
  const flag = ofTheRun.find((name) => origins[name] === 'flag');
  const [given] = flag === undefined ? filters.map((filter) => `\`${filter}\``) : [longFlagOf(flag)];
  if (given !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `A run that is resumed does what it was told before: ${given} cannot be given again.`,
      hint: 'Leave it out, or begin a new run without --resume.',
    });
  }
  const root = resolve(folder, settings.out);
  const named = run === true ? latestStopped(root) : run;
  if (named === undefined) {
    throw new HarnessError({
      code: 'bad-input',
      message: `No run below \`${root}\` was stopped on its way.`,
      hint: 'Only runs of the simulator can be resumed; give another folder with --out.',
    });
  }
  const path = resolve(root, named);
  const id = basename(path);
  const progress = readProgress(path);
  if (progress.version !== version) {
    throw new HarnessError({
      code: 'bad-input',
      message: `The run ${id} was begun by pitchpole ${progress.version}; this is ${version}, where a seed may be another run.`,
      hint: 'Resume it with that version, or begin anew.',
    });
  }
  const { baseSeed: seed, seeds, twins: variant, overrides, breed: guided = false, sabotage = false } = progress;
  const own = {
    ...Object.fromEntries(circumstances.map((name) => [name, overrides[name]])),
    ...defined({ faultPlan: overrides.weather }),
  };
  const stopEarly = overrides.stopEarly ?? false;
  return {
    id,
    progress,
    settings: {
      ...settings,
      results: undefined,
      out: dirname(path),
      ...own,
      world: 'sim',
      seed,
      seeds,
      variant,
      guided,
      sabotage,
      stopEarly,
    },
  };
}
