/** `pitchpole run` with steps files: plays each on fresh clusters, with one seed after another. */

import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import type { Context } from '../controller/context.ts';
import { withDatabaseOf } from '../controller/databases/choose.ts';
import { findPattern, openProject, type Project, withNodes } from '../controller/lookup.ts';
import { resolveSettings, settingsNotFor } from '../controller/options/options.ts';
import { refuseUnknownSettings } from '../controller/options/set.ts';
import { type Flags, runSelection } from '../controller/running/run.ts';
import { inChosenWorld } from '../controller/running/simulated-services.ts';
import { parseSteps, type StepsFile } from '../controller/steps/read.ts';
import { HarnessError } from '../harness/core/util/errors.ts';
import { shellWord } from '../harness/core/util/shell.ts';
import { withNewlines } from '../harness/histories/formats/decode.ts';
import { readBytes } from './files.ts';
import { refuseFlags } from './refuse-flags.ts';
import { refuseWorld } from './replay/refusals.ts';

const defaultSeeds = { sim: 20, docker: 3, process: 3 };

const refused = [...settingsNotFor('steps-file'), 'resume', 'showConfig'];
/** Each file has results of its own. */
const forOneFile = ['json', 'results'];

/** Resolves to the exit code of the first file that has failed, or else of the first that has not passed. */
export async function runStepsFiles(context: Context, files: readonly string[], flags: Flags): Promise<number> {
  refuseFlags(flags, refused, 'does not apply to a steps file', 'Remove it.');
  if (files.length > 1) refuseFlags(flags, forOneFile, 'takes only one steps file', 'Use one command for each file.');
  const opened = await openProject(context.folder, flags.config);
  const read = files.map((file) => {
    const bytes = readBytes(context.folder, file, 'Give the path of a steps file.');
    return { file, steps: parseSteps(withNewlines(legacyHookDecode(bytes)), file) };
  });
  const project = await withDatabaseOf(context, opened, read[0]?.steps.test, flags);
  for (const { file, steps } of read) refuseTest(project, file, steps);
  const codes: number[] = [];
  for (const { file, steps } of read) {
    if (files.length > 1) context.stdout.write(`${codes.length > 0 ? '\n' : ''}${file}\n`);
    codes.push(await runFile(context, project, file, steps, flags));
    if (context.signal.aborted) return codes.at(-1) as number;
    if (flags.bail && codes.at(-1) !== 0) break;
  }
  return codes.includes(1) ? 1 : (codes.find((code) => code !== 0) ?? 0);
}

function runFile(context: Context, opened: Project, file: string, steps: StepsFile, flags: Flags): Promise<number> {
  const { test, seed, nodes, rounds } = steps;
  // The config file and the variables may describe a night's search on one shard.
  const ofNights = { search: undefined, duration: undefined, shard: undefined, seeds: undefined, nights: undefined };
  const general = resolveSettings(flags, context.variables, { ...opened.config });
  const own = resolveSettings(flags, {}, { seed, nodes }).settings;
  const { world } = general.settings;
  const settings = {
    ...general.settings,
    ...ofNights,
    // A steps file plays all of its seeds anyway.
    keepGoing: false,
    grep: undefined,
    scenario: undefined,
    seed: own.seed,
    nodes: own.nodes,
    seeds: own.seeds ?? defaultSeeds[world],
    set: steps.set ? { ...steps.set, ...own.set } : general.settings.set,
  };
  const project = withNodes(opened, settings.nodes);
  const chosen = inChosenWorld(findPattern(project.registry, test), general);
  refuseWorld(chosen, world);
  refuseUnknownSettings(chosen.target, settings.set);
  return runSelection(context, {
    project,
    settings,
    origins: { ...general.origins, keepGoing: 'default', nodes: settings.nodes === undefined ? 'default' : 'flag' },
    chosen: [chosen],
    filters: [test],
    stored: {
      plan: { kind: 'stored', rounds, nemeses: [], isShrunk: false },
      command: ['run', shellWord(file), '--seeds', String(settings.seeds), '-w', world],
    },
  });
}

function refuseTest({ registry }: Project, file: string, { test }: StepsFile): void {
  const { pattern } = findPattern(registry, test);
  if (pattern.controls?.some(({ scenario }) => scenario.steps?.hasEpisodes)) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `${file}: \`${test}\` does not play rounds of steps.`,
    hint: 'As `test`, name the pattern `generated` of a cluster or a store.',
  });
}
