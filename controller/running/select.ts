/** Chooses the patterns of `pitchpole run`. */

import { isSystem } from '../../harness/core/model/target-kinds.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { isPlanned } from '../../harness/run/run-config.ts';
import { hasImageTools } from '../../harness/run/uninstalled.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { type Project, type SelectedPattern, selectPatterns } from '../lookup.ts';
import { overridesOf, type ResolvedSettings, type Settings } from '../options/options.ts';
import { underSet } from '../options/set.ts';
import { defaultRun, type Selection } from './default-run.ts';
import { howToSimulate, inChosenWorld, whyOnlySimulated } from './simulated-services.ts';

/** @param only the IDs of the patterns that failed in the last run */
export function select(
  project: Project,
  filters: readonly string[],
  resolved: ResolvedSettings,
  only?: readonly string[],
): Selection {
  const { settings } = resolved;
  const matching = selectPatterns(project.registry, filters, settings.grep, only)
    .filter(({ pattern }) => only?.includes(pattern.id) !== false)
    .filter(({ pattern }) => pattern.isGenerated !== true || filters.includes(pattern.id) || wantsFaultMatrix(settings))
    .map((selected) => inChosenWorld(selected, resolved));
  const runnable = installed(inWorld(matching, settings.world, filters), filters, settings);
  // A service of the user's stays even if nothing of it can run, so that the reports say so.
  const isLeftOut = (target: Target): boolean =>
    isOwnService(target, project) && !runnable.some((other) => other.target.name === target.name);
  const kept = matching.filter((selected) => runnable.includes(selected) || isLeftOut(selected.target));
  const chosen = underSet(kept, settings.set);
  const isSelected = filters.length > 0 || settings.grep !== undefined || only !== undefined;
  return isSelected ? { chosen, settings } : defaultRun(chosen, settings, project.config);
}

/** The services, or patterns of services, that were named but of which `--grep` or `--scenario` has left nothing. */
export function namedButLeftOut(
  project: Project,
  filters: readonly string[],
  { chosen, settings }: Selection,
): SelectedPattern[] {
  const { grep, scenario, lastFailed, list } = settings;
  const flags = Object.entries({ grep, scenario }).flatMap(([name, value]) =>
    value === undefined ? [] : `--${name} ${value}`,
  );
  const lost = filters.filter(
    (name) => !chosen.some(({ target, pattern }) => name === target.name || name === pattern.id),
  );
  if (flags.length === 0 || lost.length === 0 || lastFailed || list) return [];
  return selectPatterns(project.registry, lost, undefined)
    .filter(({ target, pattern }) => isSystem(target) && (lost.includes(target.name) || lost.includes(pattern.id)))
    .map((selected) => ({ ...selected, unavailable: `nothing of it matches ${flags.join(' ')}` }));
}

export const isOwnService = (target: Target, { config }: Project): boolean =>
  isSystem(target) && (config.targets ?? []).some(({ name }) => name === target.name);

/** The fault matrix only adds faults to the fixed variant's own load in the simulator. Otherwise it runs only if it is named. */
const wantsFaultMatrix = (settings: Settings): boolean =>
  settings.world === 'sim' && settings.variant !== 'buggy' && !settings.sabotage && isPlanned(overridesOf(settings));

/**
 * Patterns that were named stay in the list and are reported as skipped. Without names, only those that run in this world are
 * chosen.
 */
function inWorld(
  chosen: readonly SelectedPattern[],
  world: Settings['world'],
  filters: readonly string[],
): readonly SelectedPattern[] {
  const runnable = chosen.filter(
    ({ target, pattern }) => target.worlds.includes(world) && pattern.worlds.includes(world),
  );
  if (runnable.length > 0) return filters.length === 0 ? runnable : chosen;
  const other = world === 'sim' ? 'docker' : 'sim';
  throw new HarnessError({
    code: 'no-match',
    message: `No pattern of ${filters.length === 0 ? 'the selection' : filters.map((name) => `\`${name}\``).join(', ')} runs in the world \`${world}\`.`,
    hint: `Run \`pitchpole run ${[...filters, '-w', other].join(' ')}\`.${world === 'sim' ? howToSimulate(chosen) : whyOnlySimulated(chosen)}`,
  });
}

/**
 * A missing dependency leaves a target out, unless it was named. Under custom faults,
 * libraries run only if named, because they make no promises about clock skew or crashes.
 */
function installed(
  chosen: readonly SelectedPattern[],
  filters: readonly string[],
  settings: Settings,
): readonly SelectedPattern[] {
  if (filters.length === 0) {
    const asPlanned = isPlanned(overridesOf(settings));
    return chosen.filter(
      ({ target }) =>
        target.install?.() === undefined && hasImageTools(target) && (asPlanned || target.kind !== 'library'),
    );
  }
  return chosen;
}
