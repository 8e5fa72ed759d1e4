/**
 * `pitchpole run --resume`: finds the run to continue, and its settings.
 *
 * Settings that affect the result (patterns, seeds, overrides) come from the stored run and cannot be given again. The others
 * (workers, reporters) come from the current command.
 */

import { basename, dirname, resolve } from 'node:path';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { latestStopped, type Progress, readProgress } from '../../harness/suite/results/progress.ts';
import type { Context } from '../context.ts';
import { longFlagOf, type ResolvedSettings, type SettingName, type Settings } from '../options/options.ts';

export interface Stopped {
  readonly id: string;
  readonly progress: Progress;
  /** The current settings, overridden by the stored ones. */
  readonly settings: Settings;
}

const overrideNames = ['nodes', 'duration', 'rate', 'concurrency', 'workload', 'nemesis', 'faultPlan', 'set'] as const;
const storedSettings: readonly SettingName[] = [
  'world',
  'grep',
  'scenario',
  'seed',
  'seeds',
  'search',
  'skipCoverage',
  'variant',
  'guided',
  'sabotage',
  'stopEarly',
  ...overrideNames,
];

/** @param run a folder, the ID of a run in the results folder, or `true` for the most recent interrupted run */
export function findStopped(
  { folder, version }: Context,
  { settings, origins }: ResolvedSettings,
  filters: readonly string[],
  run: string | true,
): Stopped {
  const flag = storedSettings.find((name) => origins[name] === 'flag');
  const [given] = flag === undefined ? filters.map((filter) => `\`${filter}\``) : [longFlagOf(flag)];
  if (given !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `A resumed run keeps its original options, so ${given} cannot be given again.`,
      hint: 'Remove it, or start a new run without --resume.',
    });
  }
  const root = resolve(folder, settings.out);
  const named = run === true ? latestStopped(root) : run;
  if (named === undefined) {
    throw new HarnessError({
      code: 'bad-input',
      message: `There is no interrupted run in \`${root}\`.`,
      hint: 'Only simulator runs without --search can be resumed. Use --out to look in another folder.',
    });
  }
  const path = resolve(root, named);
  const id = basename(path);
  const progress = readProgress(path);
  if (progress.version !== version) {
    throw new HarnessError({
      code: 'bad-input',
      message: `Run ${id} was started by pitchpole ${progress.version}, and the same seeds may give different runs in ${version}.`,
      hint: 'Resume it with that version, or start a new run.',
    });
  }
  const { baseSeed: seed, seeds, variants: variant, overrides, guided, sabotage = false } = progress;
  const stored = Object.fromEntries(overrideNames.map((name) => [name, overrides[name]]));
  const stopEarly = overrides.stopEarly ?? false;
  return {
    id,
    progress,
    settings: {
      ...settings,
      results: undefined,
      out: dirname(path),
      ...stored,
      world: 'sim',
      search: undefined,
      scenario: progress.scenario,
      seed,
      seeds,
      variant,
      guided,
      sabotage,
      stopEarly,
    },
  };
}
