/** Runs a suite for the command line: opens the results folder, notifies the reporters and writes the reports. */
import { createHash, randomInt } from 'node:crypto';
import { configPatternIds } from '../../harness/configuration/probes.ts';
import { type Finding, type Shard, type SuiteResult, shardText } from '../../harness/core/model/finding.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { configFlags, shellWord } from '../../harness/core/util/shell.ts';
import { createCompactStore } from '../../harness/histories/compact.ts';
import type { RunGroup } from '../../harness/histories/retention.ts';
import { createRunId, largeSuite } from '../../harness/histories/store.ts';
import type { WorldFactory } from '../../harness/run/run.ts';
import type { Overrides } from '../../harness/run/run-config.ts';
import { withSabotage } from '../../harness/run/sabotage.ts';
import { runSuite } from '../../harness/suite/suite.ts';
import { appName } from '../../reports/html/assets.ts';
import { type Reporter, type SuiteStart, targetsOf } from '../../reports/reporter.ts';
import { createLiveFile } from '../../reports/server/live.ts';
import type { Context } from '../context.ts';
import { allPatterns, type Project, type SelectedPattern } from '../lookup.ts';
import { pipelineOf, shardOf } from '../options/ci-options.ts';
import { flagsOf, overridesOf, type Settings } from '../options/options.ts';
import { applyRetention, discardRun, openStore } from '../results/folder.ts';
import { describeMachine } from '../results/machine.ts';
import { acceptance, exitCodeOfSuite, isAcceptable } from '../results/outcome.ts';
import { describeProvenance } from '../results/provenance.ts';
import { createReporters, writeReportFiles } from '../results/reporting.ts';
import { imageFlags } from './against.ts';
import type { Clusters } from './clusters.ts';
import type { Stopped } from './resume.ts';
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
  readonly project: Project;
  readonly clusters?: Clusters | undefined;
  /** The pattern and target names from the command line. */
  readonly filters: readonly string[];
  readonly stopped?: Stopped;
  /** For a Maelstrom program: its world, and the flags that repeat the run. */
  readonly program?: { readonly createWorld: WorldFactory; readonly flags: readonly string[] };
  readonly configuration?: ConfigurationTest;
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

export interface SuiteOutput {
  readonly result: SuiteResult;
  /** The reports, with the index last. */
  readonly paths: readonly string[];
}

export async function runChosen(context: Context, request: SuiteRequest): Promise<SuiteOutput> {
  const { settings, project, clusters, stopped, program } = request;
  const { world, seeds = defaultSeeds(request), variant, workers, guided, repeat, sabotage } = settings;
  const chosen = sabotage ? withSabotage(request.chosen, project.registry.workloads) : request.chosen;
  const { version, variables } = context;
  const shard =
    stopped?.progress.shard ?? (settings.shard === undefined ? undefined : shardOf(settings.shard, variables));
  const baseSeed = settings.seed ?? seedFor(shard !== undefined, variables);
  const suffix = shard === undefined ? '' : `-${shardText(shard).replace('/', 'of')}`;
  const id = stopped?.id ?? `${createRunId(baseSeed, new Date())}${suffix}`;
  const configurable = Object.values(project.registry.targets).filter(({ configuration }) => configuration);
  const all = [
    ...allPatterns(project.registry).map(({ pattern }) => pattern.id),
    ...configurable.flatMap(({ name }) => configPatternIds(name)),
  ];
  const known = acceptance(project.config.knownFailures ?? [], all, new Date().toISOString().slice(0, 10));
  const stop = new AbortController();
  let isFull = false;
  const full = (): void => {
    isFull = true;
    stop.abort();
  };
  const patterns = chosen.map(({ pattern }) => pattern.id);
  const starts = request.configuration === undefined ? [] : all.filter((name) => name.endsWith('/config-start'));
  const store = openStore(context.folder, settings, id, {
    patterns: [...patterns, ...starts],
    full,
    resumes: stopped !== undefined,
  });
  const isLarge = world === 'sim' && chosen.length > largeSuite && settings.histories === 'auto';
  const compact = isLarge ? createCompactStore(store, version) : undefined;
  const live = createLiveFile(store.folder, store.write);
  const reporters = [...createReporters(settings, context), live.reporter];
  const notify = (what: (reporter: Reporter) => void): void => reporters.forEach(what);
  const resume = ['npx pitchpole run --resume', shellWord(store.folder), ...configFlags(project.configFile)].join(' ');
  const start = { version, world, baseSeed, seeds, patterns, ...(world === 'sim' ? { resume } : {}) };
  notify((reporter) => reporter.start({ ...start, ...defined({ shard, targets: summarized(request) }) }));

  const overrides = overridesOf(settings);
  const interrupt = (): void => stop.abort();
  context.signal.addEventListener('abort', interrupt);
  if (context.signal.aborted) interrupt();
  try {
    const started = await request.configuration?.start(store.folder, stop.signal);
    const tested = await runSuite({
      patterns: started?.serves === false ? [] : chosen,
      world,
      baseSeed,
      seeds,
      variants: variant,
      store: compact?.store ?? store,
      version,
      overrides,
      guided,
      repeat,
      stopAtFailure: settings.seeds === undefined,
      shrinkFirst: settings.bail,
      ...(stopped === undefined ? {} : { resume: stopped.progress }),
      registry: project.registry,
      registryUrl: project.url,
      ...defined({ workers, shard }),
      ...defined({ createDockerWorld: clusters?.createWorld ?? program?.createWorld }),
      ...(sabotage ? { tries: Math.max(seeds, sabotageTries[world]) } : {}),
      // Each kept cluster replaces the previous one, so they must run one at a time.
      ...(settings.keepCluster || (workers !== undefined && workers < 2) ? { parallel: 1 } : {}),
      signal: stop.signal,
      environment: {
        ...describeMachine(version, commandOf(request, overrides, context.folder)),
        ...clusters?.environment,
        ...request.servers,
      },
      progress: (progress) => notify((reporter) => reporter.progress(progress)),
      finding(finding) {
        compact?.write(finding);
        const accepted = known.accept(finding);
        notify((reporter) => reporter.finding(accepted));
        if (settings.bail && !isAcceptable(accepted)) stop.abort();
      },
    });
    const suite = started?.complete(tested) ?? tested;
    const replayInfo = (finding: Finding) => ({ ...replayInfoOf(finding, request, overrides), folder: context.folder });
    const stored = compact === undefined ? suite.findings : suite.findings.map(compact.withFiles);
    const findings = stored.map((finding) => ({ ...known.accept(finding), ...replayInfo(finding) }));
    const environment = { ...suite.environment, ...describeProvenance(findings.map(({ provenance }) => provenance)) };
    // Stopping for `--bail` is not an interruption.
    const result = { ...suite, findings, environment, interrupted: context.signal.aborted || isFull };
    store.release();
    store.saveResult(result);
    const paths = await writeReportFiles(result, store.folder, settings, variables);
    notify((reporter) => reporter.end(result, paths));
    for (const remark of known.remarks(findings)) context.stderr.write(`${remark}\n`);
    if (isFull) throw diskFullError(store.folder);
    // A resumed run may be in a folder that was named with `--results`.
    if (stopped === undefined) {
      const passed = exitCodeOfSuite(result, settings) === 0;
      applyRetention(store, settings, {
        passed,
        reports: [...paths, appName],
        group: groupOf(settings, baseSeed, shard),
      });
    }
    return { result, paths };
  } catch (error) {
    // Nothing was run, so `--resume` must not find this folder.
    const refused = error instanceof HarnessError && error.code === 'bad-usage';
    if (refused && stopped === undefined) discardRun(store, settings);
    throw error;
  } finally {
    live.remove();
    store.release();
    context.signal.removeEventListener('abort', interrupt);
  }
}

function defaultSeeds({ chosen, settings: { world } }: SuiteRequest): number {
  if (world !== 'sim') return 1;
  if (chosen.every(({ target }) => target.download !== undefined)) return packageSeeds;
  return chosen.every((selected) => isSimulatedService(selected, world)) ? serviceSeeds : quickSeeds;
}

/** What a finding's replay command needs besides the seed. */
function replayInfoOf({ pattern, target: name, world }: Finding, request: SuiteRequest, overrides: Overrides) {
  const { project, clusters, provenances } = request;
  const target = project.registry.targets[name];
  const flags = [...(target === undefined ? [] : worldFlags(target, world, project)), ...changesOf(request, overrides)];
  const provenance = clusters?.provenanceOf(pattern.id) ?? provenances?.[name];
  return { ...(flags.length === 0 ? {} : { flags }), ...defined({ config: project.configFile, provenance }) };
}

/** Up to this many tests of the user's own targets are listed one by one. */
const fewTests = 12;

/** The target of each pattern, if the terminal should print a line per target instead of one per pattern. */
function summarized({ chosen, filters, project, settings, configuration }: SuiteRequest): SuiteStart['targets'] {
  const own = (project.config.targets ?? []).map(({ name }) => name);
  const areNamed = chosen.every(({ pattern }) => filters.includes(pattern.id));
  const areFewOwn = chosen.length <= fewTests && chosen.every(({ target }) => own.includes(target.name));
  if (chosen.length === 1 || areNamed || areFewOwn || settings.sabotage || configuration) return undefined;
  return targetsOf(chosen.map(({ target, pattern }) => ({ target: target.name, pattern })));
}

/** The shards of a suite count as one run for `--keep`, and so do the two suites of `--against`. */
function groupOf({ against, image = '' }: Settings, baseSeed: number, shard: Shard | undefined): RunGroup | undefined {
  if (shard === undefined && against === undefined) return undefined;
  return { name: `${baseSeed} ${shard?.of} ${against}`, part: `${shard?.index} ${image}` };
}

/** The command line, for the report. */
const commandOf = (request: SuiteRequest, overrides: Overrides, folder: string): string[] => [
  'run',
  ...(request.stopped === undefined ? request.filters : ['--resume', request.stopped.id]),
  ...(request.settings.guided ? ['--guided'] : []),
  ...(request.settings.sabotage && request.stopped === undefined ? ['--sabotage'] : []),
  ...new Set(request.chosen.flatMap(({ target }) => worldFlags(target, request.settings.world, request.project))),
  ...configFlags(request.project.configFile, folder),
  ...changesOf(request, overrides),
];

/** The flags that every replay command in the report needs. */
const changesOf = ({ settings, program, configuration }: SuiteRequest, overrides: Overrides): string[] => [
  ...imageFlags(settings.image),
  ...flagsOf(overrides),
  ...(program?.flags ?? []),
  ...(configuration?.flags ?? []),
];

/** Shards derive a common seed from the ID of their CI pipeline. */
function seedFor(isShard: boolean, variables: Context['variables']): number {
  if (!isShard) return randomInt(2 ** 32);
  const pipeline = pipelineOf(variables);
  if (pipeline !== undefined) return createHash('sha256').update(pipeline).digest().readUInt32BE();
  throw new HarnessError({
    code: 'bad-usage',
    message: 'All shards need the same seed, and there is no CI pipeline ID to derive one from.',
    hint: 'Pass the same --seed to every shard.',
  });
}

const diskFullError = (folder: string): HarnessError =>
  new HarnessError({
    code: 'missing',
    message: `The disk of \`${folder}\` was full before the suite was done. The report has the results so far.`,
    hint: 'Free some space, or choose another folder with --out.',
  });
