/**
 * `pitchpole mutate`: how much does a test find? Small bugs are put into a target's node code, one at a time, and its patterns are run
 * until one convicts it. What nobody convicts is a promise without a check, a fault that is missing, or code that does nothing.
 */

import { existsSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { type MutationResult, scoreOf } from '../../harness/core/model/mutants.ts';
import type { Target } from '../../harness/core/model/target.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { mutantsFolder, saveMutation } from '../../harness/histories/mutations.ts';
import { type Entry, ownFolder } from '../../harness/mutate/build.ts';
import { type MutateOptions, type MutateProgress, mutate as mutateTarget } from '../../harness/mutate/mutate.ts';
import { defaultWorkers } from '../../harness/suite/workers/pool.ts';
import { renderMutants } from '../../reports/html/render.ts';
import { mutantsText } from '../../reports/mutants.ts';
import { paceText } from '../../reports/terminal.ts';
import { compositions } from '../../targets/compositions/index.ts';
import type { Context } from '../context.ts';
import { openProject, type Project } from '../lookup.ts';
import { settle } from '../options/options.ts';
import * as read from '../options/values.ts';
import { overwrite } from '../output/screen.ts';
import { registryUrl } from '../registry.ts';
import { type ChangedLines, changedLines } from '../running/changed-lines.ts';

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

/** Of each scenario: each is run once, and the runs for a mutant are chosen among them. */
const usualSeeds = 20;

export async function mutate(context: Context, name: string, flags: Flags): Promise<number> {
  const project = await openProject(context.folder, flags.config);
  const { settings } = settle({ ...flags, seed: undefined, seeds: undefined }, context.variables, {});
  const target = targetNamed(project, name);
  const { workers = defaultWorkers() } = settings;
  const timeLimit = flags.timeLimit === undefined ? undefined : read.duration(flags.timeLimit, '--time-limit') / 1e6;
  const least = flags.minScore === undefined ? undefined : percent(flags.minScore);
  const changed =
    flags.changed === undefined
      ? undefined
      : changedLines(context.folder, flags.changed === true ? undefined : flags.changed);
  const result = await mutateTarget({
    ...{ target, version: context.version, workers: Math.max(1, workers), registryUrl: registryUrl(undefined) },
    ...sourcesOf(project, target, context.folder, flags.files),
    named: (file) => relative(context.folder, file),
    baseSeed: read.seed(flags.seed ?? '1', '--seed'),
    seeds: read.wholeNumber(1, 10_000)(flags.seeds ?? String(usualSeeds), '--seeds'),
    ...(flags.tries === undefined ? {} : { tries: read.wholeNumber(1, 1_000_000)(flags.tries, '--tries') }),
    ...(changed === undefined ? {} : { wanted: isChanged(context.folder, changed) }),
    ...(timeLimit === undefined ? {} : { timeLimit }),
    signal: context.signal,
    progress: teller(context),
  });
  overwrite(context.stderr, '');
  const page = result.mutants.length === 0 ? undefined : writePage(resolve(context.folder, settings.out), result);
  const text = settings.json ? `${JSON.stringify(result, null, 2)}\n` : mutantsText(result, context.stdout, page);
  context.stdout.write(text);
  const { percent: score } = scoreOf(result.mutants);
  if (context.signal.aborted) return exitCodes.interrupted;
  return least !== undefined && score !== undefined && score < least ? 1 : 0;
}

/** Beside the runs: the report of the next one has it too. */
function writePage(root: string, result: MutationResult): string {
  saveMutation(root, result);
  const page = join(mutantsFolder(root), `${encodeURIComponent(result.target)}.html`);
  writeFileSync(page, renderMutants(result));
  return page;
}

/** A mutant counts where all of its lines are new: what a changed line stands in is not. */
const isChanged =
  (folder: string, changed: ChangedLines): NonNullable<MutateOptions['wanted']> =>
  ({ file, place }) => {
    const path = resolve(folder, file);
    for (let line = place.line; line <= place.endLine; line++) if (!changed.has(path, line)) return false;
    return true;
  };

function targetNamed({ registry }: Project, name: string): Target {
  const target = Object.hasOwn(registry.targets, name) ? registry.targets[name] : undefined;
  if (target === undefined) throw read.noSuch('target', name, Object.keys(registry.targets), 'no-match');
  if (target.node !== undefined && target.patterns.some(({ worlds }) => worlds.includes('sim'))) return target;
  throw new HarnessError({
    code: 'no-match',
    message: `\`${name}\` does not run in the simulator, and mutants live only there.`,
    hint: 'Give a mechanism: `pitchpole list` tells which targets are.',
  });
}

/** Where the target is from, and which files are its own. */
function sourcesOf(
  { config, configFile }: Project,
  { name }: Target,
  folder: string,
  asked: readonly string[] | undefined,
): Pick<MutateOptions, 'entry' | 'chosen'> {
  const named = asked?.map((path) => resolve(folder, path));
  const missing = asked?.find((_, place) => !existsSync(named?.[place] ?? ''));
  if (missing !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `There is no file and no folder \`${missing}\`.`,
      hint: 'Give --files paths from here.',
    });
  }
  const isIn = (place: string) => (file: string) => file === place || file.startsWith(`${place}${sep}`);
  const isAsked = named === undefined ? undefined : (file: string) => named.some((place) => isIn(place)(file));
  if (configFile !== undefined && config.targets?.some((target) => target.name === name)) {
    const text = `export { default } from ${JSON.stringify(`./${basename(configFile)}`)};`;
    return { entry: { text, folder: dirname(configFile) }, chosen: isAsked ?? (() => true) };
  }
  const home = join(ownFolder, 'targets', name in compositions ? 'compositions' : 'mechanisms', name);
  return {
    entry: shippedEntry(home, name),
    chosen: isAsked ?? ((file) => isIn(home)(file) && !isIn(join(home, 'checkers'))(file)),
  };
}

/** A config that has one of our targets, built anew. */
const shippedEntry = (folder: string, name: string): Entry => ({
  folder,
  text: `import * as all from './patterns';
export default { targets: Object.values(all).filter((one) => one?.name === ${JSON.stringify(name)}) };`,
});

const percent = (text: string): number => {
  const value = read.positiveNumber(text.replace(/ ?%$/, ''), '--min-score');
  if (value <= 100) return value;
  throw new HarnessError({
    code: 'bad-usage',
    message: `--min-score does not take \`${text}\`.`,
    hint: 'Give a share of the mutants in percent, such as 80.',
  });
};

/** Where nobody looks on, a line now and then will do; in milliseconds. */
const quiet = 15_000;

function teller({ stderr }: Context): (progress: MutateProgress) => void {
  let began = performance.now();
  let toldAt = began;
  let doing: MutateProgress['doing'] = 'coverage';
  return (progress) => {
    const now = performance.now();
    if (progress.doing !== doing) began = now;
    doing = progress.doing;
    const { done, planned, found } = progress;
    const what = doing === 'coverage' ? 'looking where runs come by' : `${found} of ${done} mutants found`;
    const text = ` … ${what}${paceText({ all: { done, planned, before: 0 } }, now - began)}`;
    overwrite(stderr, text);
    if (stderr.live || now - toldAt < quiet) return;
    toldAt = now;
    stderr.write(`${text}\n`);
  };
}
