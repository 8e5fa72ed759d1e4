/**
 * `pitchpole mutate`: injects small bugs into a target's node code, one at a time, and runs its patterns until one fails.
 * A surviving mutant points to a missing checker, a missing fault or dead code.
 */

import { existsSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { registryUrl } from '../../controller/build-registry.ts';
import type { Context } from '../../controller/context.ts';
import { openProject, type Project } from '../../controller/lookup.ts';
import { resolveSettings } from '../../controller/options/options.ts';
import * as read from '../../controller/options/values.ts';
import { refuseForeign } from '../../controller/results/own-files.ts';
import { overwrite } from '../../controller/screen.ts';
import { defaultWorkers } from '../../controller/suite/workers/pool.ts';
import { counted } from '../../harness/core/measure/format.ts';
import { hasNodeCode } from '../../harness/core/model/target-kinds.ts';
import { exitCodes, HarnessError, inconclusiveExitCode } from '../../harness/core/util/errors.ts';
import { renderMutants } from '../../reports/html/render.ts';
import { mutantsText } from '../../reports/terminal/mutants.ts';
import { paceText } from '../../reports/terminal/terminal.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { compositions } from '../../targets/compositions/index.ts';
import { type Entry, ownFolder } from '../../targets/mutate/build.ts';
import { type MutateOptions, type MutateProgress, mutate as mutateTarget } from '../../targets/mutate/mutate.ts';
import { type MutantResult, type MutationResult, scoreOf } from '../../targets/mutate/results.ts';
import { mutationFile, saveMutation } from '../../targets/mutate/stored.ts';
import { type ChangedLines, changedLines } from '../changed-lines.ts';

interface Flags {
  readonly config?: string;
  readonly seed?: string;
  readonly seeds?: string;
  readonly tries?: string;
  readonly files?: readonly string[];
  readonly changed?: string | true;
  readonly timeLimit?: string;
  readonly minScore?: string;
  readonly [name: string]: unknown;
}

/** Seeds per scenario. Each runs once for coverage, and a mutant's runs are chosen from those. */
const defaultSeeds = 20;

export async function mutate(context: Context, name: string, flags: Flags): Promise<number> {
  const project = await openProject(context.folder, flags.config);
  const { settings } = resolveSettings({ ...flags, seed: undefined, seeds: undefined }, context.variables, {});
  const target = targetNamed(project, name);
  const { workers = defaultWorkers() } = settings;
  const timeLimit = flags.timeLimit === undefined ? undefined : read.duration(flags.timeLimit, '--time-limit') / 1e6;
  const minScore = flags.minScore === undefined ? undefined : readMinScore(flags.minScore);
  const changed =
    flags.changed === undefined
      ? undefined
      : changedLines(context.folder, flags.changed === true ? undefined : flags.changed);
  const root = resolve(context.folder, settings.out);
  refuseForeign([mutationFile(root, target.name), pageOf(root, target.name)]);
  const result = await mutateTarget({
    target,
    version: context.version,
    workers: Math.max(1, workers),
    registryUrl: registryUrl(undefined),
    ...sourcesOf(project, target, context.folder, flags.files),
    displayName: (file) => relative(context.folder, file),
    baseSeed: read.seed(flags.seed ?? '1', '--seed'),
    seeds: read.wholeNumber(1, 10_000)(flags.seeds ?? String(defaultSeeds), '--seeds'),
    ...(flags.tries === undefined ? {} : { tries: read.wholeNumber(1, 1_000_000)(flags.tries, '--tries') }),
    ...(changed === undefined ? {} : { includesMutant: isChanged(context.folder, changed) }),
    ...(timeLimit === undefined ? {} : { timeLimit }),
    signal: context.signal,
    progress: progressReporter(context),
  });
  overwrite(context.stderr, '');
  const page = result.mutants.length === 0 ? undefined : writePage(root, result);
  const text = settings.json ? `${JSON.stringify(result, null, 2)}\n` : mutantsText(result, context.stdout, page);
  context.stdout.write(text);
  const { percent: score } = scoreOf(result.mutants);
  if (context.signal.aborted) return exitCodes.interrupted;
  const errors = result.mutants.filter(({ status }) => status === 'error');
  if (errors.length > 0) throw untestable(errors);
  if (score === undefined && result.unfinished === true) {
    context.stderr.write('The time limit ended before any mutant was tried. Raise --time-limit, or lower --seeds.\n');
    return inconclusiveExitCode;
  }
  return minScore !== undefined && score !== undefined && score < minScore ? 1 : 0;
}

function untestable(errors: readonly MutantResult[]): HarnessError {
  const { file, place, because } = errors[0] as MutantResult;
  return new HarnessError({
    code: 'broken',
    message: `${counted(errors.length, 'mutant')} could not be tested. At ${file}:${place.line}, ${because}.`,
    hint: 'The score leaves them out. A checker must return a verdict for any history, and node code must not end its thread.',
  });
}

const pageOf = (root: string, target: string): string => mutationFile(root, target).replace(/json$/, 'html');

/** Stores the result next to the runs, so that the next run's report includes it. */
function writePage(root: string, result: MutationResult): string {
  saveMutation(root, result);
  const page = pageOf(root, result.target);
  writeFileSync(page, renderMutants(result));
  return page;
}

/** Selects a mutant only if all of its lines changed. That excludes blocks that merely contain a changed line. */
const isChanged =
  (folder: string, changed: ChangedLines): NonNullable<MutateOptions['includesMutant']> =>
  ({ file, place }) => {
    const path = resolve(folder, file);
    for (let line = place.line; line <= place.endLine; line++) if (!changed.has(path, line)) return false;
    return true;
  };

function targetNamed({ registry }: Project, name: string): Target {
  const target = Object.hasOwn(registry.targets, name) ? registry.targets[name] : undefined;
  if (target === undefined) throw read.noSuch('target', name, Object.keys(registry.targets), 'no-match');
  if (hasNodeCode(target) && target.patterns.some(({ worlds }) => worlds.includes('sim'))) return target;
  throw new HarnessError({
    code: 'no-match',
    message: `Mutation testing changes the node code of a mechanism in the simulator, and \`${name}\` has none.`,
    hint: 'Choose a mechanism. `pitchpole list` shows the kind of each target.',
  });
}

/** The module that exports the target, and the files to mutate. */
function sourcesOf(
  { config, configFile }: Project,
  { name }: Target,
  folder: string,
  paths: readonly string[] | undefined,
): Pick<MutateOptions, 'entry' | 'includesFile'> {
  const missing = paths?.find((path) => !existsSync(resolve(folder, path)));
  if (missing !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `No such file or folder: \`${missing}\`.`,
      hint: 'Paths for --files are relative to the current folder.',
    });
  }
  const isIn = (path: string) => (file: string) => file === path || file.startsWith(`${path}${sep}`);
  const isListed = paths && ((file: string) => paths.some((path) => isIn(resolve(folder, path))(file)));
  if (configFile !== undefined && config.targets?.some((target) => target.name === name)) {
    const text = `export { default } from ${JSON.stringify(`./${basename(configFile)}`)};`;
    return { entry: { text, folder: dirname(configFile) }, includesFile: isListed ?? (() => true) };
  }
  const home = join(ownFolder, 'targets', name in compositions ? 'compositions' : 'mechanisms', name);
  return {
    entry: builtInEntry(home, name),
    includesFile: isListed ?? ((file) => isIn(home)(file) && !isIn(join(home, 'checkers'))(file)),
  };
}

/** A config that contains one built-in target, so that it is bundled from source. */
const builtInEntry = (folder: string, name: string): Entry => ({
  folder,
  text: `import * as all from './patterns';
export default { targets: Object.values(all).filter((value) => value?.name === ${JSON.stringify(name)}) };`,
});

const readMinScore = (text: string): number => {
  const value = read.positiveNumber(text.replace(/ ?%$/, ''), '--min-score');
  if (value <= 100) return value;
  throw new HarnessError({
    code: 'bad-usage',
    message: `Invalid value for --min-score: \`${text}\`.`,
    hint: 'Use a percentage of at most 100, such as 80.',
  });
};

/** The time between progress lines if stderr is not a terminal. */
const logIntervalMs = 15_000;

function progressReporter({ stderr }: Context): (progress: MutateProgress) => void {
  let startedAt = performance.now();
  let loggedAt = startedAt;
  let phase: MutateProgress['phase'] = 'coverage';
  return (progress) => {
    const now = performance.now();
    if (progress.phase !== phase) startedAt = now;
    phase = progress.phase;
    const { done, planned, found } = progress;
    const status = phase === 'coverage' ? 'measuring coverage' : `${found} of ${done} mutants detected`;
    const text = ` … ${status}${paceText({ all: { done, planned, before: 0 } }, now - startedAt)}`;
    overwrite(stderr, text);
    if (stderr.live || now - loggedAt < logIntervalMs) return;
    loggedAt = now;
    stderr.write(`${text}\n`);
  };
}
