/**
 * What `pitchpole run` does if no pattern is selected. That is usually someone's first command, so the built-in patterns must be
 * quick. The targets of the config file are run as if they were named.
 */
import { isPlanned } from '../../harness/run/run-config.ts';
import type { Project, SelectedPattern } from '../lookup.ts';
import { overridesOf, type Settings } from '../options/options.ts';
import type { SuitePattern } from '../suite/options.ts';

/** The built-in references are tested on many more seeds in the release suite, and each further seed adds about a sixth to the time. */
const defaultSeeds = 3;

export interface Selection {
  readonly chosen: readonly SuitePattern[];
  readonly settings: Settings;
}

export function defaultRun(all: readonly SelectedPattern[], settings: Settings, config: Project['config']): Selection {
  if (settings.world !== 'sim') return { chosen: all, settings };
  const own = (config.targets ?? []).map(({ name }) => name);
  const isOwn = ({ target }: SelectedPattern): boolean => own.includes(target.name);
  // The libraries would add half as much time again.
  const chosen = all
    .filter((selected) => isOwn(selected) || selected.target.kind !== 'library')
    .map((selected) => ({ ...selected, brief: !isOwn(selected) && settings.histories !== 'all' }));
  // Custom faults and guided searches are a hunt for new bugs, which needs all seeds.
  const isQuick = !all.some(isOwn) && isPlanned(overridesOf(settings)) && !settings.guided;
  return { chosen, settings: isQuick ? { ...settings, seeds: settings.seeds ?? defaultSeeds } : settings };
}
