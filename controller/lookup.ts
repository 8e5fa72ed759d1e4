/** Loads the project (the config file and the registry), and finds targets, patterns and tests in it by name. */

import { visible } from '../harness/core/measure/format.ts';
import type { HistoryHeader } from '../harness/core/model/types.ts';
import { HarnessError } from '../harness/core/util/errors.ts';
import { shellWord } from '../harness/core/util/shell.ts';
import { allTestsOf } from '../targets/catalogue/find-test.ts';
import type { FailurePattern, Target } from '../targets/catalogue/flaws.ts';
import { patternsOf } from '../targets/catalogue/matrix/fault-matrix.ts';
import { type Test, testsOf } from '../targets/catalogue/tests.ts';
import { buildRegistry, loadBuiltInTargets, type Registry, registryUrl } from './build-registry.ts';
import type { Context } from './context.ts';
import { findConfig, loadConfig } from './options/config.ts';
import type { ConfigInput } from './options/define-config.ts';
import { configWarnings } from './options/keys/config.ts';
import { suggestion } from './options/values.ts';

export interface Project {
  readonly registry: Registry;
  /** The URL from which worker threads import the registry. */
  readonly url: string;
  readonly config: ConfigInput;
  readonly configFile?: string;
  /** See `Provenance.suite`. */
  readonly suite?: string;
  /** The values of `--compose`. */
  readonly composeFiles?: readonly string[];
  /** The other flags with which its databases are tested. */
  readonly databaseFlags?: readonly string[];
}

/**
 * @param names the targets and patterns that the command will look up, if they are known. If the config file defines all
 *   of them, or if the list is empty, the built-in targets are not loaded.
 */
export async function openProject(
  folder: string,
  configOption: string | undefined,
  names?: readonly string[],
): Promise<Project> {
  const file = findConfig(folder, configOption);
  const config = file === undefined ? {} : await loadConfig(file);
  const ownNames = (config.targets ?? []).flatMap(({ name, patterns, optionalPatterns = [] }) => [
    name,
    `${name}/fault-matrix`,
    ...[...patterns, ...optionalPatterns].map(({ id }) => id),
  ]);
  const knownFailures = (config.knownFailures ?? []).map(({ pattern }) => pattern);
  const isSelfContained = names !== undefined && [...names, ...knownFailures].every((name) => ownNames.includes(name));
  const needsBuiltIns = config.builtIn !== false && !isSelfContained;
  const registry = buildRegistry(config, await loadBuiltInTargets(needsBuiltIns), undefined, file);
  const project = { registry, url: registryUrl(file, needsBuiltIns), config };
  return file === undefined ? project : { ...project, configFile: file };
}

/** The flags with which another command gets the same project. */
export const projectFlags = ({ composeFiles = [], databaseFlags = [] }: Project): string[] => [
  ...composeFiles.flatMap((file) => ['--compose', shellWord(file)]),
  ...databaseFlags,
];

/** Plans the project's contracts for this number of nodes, here and in worker threads. */
export function withNodes(project: Project, nodes: number | undefined): Project {
  const { registry, config } = project;
  const isAffected = (target: Target): boolean => target.withNodes !== undefined && target.defaultNodes !== nodes;
  if (nodes === undefined || !Object.values(registry.targets).some(isAffected)) return project;
  const url = new URL(project.url);
  url.searchParams.set('nodes', String(nodes));
  return { ...project, registry: buildRegistry(config, registry.targets, nodes, project.configFile), url: url.href };
}

/** @throws HarnessError if to ignore a key would change what passes */
export function warnOfUnknownKeys({ stderr }: Context, { config }: Project): void {
  for (const warning of configWarnings(config)) stderr.write(`Warning: ${warning}\n`);
}

export interface SelectedPattern {
  readonly target: Target;
  readonly pattern: FailurePattern;
  /** Why the target could not be prepared on this machine, or why a flag leaves it out. */
  readonly unavailable?: string;
  /** What its preparation threw. */
  readonly error?: unknown;
}

export const allPatterns = ({ targets }: Registry): SelectedPattern[] =>
  Object.values(targets).flatMap((target) => patternsOf(target).map((pattern) => ({ target, pattern })));

/** @throws HarnessError that suggests a similar id. */
export function findPattern(registry: Registry, id: string): SelectedPattern {
  const all = allPatterns(registry);
  const exact = all.find(({ pattern }) => pattern.id === id);
  if (exact) return exact;
  const ids = all.map(({ pattern }) => pattern.id);
  // Pattern ids have no dots, so this is the mistyped path of a history.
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

/** The filters that select all targets of a kind, unless a target has that name. */
const groups: Readonly<Record<string, (target: Target) => boolean>> = {
  systems: ({ kind, download }) => kind === 'system' && download === undefined,
  libraries: ({ kind }) => kind === 'library',
  packages: ({ download }) => download !== undefined,
};

export const filterNames = (registry: Registry): string[] => [
  ...Object.keys(groups),
  ...Object.keys(registry.targets),
  ...allPatterns(registry).map(({ pattern }) => pattern.id),
];

/**
 * Each filter is a target or a pattern. Without filters, all patterns are selected except those of targets that are untested
 * or need a download.
 *
 * @param optional the IDs of optional patterns that need not be named
 */
export function selectPatterns(
  registry: Registry,
  filters: readonly string[],
  grep: string | undefined,
  optional: readonly string[] = [],
): SelectedPattern[] {
  const all = allPatterns(registry);
  const names = filterNames(registry);
  for (const filter of filters) {
    if (names.includes(filter)) continue;
    throw new HarnessError({
      code: 'no-match',
      message: `No target and no pattern is called \`${filter}\`.`,
      hint: hintForFilter(filter, filters, names),
    });
  }
  const expression = grep === undefined ? undefined : new RegExp(grep, 'i');
  const named = filters.filter((filter) => !Object.hasOwn(registry.targets, filter));
  const isImplied = (target: Target): boolean =>
    target.untested === undefined &&
    (filters.length === 0 ? target.download === undefined : named.some((filter) => groups[filter]?.(target)));
  const chosen = all.filter(
    ({ target, pattern }) =>
      (filters.includes(pattern.id) ||
        ((!target.optionalPatterns?.includes(pattern) || optional.includes(pattern.id)) &&
          (isImplied(target) || filters.includes(target.name)))) &&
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

function hintForFilter(unknown: string, filters: readonly string[], names: readonly string[]): string {
  const hint = 'See `pitchpole list`. If it is a command, put `--` before it, as in `pitchpole run -- npm test`.';
  // Several unknown words are more likely a command than typos, even if `go` resembles `log`.
  const unknownWords = filters.filter((filter) => !names.includes(filter));
  return unknownWords.length > 1 ? hint : suggestion(unknown, names, hint);
}

/** The test of a pattern that `--flaw` or `--scenario` names, in the variant that must pass. Default: the first one. */
export function testNamed({ pattern }: SelectedPattern, name: string | undefined): Test {
  const found = allTestsOf(pattern).find((test) => name === undefined || test.name === name);
  if (found !== undefined) return found;
  const names = testsOf(pattern).map((test) => test.name);
  throw new HarnessError({
    code: 'bad-usage',
    message: `\`${pattern.id}\` has no ${pattern.contract === undefined ? 'flaw' : 'scenario'} \`${name}\`.`,
    hint: suggestion(name ?? '', names, `It has ${names.join(', ')}.`),
  });
}

/** @throws HarnessError if `--scenario` contradicts the history that is to be repeated */
export function refuseOtherScenario(header: HistoryHeader, scenario: string | undefined): void {
  const { test } = header;
  if (scenario === undefined || scenario === test) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `--scenario is \`${scenario}\`, but the history is a run of \`${test}\`.`,
    hint: 'Remove it, or name the pattern and a seed in place of the file.',
  });
}

/** Results may come from elsewhere, so a command in them is never executed. */
export const commandNeeded = (suite: string): HarnessError =>
  new HarnessError({
    code: 'bad-usage',
    message: 'That run took its requests from a command, which must be given again.',
    hint: `Add \`-- ${visible(suite)}\` at the end.`,
  });
