/**
 * `pitchpole run`: failure patterns, each as a pair of variants over many seeds. What was found decides the exit code.
 */

import { HarnessError } from '../../harness/core/util/errors.ts';
import { isPlanned } from '../../harness/run/run-config.ts';
import { hasImageTools, refuseUninstalled } from '../../harness/run/uninstalled.ts';
import type { Context } from '../context.ts';
import { type Chosen, choosePatterns, openProject, type Project } from '../lookup.ts';
import { asProgram } from '../maelstrom/options.ts';
import { overridesOf, type Settings, type Settled, settle } from '../options/options.ts';
import {
  refuseForPrograms,
  refuseGuided,
  refuseNemeses,
  refuseProgram,
  refuseRepeat,
  refuseScenarios,
  refuseWithSabotage,
  refuseWorkload,
} from '../options/validate-options.ts';
import { comparison, onImage } from '../running/against.ts';
import { codeOf } from '../running/outcome.ts';
import { lastResult } from '../running/results.ts';
import { findStopped } from '../running/resume.ts';
import { runChosen } from '../running/run-suite.ts';

interface Flags {
  readonly config?: string;
  readonly showConfig?: boolean;
  readonly resume?: string | true;
  readonly [name: string]: unknown;
}

export async function run(context: Context, filters: readonly string[], flags: Flags): Promise<number> {
  const project = await openProject(context.folder, flags.config);
  const settled = settle(asProgram(flags, project.registry.workloads), context.variables, { ...project.config });
  if (flags.showConfig) return showConfig(settled, project, context);
  if (flags.resume !== undefined) return goOn(context, settled, filters, flags.resume, project);
  if (settled.settings.world === 'process') refuseForPrograms(settled.settings);
  const failed = settled.settings.lastFailed ? lastFailed(context, settled) : undefined;
  if (failed?.patterns.length === 0) {
    context.stdout.write('All was as expected in the last run.\n');
    return 0;
  }
  const settings = { ...settled.settings, ...failed?.seeds };
  // A config file may ask for it in general; only who types it expects it here.
  if (settled.origins.guided === 'flag') refuseGuided(settings);
  refuseWithSabotage(settings);
  refuseNemeses(settings, project);
  if (settings.world === 'process') {
    return (await import('./run-program.ts')).runProgram(context, settings, project, filters);
  }
  refuseProgram(settings);
  refuseRepeat(settings);
  const chosen = choosePatterns(project.registry, filters, settings.grep).filter(
    ({ pattern }) => failed?.patterns.includes(pattern.id) !== false,
  );
  const here = onImage(installed(inWorld(chosen, settings.world, filters), filters, settings), settings.image);
  refuseWorkload(settings, here, project);
  refuseScenarios(here, project);
  const docker = settings.world === 'docker';
  const say = (text: string): void => context.stderr.write(`${text}\n`);
  const clusters = docker
    ? await (await import('../running/clusters.ts')).openClusters(project, settings.keepCluster, say)
    : undefined;
  try {
    const { against } = settings;
    const others = against === undefined ? undefined : onImage(here, against);
    const { result } = await runChosen(context, { settings, chosen: here, project, clusters, filters });
    if (others !== undefined && against !== undefined && !context.signal.aborted) {
      context.stderr.write(`\nThe same with ${against}:\n`);
      const { baseSeed: seed, seeds } = result;
      // Its results are beside, under an id of their own, and it is told in the chatter alone.
      const again = {
        ...settings,
        image: against,
        seed,
        seeds,
        results: undefined,
        json: false,
        reporter: ['line', 'html'] as const,
      };
      const there = await runChosen(
        { ...context, stdout: context.stderr },
        { settings: again, chosen: others, project, clusters, filters },
      );
      (settings.json ? context.stderr : context.stdout).write(comparison(result, there.result, against));
    }
    const kept = clusters?.kept();
    if (kept !== undefined && !context.signal.aborted) await holdCluster(context, kept, () => clusters?.leave());
    return codeOf(result, settings);
  } finally {
    await clusters?.close();
  }
}

async function goOn(
  context: Context,
  settled: Settled,
  filters: readonly string[],
  run: string | true,
  project: Project,
): Promise<number> {
  const stopped = findStopped(context, settled, filters, run);
  const chosen = choosePatterns(project.registry, stopped.progress.patterns, undefined);
  const { result } = await runChosen(context, { settings: stopped.settings, chosen, project, filters: [], stopped });
  return codeOf(result, stopped.settings);
}

/** What is to be seen again: the patterns that were not as expected, on the seeds that they had. */
function lastFailed({ folder }: Context, { settings, origins }: Settled) {
  const { findings, baseSeed, seeds } = lastResult(folder, settings);
  const patterns = findings
    .filter(({ skipped, status }) => skipped === undefined && status !== 'reproduced')
    .map(({ pattern }) => pattern.id);
  const own = {
    ...(origins.seed === 'default' ? { seed: baseSeed } : {}),
    ...(origins.seeds === 'default' ? { seeds } : {}),
  };
  return { patterns, seeds: own };
}

/** Whoever named a pattern must hear that it cannot run there; whoever named none gets those that can. */
function inWorld(chosen: readonly Chosen[], world: Settings['world'], filters: readonly string[]): readonly Chosen[] {
  const here = chosen.filter(({ target, pattern }) => target.worlds.includes(world) && pattern.worlds.includes(world));
  if (here.length > 0) return filters.length === 0 ? here : chosen;
  const other = world === 'sim' ? 'docker' : 'sim';
  throw new HarnessError({
    code: 'no-match',
    message: `Nothing of ${filters.length === 0 ? 'what was chosen' : filters.map((name) => `\`${name}\``).join(', ')} runs in the world \`${world}\`.`,
    hint: `Run \`pitchpole run ${[...filters, '-w', other].join(' ')}\`.`,
  });
}

/**
 * As `inWorld`: of what a target needs and is not there, only who named it hears. Under faults of one's own choice libraries are run by
 * name alone: nobody promised what they do when a clock is bent or a process dies.
 */
function installed(chosen: readonly Chosen[], filters: readonly string[], settings: Settings): readonly Chosen[] {
  if (filters.length === 0) {
    const asPlanned = isPlanned(overridesOf(settings));
    return chosen.filter(
      ({ target }) =>
        target.install?.() === undefined && hasImageTools(target) && (asPlanned || target.kind !== 'library'),
    );
  }
  for (const { target } of chosen) refuseUninstalled(target);
  return chosen;
}

/** In a terminal they stand until the person has seen enough; where nobody can press a key the run has to end without them. */
async function holdCluster({ stderr, signal }: Context, id: string, leave: () => void): Promise<void> {
  stderr.write(`The last containers still run: docker ps --filter label=pitchpole.run=${id}\n`);
  if (!stderr.live) {
    leave();
    stderr.write('`npx pitchpole doctor --clean` removes them, and so does the next run on containers.\n');
    return;
  }
  stderr.write('Ctrl-C removes them.\n');
  await new Promise<void>((resolve) => {
    const beat = setInterval(() => {}, 1000);
    const end = (): void => {
      clearInterval(beat);
      resolve();
    };
    signal.addEventListener('abort', end, { once: true });
    if (signal.aborted) end();
  });
}

function showConfig({ settings, origins }: Settled, { configFile }: Project, { stdout }: Context): number {
  if (configFile !== undefined) stdout.write(`# ${configFile}\n`);
  for (const [name, value] of Object.entries(settings)) {
    const shown = value === undefined || (Array.isArray(value) && value.length === 0) ? '-' : String(value);
    stdout.write(`${name.padEnd(12)} ${shown.padEnd(20)} ${origins[name as keyof typeof origins]}\n`);
  }
  return 0;
}
