/** `pitchpole run`: runs failure patterns on many seeds. The findings decide the exit code. */

import type { DownloadOptions } from '../../harness/core/model/target.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { refuseUninstalled } from '../../harness/run/uninstalled.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { kindOfPattern, testsOf, variantsOf } from '../../targets/catalogue/tests.ts';
import { configurableTarget } from '../configuration/choose.ts';
import type { Context } from '../context.ts';
import { withDatabases } from '../databases/choose.ts';
import {
  commandNeeded,
  openProject,
  type Project,
  type SelectedPattern,
  selectPatterns,
  warnOfUnknownKeys,
  withNodes,
} from '../lookup.ts';
import { settleWithNames } from '../maelstrom/node-names.ts';
import { asProgram } from '../maelstrom/options.ts';
import { scenarioList, searchHints, underFlags, underList, withinBudget, withScenario } from '../options/contracts.ts';
import { overridesOf, programSettings, type ResolvedSettings, type Settings } from '../options/options.ts';
import {
  refuseInapplicable,
  refuseNodesKey,
  refusePointConflicts,
  refuseWithSabotage,
  testSubject,
  worldSubject,
} from '../options/refuse.ts';
import { refuseNemeses, refuseScenarios, refuseWorkload } from '../options/validate-options.ts';
import { lastResult } from '../results/folder.ts';
import { refuseNights } from '../results/nights.ts';
import { baselineImages, comparison, onImage } from './against.ts';
import type { Selection } from './default-run.ts';
import { findStopped } from './resume.ts';
import { runChosen, type Shortcut, type SuiteRequest } from './run-suite.ts';
import { namedButLeftOut, select } from './select.ts';
import { prepareServices } from './simulated-services.ts';
import { prepareEach } from './unavailable.ts';

export interface Flags {
  readonly config?: string;
  readonly compose?: readonly string[];
  readonly showConfig?: boolean;
  readonly resume?: string | true;
  readonly [name: string]: unknown;
}

/** @param opened replaces the project of the config file */
export async function run(
  context: Context,
  filters: readonly string[],
  flags: Flags,
  opened?: Project,
): Promise<number> {
  const configured = opened ?? (await openProject(context.folder, flags.config, neededTargets(filters, flags)));
  const given = asProgram(flags, configured.registry.workloads);
  const settle = ({ config }: Project) => settleWithNames(given, context.variables, { ...config });
  const first = settle(configured);
  if (flags.showConfig) return showConfig(first, configured, context);
  const mayHaveDatabases = opened === undefined && flags.resume === undefined && first.settings.world !== 'process';
  const project = mayHaveDatabases ? await withDatabases(context, configured, filters, first) : configured;
  const settled = project === configured ? first : settle(project);
  const system = configurableTarget(project, filters, settled.settings);
  if (system !== undefined && flags.resume === undefined) {
    return (await import('../configuration/run.ts')).runConfiguration(context, project, system, filters, settled);
  }
  if (flags.resume !== undefined) return resumeRun(context, settled, filters, flags.resume, project);
  if (settled.settings.world === 'process') refuseInapplicable([worldSubject('process')], settled);
  const failed = settled.settings.lastFailed ? lastFailed(context, settled) : undefined;
  if (failed?.patterns.length === 0) {
    context.stdout.write('Nothing to re-run: the last run had no failures.\n');
    return 0;
  }
  if (failed?.suite !== undefined && project.suite === undefined) throw commandNeeded(failed.suite);
  const asked = { ...settled.settings, ...failed?.seeds };
  refuseWithSabotage(asked);
  refuseNemeses(asked, project);
  if (asked.world === 'process') {
    return (await import('../maelstrom/run-program.ts')).runProgram(
      context,
      asked,
      project,
      filters,
      settled.nodeNames,
    );
  }
  // These are wrong in this world even if no test matches.
  refuseInapplicable([worldSubject(asked.world)], settled, ['guided', 'repeat', ...programSettings]);
  // The config key may be meant for other tests.
  const resized = settled.origins.nodes === 'flag' ? withNodes(project, asked.nodes) : project;
  const { chosen, settings } = select(resized, filters, { ...settled, settings: asked }, failed?.patterns);
  return runSelection(context, { ...settled, project: resized, chosen, settings, filters });
}

interface Request extends Selection, Pick<ResolvedSettings, 'origins'>, Pick<SuiteRequest, 'stored'> {
  readonly project: Project;
  readonly filters: readonly string[];
  readonly shortcut?: Shortcut;
}

/** Checks the selection, prepares its world and runs it. Returns the exit code. */
export async function runSelection(context: Context, request: Request): Promise<number> {
  const { project, settings, filters, shortcut } = request;
  const log = (text: string): void => context.stderr.write(`${text}\n`);
  warnOfUnknownKeys(context, project);
  const selected = underList(withScenario(request.chosen, settings.scenario), filters, settings, log);
  const chosen = withinBudget(underFlags(selected, filters, request, log), settings);
  const { image, against, nodes } = settings;
  const tests = chosen.map((selected) => testSubject(selected, settings.world, settings));
  // No test shrinks on containers, so the advice to choose another test would be wrong.
  refuseInapplicable([worldSubject(settings.world)], request, ['shrinkFor']);
  refuseInapplicable(tests, request);
  refuseNodesKey(chosen, request);
  refusePointConflicts(chosen, request);
  refuseNights(request);
  if (settings.list && chosen.every(({ pattern }) => kindOfPattern(pattern) === 'contract')) {
    context.stdout.write(scenarioList(chosen, settings));
    return 0;
  }
  refuseInapplicable([worldSubject(settings.world)], request);
  const wanted = onImage(chosen, image, { nodes });
  const baseline = against === undefined ? undefined : baselineImages(image, against);
  const others = onImage(chosen, baseline, { nodes, flag: '--against' });
  refuseWorkload(settings, wanted, project);
  const docker = settings.world === 'docker';
  for (const { name, untested } of new Set(wanted.map(({ target }) => target))) {
    if (untested !== undefined)
      log(`Warning: \`${name}\` is untested: ${untested}. If it fails, suspect its definition first.`);
  }
  for (const hint of searchHints(wanted)) log(hint);
  const downloaded = await prepareEach(wanted, (target, own) => {
    refuseUninstalled(target);
    refuseScenarios(own, project, settings);
    return download(own, settings, { progress: log, signal: context.signal });
  });
  const { chosen: runnable, ...simulation } = docker
    ? { chosen: downloaded }
    : await prepareServices(context, { chosen: downloaded, nodes });
  const clusters = docker
    ? await (await import('./clusters.ts')).openClusters(project, settings.keepCluster, log, settings)
    : undefined;
  try {
    const { result, exitCode } = await runChosen(context, {
      settings,
      shortcut,
      stored: request.stored,
      chosen: runnable,
      leftOut: namedButLeftOut(project, filters, { chosen, settings }),
      project,
      clusters,
      filters,
      ...simulation,
    });
    if (against !== undefined && !context.signal.aborted) {
      const suite = { settings: { ...settings, image: baseline }, chosen: others, project, clusters, filters };
      await compareWith(context, against, suite, result);
    }
    const kept = clusters?.kept();
    if (kept !== undefined && !context.signal.aborted) await holdCluster(context, kept, () => clusters?.leave());
    return exitCode;
  } finally {
    await clusters?.close();
  }
}

/** Runs the suite of `--against` on the same seeds. It gets its own results folder and prints only to stderr. */
async function compareWith(context: Context, against: string, suite: SuiteRequest, result: SuiteResult): Promise<void> {
  const { stdout, stderr } = context;
  stderr.write(`\nRunning the same tests with ${against}:\n`);
  const { baseSeed: seed, seeds } = result;
  const settings: Settings = {
    ...suite.settings,
    seed,
    seeds,
    results: undefined,
    json: false,
    reporter: ['line', 'html'],
  };
  const baseline = await runChosen({ ...context, stdout: stderr }, { ...suite, settings, isBaseline: true });
  (suite.settings.json ? stderr : stdout).write(comparison(result, baseline.result, against));
}

/** The targets and patterns that the command will look up, or undefined if it may need any. */
function neededTargets(filters: readonly string[], { bin, world, resume }: Flags): readonly string[] | undefined {
  if (bin !== undefined || world === 'process') return [];
  return filters.length > 0 && resume === undefined ? filters : undefined;
}

async function resumeRun(
  context: Context,
  settled: ResolvedSettings,
  filters: readonly string[],
  run: string | true,
  opened: Project,
): Promise<number> {
  const stopped = findStopped(context, settled, filters, run);
  const { settings } = stopped;
  const whole = await withDatabases(context, opened, stopped.progress.patterns, {
    settings,
    origins: { ...settled.origins, world: 'flag' },
  });
  const project = stopped.progress.isResized ? withNodes(whole, settings.nodes) : whole;
  const chosen = withScenario(
    selectPatterns(project.registry, stopped.progress.patterns, undefined),
    settings.scenario,
  );
  const prepared = await prepareServices(context, { chosen, nodes: settings.nodes });
  const leftOut = namedButLeftOut(project, stopped.progress.patterns, { chosen, settings });
  return (await runChosen(context, { ...prepared, leftOut, settings, project, filters: [], stopped })).exitCode;
}

/** The patterns that did not pass in the last run, and the seeds that it used. */
function lastFailed({ folder }: Context, { settings, origins }: ResolvedSettings) {
  const { findings, baseSeed, seeds, asked } = lastResult(folder, settings);
  const patterns = findings
    .filter(({ outcome, untested }) => untested || (outcome !== 'SKIPPED' && outcome !== 'PASS'))
    .map(({ pattern }) => pattern.id);
  const own = {
    ...(origins.seed === 'default' ? { seed: baseSeed } : {}),
    ...(origins.seeds === 'default' ? { seeds } : {}),
    ...(origins.search === 'default' ? { search: asked?.search } : {}),
  };
  return { patterns, seeds: own, suite: findings[0]?.provenance?.suite };
}

/** A run would do this itself, but without progress, and each worker thread on its own. */
async function download(chosen: readonly SelectedPattern[], settings: Settings, how: DownloadOptions): Promise<void> {
  for (const { target, pattern } of chosen.filter(({ target }) => target.download !== undefined)) {
    for (const test of testsOf(pattern).flatMap((listed) => variantsOf(listed, settings.variant))) {
      const config = runConfigOf({ target, pattern, test }, settings.world, overridesOf(settings));
      await target.download?.(config.settings, how);
    }
  }
}

/** In a terminal, keeps the containers until Ctrl-C. Otherwise exits and leaves them running. */
async function holdCluster({ stderr, signal }: Context, id: string, leave: () => void): Promise<void> {
  stderr.write(`The containers of the last run are still up: docker ps --filter label=pitchpole.run=${id}\n`);
  if (!stderr.live) {
    leave();
    stderr.write('`npx pitchpole doctor --clean` removes them, and so does the next Docker run.\n');
    return;
  }
  stderr.write('Press Ctrl-C to remove them.\n');
  await new Promise<void>((resolve) => {
    const keepAlive = setInterval(() => {}, 1000);
    const end = (): void => {
      clearInterval(keepAlive);
      resolve();
    };
    signal.addEventListener('abort', end, { once: true });
    if (signal.aborted) end();
  });
}

function showConfig({ settings, origins }: ResolvedSettings, { configFile }: Project, { stdout }: Context): number {
  if (configFile !== undefined) stdout.write(`# ${configFile}\n`);
  for (const [name, value] of Object.entries(settings)) {
    const text = name === 'login' && value !== undefined ? '(hidden)' : valueText(value);
    stdout.write(`${name.padEnd(16)} ${text.padEnd(20)} ${origins[name as keyof typeof origins]}\n`);
  }
  return 0;
}

function valueText(value: unknown): string {
  const items = [value ?? []].flat();
  if (items.length === 0) return '-';
  const isData = items.some((item) => typeof item === 'object' && !(item instanceof RegExp));
  return isData ? JSON.stringify(value) : String(value);
}
