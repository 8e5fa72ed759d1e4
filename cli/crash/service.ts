/** `pitchpole crash <service>`: tries a fault at every call between the service's containers or simulated programs. */
import { resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import type { Project, SelectedPattern } from '../../controller/lookup.ts';
import { type ResolvedSettings, resolveSettings, type Settings } from '../../controller/options/options.ts';
import * as read from '../../controller/options/values.ts';
import { applyRetention, openStore } from '../../controller/results/folder.ts';
import { writeReportFiles } from '../../controller/results/reporting.ts';
import { suiteOfOne } from '../../controller/results/suite-of-one.ts';
import { imageFlags, onImage } from '../../controller/running/against.ts';
import type { Clusters } from '../../controller/running/clusters.ts';
import { prepareServices, refuseForSimulatedServices } from '../../controller/running/simulated-services.ts';
import type { FailurePattern, Target, Workload } from '../../harness/core/model/target.ts';
import { flawOf } from '../../harness/core/model/target.ts';
import type { Fault, History, WorldKind } from '../../harness/core/model/types.ts';
import { measured, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError, inconclusiveExitCode } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { assignments, configFlags, shellWord } from '../../harness/core/util/shell.ts';
import { createRunId, historyName, listLogs, logsName } from '../../harness/histories/store.ts';
import { type RunConfig, runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { type Application, applicationIn } from '../../harness/service/actions/workload.ts';
import { crashPatternId, whyUndecided } from '../../harness/service/crash/blame.ts';
import { crashCheckers, crashTest } from '../../harness/service/crash/explore.ts';
import { repeatable } from './repeat.ts';
import { createSearch, type Search } from './search.ts';
import { type CrashResult, crashText, type RunSummary, sweepText } from './text.ts';

export interface ServiceFlags {
  readonly seed?: string;
  readonly points?: string;
  readonly point?: readonly string[];
  readonly keepGoing?: boolean;
  readonly [name: string]: unknown;
}

export interface Subject extends SelectedPattern {
  readonly workload: Workload;
  readonly application: Application;
}

/** @throws HarnessError if the target has no actions */
export function subjectOf(target: Target): Subject {
  const workload = target.workloads?.find(applicationIn);
  const application = workload && applicationIn(workload);
  const controls = target.patterns.flatMap(({ controls = [] }) => controls);
  const planned = controls.find(({ scenario }) => scenario.workload === workload?.name)?.scenario;
  if (workload === undefined || application === undefined || planned === undefined) {
    throw new HarnessError({
      code: 'no-match',
      message: `\`${target.name}\` has no actions, so there are no calls to try faults at.`,
      hint: 'Add `actions` and `invariants` to its `defineService`.',
    });
  }
  const checkers = crashCheckers(application, planned.checkers);
  const scenario = { ...planned, faults: [], checkers, checkCoverage: false, concurrency: 2, recoverWithin: 0 };
  const pattern: FailurePattern = {
    id: crashPatternId(target.name),
    title: `${target.name} with a fault at each call`,
    worlds: target.worlds,
    flaws: [],
    controls: [{ name: 'crash-points', about: 'One request at a time, with a fault at one of its calls', scenario }],
  };
  return { target, pattern, workload: { ...workload, checkers: () => [] }, application };
}

/** The violations with the faults that they are blamed on. */
const violationsOf = (verdicts: readonly Verdict[], { faults }: History) =>
  verdicts.flatMap(({ anomalies }) =>
    anomalies.map((anomaly) => ({ anomaly, fault: faults.find(({ id }) => id === anomaly.fault) })),
  );

const pointOf = (fault: Fault | undefined): string | undefined => fault && String(fault.options.point);

/** The flags that repeat the failed points of a stored crash test. If none failed, they repeat the whole test. */
export function replayFlags(target: Target, history: History): ServiceFlags {
  const checkers = subjectOf(target).pattern.controls?.[0]?.scenario.checkers ?? [];
  const verdicts = checkers.map((checker) => checker.check(history));
  const point = [...new Set(violationsOf(verdicts, history).flatMap(({ fault }) => pointOf(fault) ?? []))];
  return { world: history.header.world, seed: seedText(history.header.seed), ...(point.length > 0 && { point }) };
}

export async function crashService(
  context: Context,
  project: Project,
  given: Target,
  flags: ServiceFlags,
): Promise<number> {
  const resolved = resolveSettings({ ...flags, seed: undefined }, context.variables, { ...project.config });
  const settings = { ...resolved.settings, world: worldOf(given, resolved) };
  const seed = read.seed(flags.seed ?? '1', '--seed');
  const most = flags.points === undefined ? undefined : read.wholeNumber(1, 10_000_000)(flags.points, '--points');
  const found = subjectOf(given);
  refuseForSimulatedServices([found], { ...resolved, settings });
  const subject = { ...found, ...onImage([found], settings.image)[0] };
  const search = createSearch(context, subject.application, { most, named: flags.point ?? [] });
  const isSimulated = settings.world === 'sim';
  const clusters = isSimulated
    ? undefined
    : await (await import('../../controller/running/clusters.ts')).openClusters(project, false, search.log);
  const environment = clusters?.environment ?? (await prepareServices(context, { project, chosen: [subject] })).servers;
  const runs: RunSummary[] = [];
  const startedAt = performance.now();
  try {
    // A violation may leave damage behind, so the remaining points get a new start.
    do runs.push(await runStack({ context, project, settings, subject, search, clusters, environment, seed, flags }));
    while (flags.keepGoing === true && search.canContinue() && !context.signal.aborted);
  } finally {
    search.clear();
    await clusters?.close();
  }
  const isFailed = runs.some(({ valid }) => valid === 'invalid');
  const isOpen = runs.some(({ valid }) => valid === 'unknown');
  const result: CrashResult = {
    service: given.name,
    seed,
    outcome: isFailed ? 'FAIL' : isOpen ? 'INCONCLUSIVE' : 'PASS',
    milliseconds: Math.round(performance.now() - startedAt),
    ...search.sweep(),
    runs,
  };
  context.stdout.write(settings.json ? `${JSON.stringify(result, null, 2)}\n` : crashText(context, result));
  if (context.signal.aborted) return exitCodes.interrupted;
  return isFailed ? 1 : isOpen ? inconclusiveExitCode : 0;
}

/** Containers, unless the user has chosen the simulator or the service has none. */
function worldOf({ name, worlds }: Target, { settings: { world }, origins }: ResolvedSettings): WorldKind {
  if (origins.world !== 'default' && worlds.includes(world)) return world;
  if (origins.world !== 'flag') return worlds[0] as WorldKind;
  throw new HarnessError({
    code: 'no-match',
    message: `\`${name}\` does not run in the world \`${world}\`.`,
    hint: `Use \`-w ${worlds[0]}\`.${world === 'sim' ? ' To simulate a Node.js service, add `programs` to `defineService`.' : ''}`,
  });
}

interface StackRun {
  readonly context: Context;
  readonly project: Project;
  readonly settings: Settings;
  readonly subject: Subject;
  readonly search: Search;
  readonly clusters: Clusters | undefined;
  /** For the report. */
  readonly environment: Readonly<Record<string, string>>;
  readonly seed: number;
  readonly flags: ServiceFlags;
}

/** Starts the service, tries points until one fails, and stores the history and the report. */
async function runStack(options: StackRun): Promise<RunSummary> {
  const { context, project, settings, subject, search, clusters, environment, seed, flags } = options;
  const { target, pattern, workload } = subject;
  const flaw = flawOf(pattern.controls?.[0] as NonNullable<FailurePattern['controls']>[number]);
  const store = openStore(context.folder, { ...settings, results: undefined }, createRunId(seed, new Date()));
  const file = historyName(pattern, flaw, 'fixed');
  const stored = store.openHistory(file);
  try {
    search.log(`Starting ${target.name}`);
    const config: RunConfig = {
      ...runConfigOf({ target, pattern, flaw }, 'fixed', settings.world),
      seed,
      registries: { ...project.registry, workloads: { [workload.name]: workload } },
      messages: true,
      signal: context.signal,
    };
    const test = repeatable(search.begin());
    const { interrupted, ...run } = await runOnce({
      ...config,
      driver: crashTest(test.options),
      ...defined({ createWorld: clusters?.createWorld }),
      sink: stored.sink,
      rewrite: (lines) => store.saveHistory(file, lines),
      logs: resolve(store.folder, logsName(file)),
    }).finally(stored.close);
    if (settings.world === 'sim' && run.valid === 'invalid' && !interrupted) {
      search.log('Repeating the failure');
      await test.repeat(config, run);
    }
    const { history } = run;
    const commandFor = (points: readonly string[]): string[] => [
      'crash',
      shellWord(target.name),
      ...points.flatMap((id) => ['--point', shellWord(id)]),
      ...(settings.world === 'sim' || project.config.world === 'sim' ? ['-w', settings.world] : []),
      ...(seed === 1 ? [] : ['--seed', seedText(seed)]),
      ...imageFlags(settings.image),
    ];
    const violations = violationsOf(run.verdicts, history).map(({ anomaly, fault }) => {
      const point = pointOf(fault);
      const command = [
        ...commandFor(point === undefined ? [] : [point]),
        ...configFlags(project.configFile, context.folder),
      ];
      const replay = [...assignments(history.header, context.folder), 'npx pitchpole', ...command].join(' ');
      return { anomaly: anomaly.name, because: anomaly.because, point: point ?? null, replay };
    });
    search.end(violations, whyUndecided(flaw.scenario.checkers, run, search.stoppedAt()));
    const sweep = search.sweep();
    const verdicts = [
      ...run.verdicts,
      measured((run.valid === 'unknown' ? unknown : valid)('coverage', sweepText(sweep))),
    ];
    const path = resolve(store.folder, file);
    const suite = suiteOfOne({
      id: store.id,
      version: context.version,
      target,
      pattern: sweep.partial ? { ...pattern, title: `${target.name} with a fault at some calls (partial)` } : pattern,
      flaw,
      runs: { fixed: { ...run, verdicts, ...listLogs(store.folder, file, history.header.nodes), file, toldBy: path } },
      interrupted,
      flags: imageFlags(settings.image),
      config: project.configFile,
      folder: context.folder,
      command: commandFor(flags.point ?? []),
      environment,
    });
    store.saveResult(suite);
    const reports = await writeReportFiles(suite, store.folder, { reporter: ['html'], json: false });
    applyRetention(store, { ...settings, results: undefined }, { passed: run.valid === 'valid', reports });
    const undecided = run.verdicts.filter(({ valid }) => valid === 'unknown').map(({ summary }) => summary);
    return {
      valid: run.valid,
      faults: run.faults,
      violations,
      doubts: run.valid === 'invalid' ? [] : [...run.doubts, ...(interrupted ? [] : undecided)],
      history: path,
      report: reports.find((report) => !report.endsWith('index.html')) ?? '',
    };
  } finally {
    store.release();
  }
}
