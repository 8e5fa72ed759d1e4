/**
 * From words to targets: loads the registry (with the config file's targets) and finds targets and patterns in it.
 */

import type { Config } from '../harness/config.ts';
import type { FailurePattern, Flaw, Target } from '../harness/core/model/target.ts';
import { HarnessError } from '../harness/core/util/errors.ts';
import { flawsOf } from '../harness/run/run-config.ts';
import { sabotagesOf } from '../harness/run/sabotage.ts';
import { findConfig, loadConfig } from './options/config.ts';
import { suggestion } from './options/values.ts';
import type { Registry } from './registry.ts';

export interface Project {
  readonly registry: Registry;
  /** What worker threads import. */
  readonly url: string;
  readonly config: Config;
  readonly configFile?: string;
}

export async function openProject(folder: string, askedConfig: string | undefined): Promise<Project> {
  const file = findConfig(folder, askedConfig);
  const config = file === undefined ? {} : await loadConfig(file);
  const { registryOf, registryUrl } = await import('./registry.ts');
  const project = { registry: registryOf(config), url: registryUrl(file), config };
  return file === undefined ? project : { ...project, configFile: file };
}

export interface Chosen {
  readonly target: Target;
  readonly pattern: FailurePattern;
}

export const allPatterns = ({ targets }: Registry): Chosen[] =>
  Object.values(targets).flatMap((target) => target.patterns.map((pattern) => ({ target, pattern })));

/** One pattern by its id, or by the part after the slash where that is enough. */
export function findPattern(registry: Registry, id: string): Chosen {
  const all = allPatterns(registry);
  const exact = all.find(({ pattern }) => pattern.id === id);
  if (exact) return exact;
  const ids = all.map(({ pattern }) => pattern.id);
  // Where a history is taken as well, its name was mistyped: no pattern has a dot.
  if (id.includes('.')) {
    throw new HarnessError({
      code: 'bad-input',
      message: `There is no file \`${id}\`.`,
      hint: 'Give the path of a stored history, or the name of a pattern.',
    });
  }
  throw new HarnessError({
    code: 'no-match',
    message: `There is no pattern \`${id}\`.`,
    hint: suggestion(id, ids, 'See `pitchpole list`.'),
  });
}

/** As a filter: all real systems, unless a target has this name. */
const allSystems = 'systems';

/** The patterns that the filters name, each a target or a pattern; all where there are no filters. Untested targets only by name. */
export function choosePatterns(registry: Registry, filters: readonly string[], grep: string | undefined): Chosen[] {
  const all = allPatterns(registry);
  const names = [allSystems, ...Object.keys(registry.targets), ...all.map(({ pattern }) => pattern.id)];
  for (const filter of filters) {
    if (names.includes(filter)) continue;
    throw new HarnessError({
      code: 'no-match',
      message: `No target and no pattern is called \`${filter}\`.`,
      hint: suggestion(filter, names, 'See `pitchpole list`.'),
    });
  }
  const expression = grep === undefined ? undefined : new RegExp(grep, 'i');
  const wantsSystems = filters.includes(allSystems) && !Object.hasOwn(registry.targets, allSystems);
  const isImplied = ({ kind, untested }: Target): boolean =>
    untested === undefined && (filters.length === 0 || (wantsSystems && kind === 'system'));
  const chosen = all.filter(
    ({ target, pattern }) =>
      (isImplied(target) || filters.includes(target.name) || filters.includes(pattern.id)) &&
      (expression === undefined || expression.test(pattern.id) || expression.test(pattern.title)),
  );
  if (chosen.length === 0 && expression !== undefined) {
    throw new HarnessError({
      code: 'no-match',
      message: `No pattern matches \`${grep}\`.`,
      hint: 'See `pitchpole list`.',
    });
  }
  return chosen;
}

/** One of a pattern's flaws or controls by its name; its first where no name is given. */
export function flawNamed({ pattern }: Chosen, name: string | undefined): Flaw {
  const flaws = flawsOf(pattern);
  const found = name === undefined ? flaws[0] : [...flaws, ...sabotagesOf(pattern)].find((flaw) => flaw.name === name);
  if (found !== undefined) return found;
  const names = flaws.map((flaw) => flaw.name);
  throw new HarnessError({
    code: 'bad-usage',
    message: `\`${pattern.id}\` has no flaw \`${name}\`.`,
    hint: suggestion(name ?? '', names, `It has ${names.join(', ')}.`),
  });
}
