/**
 * `pitchpole run --resume`: finds the run to continue, and its settings.
 *
 * Settings that affect the result (patterns, seeds, overrides) come from the stored run and cannot be given again. The others
 * (workers, reporters) come from the current command.
 */

import { basename, dirname, resolve } from 'node:path';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { variantOf } from '../../targets/catalogue/tests.ts';
import type { Context } from '../context.ts';
import type { ResolvedSettings, Settings } from '../options/options.ts';
import { refuseInapplicable } from '../options/refuse.ts';
import { latestStopped, type Progress, readProgress } from '../suite/progress.ts';

export interface Stopped {
  readonly id: string;
  readonly progress: Progress;
  /** The current settings, overridden by the stored ones. */
  readonly settings: Settings;
}

const overrideNames = ['nodes', 'duration', 'rate', 'concurrency', 'workload', 'nemesis', 'faultPlan', 'set'] as const;

/** @param run a folder, the ID of a run in the results folder, or `true` for the most recent interrupted run */
export function findStopped(
  { folder, version }: Context,
  { settings, origins }: ResolvedSettings,
  filters: readonly string[],
  run: string | true,
): Stopped {
  refuseInapplicable([{ name: '--resume', scopes: ['resumed-run'] }], { settings, origins });
  const [filter] = filters;
  if (filter !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `A resumed run keeps its original options, so \`${filter}\` cannot be given again.`,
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
  const { baseSeed: seed, seeds, only, overrides, guided, sabotage = false } = progress;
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
      variant: only === undefined ? 'both' : variantOf({ label: only }),
      guided,
      sabotage,
      stopEarly,
    },
  };
}
