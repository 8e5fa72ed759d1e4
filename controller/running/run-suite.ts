/** Runs the chosen tests as a suite, and publishes its results. */

import type { Shard } from '../../harness/core/model/finding.ts';
import { isSystem } from '../../harness/core/model/target-kinds.ts';
import { isOpenEnded, isResized } from '../../harness/core/test/test.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { configFlags, shellWord } from '../../harness/core/util/shell.ts';
import type { RunGroup } from '../../harness/histories/retention.ts';
import { largeSuite } from '../../harness/histories/store.ts';
import { overridesOfPoints } from '../../harness/loop/points/runner.ts';
import type { SearchPlan } from '../../harness/loop/search/budget.ts';
import type { WorldFactory } from '../../harness/run/run.ts';
import type { Overrides } from '../../harness/run/run-config.ts';
import { type SuiteStart, targetsOf } from '../../reports/reporter.ts';
import type { Finding, SuiteResult } from '../../targets/catalogue/results.ts';
import { withSabotage } from '../../targets/catalogue/sabotage.ts';
import { kindOfPattern } from '../../targets/catalogue/tests.ts';
import type { Context } from '../context.ts';
import { type Project, projectFlags, type SelectedPattern } from '../lookup.ts';
import { allowAddressFlags } from '../options/allowed-addresses.ts';
import { seedFor, shardOf } from '../options/ci-options.ts';
import { flagsOf, overridesOf, type Settings } from '../options/options.ts';
import { pointFlags, pointSelectionOf, runsSuite, suiteFlags } from '../options/points.ts';
import { createCompactStore } from '../results/compact.ts';
import { knownViolations } from '../results/known-failures.ts';
import { isAcceptable } from '../results/outcome.ts';
import { type Published, publish, type Request } from '../results/publish.ts';
import type { JsonOf } from '../results/reporting.ts';
import { runSuite } from '../suite/suite.ts';
import { imageFlags } from './against.ts';
import type { Clusters } from './clusters.ts';
import type { Stopped } from './resume.ts';
import { isOwnService } from './select.ts';
import { isSimulatedService, type Simulation, worldFlags } from './simulated-services.ts';

/** The default number of seeds in the simulator. The buggy variant gets as many more as it needs. */
export const quickSeeds = 8;
/** The same if only services are chosen, whose runs take a hundred times as long. */
const serviceSeeds = 3;
/** The same if only npm packages are chosen. Each has a single test, in which a bug may show on one seed in ten. */
const packageSeeds = 40;

export interface SuiteRequest extends Partial<Simulation> {
  readonly settings: Settings;
  readonly chosen: readonly SelectedPattern[];
  /** Only reported, as skipped. */
  readonly leftOut?: readonly SelectedPattern[];
  readonly project: Project;
  readonly clusters?: Clusters | undefined;
  /** The pattern and target names from the command line. */
  readonly filters: readonly string[];
  readonly stopped?: Stopped;
  /** For a Maelstrom program: its world, and the flags that repeat the run. */
  readonly program?: { readonly createWorld: WorldFactory; readonly flags: readonly string[] };
  readonly configuration?: ConfigurationTest;
  readonly shortcut?: Shortcut | undefined;
  /** For `replay --seeds` and steps files: the steps to play, and the arguments of that command. */
  readonly stored?: { readonly plan: SearchPlan; readonly command: readonly string[] } | undefined;
  /** The second suite of `--against`. */
  readonly isBaseline?: boolean;
}

/** A command that stands for `run` with one test of points, such as `crash shop`. */
export interface Shortcut {
  readonly command: readonly string[];
  /** The seed that the command uses unless it is given one. */
  readonly defaultSeed: number;
  readonly json: JsonOf;
}

/** The part of a configuration's test that is not a pattern. */
export interface ConfigurationTest {
  /** The flags that repeat the configuration. */
  readonly flags: readonly string[];
  /** Starts the system once. The patterns run only if it serves. `complete` adds the answers to their result. */
  start(folder: string, signal: AbortSignal): Promise<{ serves: boolean; complete(suite: SuiteResult): SuiteResult }>;
}

/** Sabotage counts as missed after this many runs. */
const sabotageTries = { sim: 20, docker: 3, process: 3 } as const;

export async function runChosen(context: Context, request: SuiteRequest): Promise<Published> {
  const { settings, project, clusters, stopped, program, configuration } = request;
  const { world, seeds = defaultSeeds(request), workers, sabotage } = settings;
  const chosen = sabotage ? withSabotage(request.chosen, project.registry.workloads) : request.chosen;
  const reported = [...chosen, ...(request.leftOut ?? [])];
  const { version, variables } = context;
  const shard =
    stopped?.progress.shard ?? (settings.shard === undefined ? undefined : shardOf(settings.shard, variables));
  const baseSeed = settings.seed ?? seedFor(shard !== undefined, variables);
  const overrides = overridesOf(settings);
  const search = searchOf(request);
  const isResumable = search === undefined && searchesSeeds({ ...request, chosen });
  const resumeCommand = (folder: string): string =>
    [
      'npx pitchpole run --resume',
      shellWord(folder),
      ...configFlags(project.configFile),
      ...projectFlags(project),
    ].join(' ');
  const wanted: Request = {
    purpose: settings.list ? 'listing' : 'tests',
    project,
    settings,
    world,
    baseSeed,
    seeds,
    ...defined({ shard, targets: summarized(request) }),
    ...(search?.kind === 'timed' && { search: search.time }),
    ...(isResumable && { resumeCommand }),
    patterns: reported.map(({ pattern }) => pattern.id),
    alsoWrites: configuration === undefined ? [] : chosen.map(({ target }) => `${target.name}/config-start`),
    command: commandOf(request, overrides),
    replay: (finding) => replayInfoOf(finding, request, overrides, baseSeed),
    isApart: request.isBaseline || request.stored !== undefined,
    resumes: stopped?.id,
    group: groupOf(settings, baseSeed, shard),
    json: request.shortcut?.json,
  };
  return publish(besideCommands(context, chosen), wanted, async (results) => {
    const { store } = results;
    const isLarge = world === 'sim' && chosen.length > largeSuite && settings.histories === 'auto';
    const compact = isLarge ? createCompactStore(store, version, servicesAmong(chosen)) : undefined;
    const withStoredFiles = (suite: SuiteResult): SuiteResult =>
      compact === undefined ? suite : { ...suite, findings: suite.findings.map(compact.withFiles) };
    const bail = new AbortController();
    const started = await configuration?.start(store.folder, results.signal);
    // A known failure passes the suite, so it must not keep other points and seeds from being tried.
    const hasKnownFailure = project.config.knownFailures?.some(({ pattern }) => wanted.patterns.includes(pattern));
    const tested = await runSuite({
      patterns: started?.serves === false ? [] : reported,
      required: requiredAmong({ ...request, chosen: reported }),
      knownOf: (pattern) => knownViolations(project.config.knownFailures ?? [], pattern),
      world,
      baseSeed,
      seeds,
      flags: settings,
      store: compact?.store ?? store,
      version,
      overrides,
      points: {
        ...pointSelectionOf(hasKnownFailure ? { ...settings, keepGoing: true } : settings),
        ...defined({ filters: request.filters, replayed: context.replayed }),
      },
      stopAtFailure: settings.seeds === undefined && !hasKnownFailure,
      registry: project.registry,
      registryUrl: project.url,
      ...defined({ shard, search, resume: stopped?.progress }),
      ...defined({ createDockerWorld: clusters?.createWorld ?? program?.createWorld }),
      ...(sabotage ? { tries: Math.max(seeds, sabotageTries[world]) } : {}),
      // Each kept cluster replaces the previous one, so they must run one at a time.
      ...(settings.keepCluster || (workers !== undefined && workers < 2) ? { parallel: 1 } : {}),
      signal: AbortSignal.any([results.signal, bail.signal]),
      environment: { ...clusters?.environment, ...request.servers },
      progress: results.progress,
      checkpoint: (soFar) => results.checkpoint(withStoredFiles(soFar)),
      finding(finding) {
        compact?.write(finding);
        if (!isAcceptable(results.finding(finding)) && settings.bail) bail.abort();
      },
    });
    return withStoredFiles(started?.complete(tested) ?? tested);
  });
}

function searchOf({ stored, chosen, settings }: SuiteRequest): SearchPlan | undefined {
  const { search: time } = settings;
  const canSearch = chosen.some(({ pattern }) => pattern.controls?.some(isOpenEnded));
  return time !== undefined && canSearch ? { kind: 'timed', time } : stored?.plan;
}

/** The live display would erase what a user's suite prints. */
function besideCommands(context: Context, chosen: SuiteRequest['chosen']): Context {
  const runsCommand = chosen.some(({ pattern }) => runsSuite(pattern));
  return runsCommand ? { ...context, stderr: { ...context.stderr, live: false } } : context;
}

/** A built-in target may be skipped if it is for another world, but not because its preparation failed. */
function requiredAmong({ chosen, project, filters }: SuiteRequest): string[] {
  const isRequired = ({ target, pattern, unavailable }: SelectedPattern): boolean =>
    isOwnService(target, project) ||
    unavailable !== undefined ||
    (filters.length > 0 && kindOfPattern(pattern) === 'contract');
  return chosen.filter(isRequired).map(({ target }) => target.name);
}

const servicesAmong = (chosen: SuiteRequest['chosen']): string[] =>
  chosen.filter(({ target }) => isSystem(target)).map(({ target }) => target.name);

/** Containers are too slow for many seeds, and a test of points has only one. */
const searchesSeeds = ({ chosen, settings }: SuiteRequest): boolean =>
  settings.world === 'sim' && chosen.some(({ pattern }) => kindOfPattern(pattern) !== 'points');

function defaultSeeds(request: SuiteRequest): number {
  if (!searchesSeeds(request)) return 1;
  const { chosen } = request;
  if (chosen.every(({ target }) => target.download !== undefined)) return packageSeeds;
  return chosen.every((selected) => isSimulatedService(selected, 'sim')) ? serviceSeeds : quickSeeds;
}

function replayInfoOf(finding: Finding, request: SuiteRequest, overrides: Overrides, seed: number) {
  const { pattern, target: name, world } = finding;
  const { project, clusters, provenances, shortcut } = request;
  const kind = kindOfPattern(pattern);
  // A test of points may have run only on another one's stack.
  const shared = kind === 'points' ? clusters?.provenanceOf(name) : undefined;
  const provenance = clusters?.provenanceOf(pattern.id) ?? shared ?? provenances?.[name];
  const applied = kind === 'contract' ? overridesOfContract(pattern, overrides) : overrides;
  const changes = changesOf(request, kind === 'points' ? overridesOfPoints(overrides) : applied);
  if (shortcut !== undefined) return { provenance, command: shortcut.command, flags: shortcutFlags(request, seed) };
  const target = project.registry.targets[name];
  const own = request.chosen.map((selected) => selected.pattern).filter(({ id }) => id === pattern.id);
  return {
    provenance,
    flags: [
      ...(target === undefined ? [] : worldFlags(target, world, project)),
      ...changes,
      ...suiteFlags(request.settings, own),
    ],
  };
}

/** A contract ignores these config keys, and its replay would refuse them as flags. */
function overridesOfContract(pattern: Finding['pattern'], overrides: Overrides): Overrides {
  const { nodes, rate: _rate, nemesis: _nemesis, faultPlan: _faultPlan, ...others } = overrides;
  return isResized(pattern) ? { ...others, ...defined({ nodes }) } : others;
}

const shortcutFlags = (
  { settings: { world, image, allowAddress }, project, shortcut }: SuiteRequest,
  seed?: number,
): string[] => [
  ...(world === 'sim' || project.config.world === 'sim' ? ['-w', world] : []),
  ...(seed === undefined || seed === shortcut?.defaultSeed ? [] : ['--seed', seedText(seed)]),
  ...imageFlags(image),
  ...allowAddressFlags(world === 'docker' ? allowAddress : []),
];

/** Up to this many tests of the user's own targets are listed one by one. */
const fewTests = 12;

/** The target of each pattern, if the terminal should print a line per target instead of one per pattern. */
function summarized({ chosen, filters, project, settings, configuration }: SuiteRequest): SuiteStart['targets'] {
  const own = (project.config.targets ?? []).map(({ name }) => name);
  const areNamed = chosen.every(({ pattern }) => filters.includes(pattern.id));
  const areFewOwn = chosen.length <= fewTests && chosen.every(({ target }) => own.includes(target.name));
  if (chosen.length === 1 || areNamed || areFewOwn || settings.sabotage || configuration) return undefined;
  const kinds = new Set(chosen.map(({ pattern }) => kindOfPattern(pattern)));
  // A line per target would hide the points and scenarios that were not tried or gave no verdict.
  if (kinds.has('points') || kinds.has('contract')) return undefined;
  if (chosen.length <= fewTests && kinds.has('steps')) return undefined;
  return targetsOf(chosen.map(({ target, pattern }) => ({ target: target.name, pattern })));
}

/** The shards of a suite count as one run for `--keep`, and so do the two suites of `--against`. */
function groupOf({ against, image = '' }: Settings, baseSeed: number, shard: Shard | undefined): RunGroup | undefined {
  if (shard === undefined && against === undefined) return undefined;
  return { name: `${baseSeed} ${shard?.of} ${against}`, part: `${shard?.index} ${image}` };
}

/** The command line, for the report. */
function commandOf(request: SuiteRequest, overrides: Overrides): string[] {
  const { settings, stopped, chosen, project, shortcut, stored } = request;
  if (stored !== undefined) return [...stored.command];
  const search = searchOf(request);
  if (shortcut !== undefined)
    return [...shortcut.command, ...pointFlags(settings), ...shortcutFlags(request, settings.seed)];
  return [
    'run',
    ...(stopped === undefined ? request.filters : ['--resume', stopped.id]),
    ...(settings.scenario === undefined || stopped !== undefined ? [] : ['--scenario', shellWord(settings.scenario)]),
    ...(search?.kind === 'timed' ? ['--search', `${search.time / 1e9}s`] : []),
    ...(settings.guided ? ['--guided'] : []),
    ...(settings.sabotage && stopped === undefined ? ['--sabotage'] : []),
    ...pointFlags(settings),
    ...suiteFlags(
      settings,
      chosen.map(({ pattern }) => pattern),
    ),
    ...new Set(chosen.flatMap(({ target }) => worldFlags(target, settings.world, project))),
    ...changesOf(request, overrides),
  ];
}

/** The flags that every replay command in the report needs. */
const changesOf = ({ settings, project, program, configuration }: SuiteRequest, overrides: Overrides): string[] => [
  ...imageFlags(settings.image),
  ...allowAddressFlags(settings.world === 'docker' ? settings.allowAddress : []),
  ...projectFlags(project),
  ...flagsOf(overrides),
  ...(program?.flags ?? []),
  ...(configuration?.flags ?? []),
];
