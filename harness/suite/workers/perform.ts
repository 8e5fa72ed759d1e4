/** Executes tasks in the simulator. A history is returned only if the task asks for it, because copying one to another thread is slow. */

import { encodeLineage } from '../../core/codec/header.ts';
import { formatCount } from '../../core/measure/format.ts';
import type { RunResult, Verified } from '../../core/model/finding.ts';
import { isSystem } from '../../core/model/target-kinds.ts';
import type { TrialProbes } from '../../core/model/world.ts';
import { relevantNames } from '../../core/test/known.ts';
import { expects, mustPass } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import {
  assert,
  HarnessError,
  messageWithHint,
  messageWithPlace,
  Refusal,
  SimulationGap,
} from '../../core/util/errors.ts';
import { seedText } from '../../core/util/random.ts';
import { firstDifference, firstDifferenceOfService } from '../../run/first-difference.ts';
import { findTest, type NamedTest, type Registry } from '../../run/registry.ts';
import { type FullRunResult, type RunConfig, runOnce } from '../../run/run.ts';
import { isUsageError, type Overrides, runConfigOf, scenarioOf, testUnder } from '../../run/run-config.ts';
import { CodeLedger } from '../../worlds/sim/linux/coverage/ledger.ts';
import { tryCrashes } from '../crash/crash-trials.ts';
import {
  addSearches,
  compact,
  noSearch,
  searchOf,
  sumVerified,
  verifiedOf,
  withFewAnomalies,
} from '../results/runs.ts';
import {
  asUnrepeatable,
  asUnrepeatedOnThisHost,
  describeUnrepeatable,
  differenceInVerdicts,
} from '../runners/first-execution.ts';
import { pathsOf } from '../search/corpus.ts';
import { tryFaultPlans } from '../search/fault-plans.ts';
import { failedAt, runScript } from '../shrink/seeded-script.ts';
import { type ShrinkProgress, shrink } from '../shrink/shrink.ts';
import { measureRecovery } from '../stability.ts';
import { createBudget } from '../trials/budget.ts';
import { type Trial, trialOf } from '../trials/trial.ts';
import { withHangStacks } from './hang-stacks.ts';
import type { Batch, CrashResult, Planned, ProgressListener, SharedRun, Task, TaskResult } from './task.ts';

/** A task's test with its names resolved. */
interface Context {
  readonly named: NamedTest;
  readonly overrides: Overrides;
  readonly registry: Registry;
  readonly progress: ProgressListener | undefined;
  /** Stops a task on the main thread. A worker is terminated instead. */
  readonly signal: AbortSignal | undefined;
}

/** An error in a run is returned as a `CrashResult`. Rejects if the registry does not have the task's test. */
export async function perform(
  task: Task,
  registry: Registry,
  progress?: ProgressListener,
  signal?: AbortSignal,
): Promise<TaskResult> {
  const found = findTest(registry, task);
  if (found === undefined) {
    throw new Error(`the registry has no test ${task.test} of ${task.pattern} of ${task.target}`);
  }
  const { overrides } = task;
  const named = { ...found, test: testUnder(overrides, found.test) };
  const context: Context = { named, overrides, registry, progress, signal };
  switch (task.kind) {
    case 'search':
      return search(context, task);
    case 'verify':
      return verify(context, task);
    case 'record':
      return record(context, task);
    case 'trial':
      return trial(context, task);
    case 'fault-plans':
      return tryFaultPlans(task.plans, (faultPlan) =>
        runTest({ ...context, overrides: { ...overrides, faultPlan } }, task),
      );
    case 'crash-trials':
      return crashTrials(context, task);
    case 'shrink':
      return shrinkFailure(context, task);
    case 'stability':
      return measureRecovery(named, task.seed, task.plan, overrides, registry);
  }
}

type TaskOf<K extends Task['kind']> = Extract<Task, { readonly kind: K }>;

async function search(context: Context, task: TaskOf<'search'>): Promise<TaskResult> {
  let total = noSearch;
  let kept: RunResult | undefined;
  const paths = pathsFor(task);
  for (const seed of task.seeds) {
    const run = await runChecked(context, seed, task, paths);
    if ('kind' in run) return run;
    const { history, interrupted: _, ...result } = task.brief === true ? withFewAnomalies(run) : run;
    total = addSearches(total, searchOf(result, context.named.test));
    if (total.found === undefined) continue;
    if (task.brief === true) kept = { ...result, history };
    break;
  }
  return { kind: 'search', ...total, ...defined({ paths, kept }) };
}

async function verify(context: Context, task: TaskOf<'verify'>): Promise<TaskResult> {
  const { named, overrides, registry } = context;
  const runs: Verified[] = [];
  let kept: RunResult | undefined;
  const alike = task.alike?.map((names) => ({
    names,
    test: testUnder(overrides, (findTest(registry, names) ?? named).test),
    runs: [] as SharedRun[],
  }));
  const paths = pathsFor(task);
  for (const seed of task.seeds) {
    const run = await runChecked(context, seed, task, paths);
    if ('kind' in run) return run;
    const { history, interrupted: _, ...result } = run;
    runs.push(verifiedOf(result));
    if (seed === task.keep || (run.valid === 'invalid' && isSystem(named.target))) kept = { ...result, history };
    const { signal: __, ...withoutSignal } = result;
    for (const { names, test, runs: shared } of alike ?? []) {
      try {
        const own = { ...withoutSignal, ...defined({ signal: test.signal?.fires(history) }) };
        const header = { ...history.header, ...defined(encodeLineage(names).names) };
        const withHistory = seed === task.keep ? { kept: { ...own, history: { ...history, header } } } : {};
        shared.push({ seed, runs: verifiedOf(own), ...withHistory });
      } catch {
        // Only the other flaw's signal is broken. That flaw will run this seed itself and report the error.
      }
    }
  }
  return {
    kind: 'verify',
    ...compact(sumVerified(runs)),
    ...defined({ paths, kept, alike: alike?.map(({ runs }) => runs) }),
  };
}

/** Only a guided search collects paths. */
const pathsFor = ({ schedules }: Batch): number[][] | undefined => (schedules === undefined ? undefined : []);

async function record(context: Context, task: TaskOf<'record'>): Promise<TaskResult> {
  const { hash, twice, logs, brief = false } = task;
  const lines: string[] = [];
  const hooks = brief ? {} : { sink: (line: string) => lines.push(line), messages: true, ...defined({ logs }) };
  const run = await runTest(context, task, hooks);
  if ('kind' in run) return run;
  const { interrupted: _, ...result } = brief ? withFewAnomalies(run) : run;
  const again = twice || (twice === false && run.valid === 'invalid') ? await runTest(context, task) : run;
  if ('kind' in again) return again;
  const hasSameEvents = (hash ?? again.hash) === run.hash;
  const differs = hasSameEvents ? differenceInVerdicts(run, again) : await describeDifference(context, task);
  const failedAgain = again.valid === 'invalid' && run.valid !== 'invalid' ? again : undefined;
  const told = await withHangStacks(result, (probes) => runTest(context, task, probes));
  return { kind: 'record', run: told, ...(brief ? {} : { lines }), ...defined({ differs, failedAgain }) };
}

async function trial(context: Context, task: TaskOf<'trial'>): Promise<TaskResult> {
  const first = await executeTrial(context, task);
  if (task.twice !== true || first.kind !== 'trial' || first.run.valid !== 'valid') return first;
  const again = await executeTrial(context, task);
  // A repetition that was stopped has no hash to compare.
  if (again.kind !== 'trial' || again.run.hash === undefined) return again;
  const hasSameEvents = again.run.hash === first.run.hash;
  const differs = hasSameEvents ? differenceInVerdicts(first.run, again.run) : await describeDifference(context, task);
  if (differs === undefined) return first;
  return again.run.valid === 'valid' ? { ...first, differs } : { ...again, run: asUnrepeatable(again.run, differs) };
}

async function executeTrial(context: Context, task: TaskOf<'trial'>): Promise<TaskResult> {
  const { seed, limitMs, peers, stuck, hits } = task;
  const codeWatch = hits && new CodeLedger(hits);
  const timeout = limitMs === undefined ? undefined : AbortSignal.timeout(limitMs);
  const signal = timeout && context.signal ? AbortSignal.any([timeout, context.signal]) : (timeout ?? context.signal);
  const budget = peers && createBudget(peers, stuck);
  let readLogs = (): NonNullable<Trial['logs']> => ({});
  const holdLogs: RunConfig['holdLogs'] = (read) => {
    readLogs = read;
  };
  const result = await runTest(
    { ...context, signal },
    { seed },
    budget && { watchEvents: budget.watch, holdLogs, followsVerdict: peers.trials > 0, ...defined({ codeWatch }) },
  );
  if ('kind' in result) return timeout?.aborted ? { kind: 'overdue' } : result;
  const { history, interrupted: _, ...run } = withFewAnomalies(result);
  const isPeer = run.hash !== undefined && run.valid !== 'unknown';
  const effort = !isPeer ? undefined : budget?.effortOf(history);
  const played = trialOf(run, history);
  const mayBeStored = run.valid !== 'valid';
  const evidence = mayBeStored && { run: { ...run, history }, logs: readLogs() };
  return { kind: 'trial', ...played, ...evidence, ...defined({ effort, hits: codeWatch?.hits() }) };
}

async function crashTrials(context: Context, { seed, count }: TaskOf<'crash-trials'>): Promise<TaskResult> {
  const { named, overrides, registry } = context;
  if (!Object.hasOwn(registry.nemeses, 'crash-point')) return { kind: 'crash-trials', tried: 0, failed: [] };
  // Limits are tuned to the pattern's own faults, and the crash is an additional one.
  const withCrash = { ...context, overrides: { ...overrides, otherFaults: true } };
  return tryCrashes({
    seed,
    count,
    duration: scenarioOf(named.test, 'sim', overrides).duration,
    run: ({ schedule, createWorld }) =>
      runTest(withCrash, { seed, ...defined({ schedule }) }, defined({ createWorld })),
  });
}

/** Shrinking may always cost this many times the failing run, or a long history would use up the limit with its first script. */
const minRepeats = 3;

async function shrinkFailure(context: Context, task: TaskOf<'shrink'>): Promise<TaskResult> {
  const { named, overrides, registry } = context;
  const { maxRuns, maxOperations, logs } = task;
  const original = task.original ?? (await runTest(context, task));
  if ('kind' in original) return original;
  const anomaly = relevantNames(original, task.known).find((name) => mustPass(named.test) || expects(named.test, name));
  if (anomaly === undefined) return { kind: 'shrink', lines: [] };
  const { history, verdicts, operations, faults } = original;
  assert(history !== undefined, 'a run to shrink has a history');
  const heartbeat = (text: string): void => context.progress?.(`shrinking: ${text}`);
  const setup = {
    ...runConfigOf(named, 'sim', overrides),
    heartbeat,
    registries: registry,
    settings: original.variant,
  };
  const until = failedAt({ history, verdicts }, anomaly);
  const listener = ({ runs, operations: left }: ShrinkProgress): void =>
    context.progress?.(`shrinking, run ${runs}: ${formatCount(left)} of ${formatCount(operations)} operations left`);
  const progress = !isSystem(named.target) ? undefined : listener;
  const optional = defined({
    until,
    maxOperations: maxOperations && Math.max(maxOperations, minRepeats * operations),
    progress,
    signal: context.signal,
  });
  const shrunk = await shrink({ ...setup, history, verdicts, anomaly, maxRuns, ...optional });
  if (shrunk === undefined) return { kind: 'shrink', lines: [] };
  const { seeded, runs, finished } = shrunk;
  const lines: string[] = [];
  const { interrupted: _, ...run } = await runScript(setup, seeded, (line) => lines.push(line), logs);
  if (isSystem(named.target) && run.hash !== shrunk.run.hash) return { kind: 'shrink', lines: [] };
  const of = { operations, faults, nodes: history.header.nodes.length };
  return { kind: 'shrink', shrunk: { run, of, nodes: seeded.nodes, runs, finished }, lines };
}

/** Runs one seed of a batch, twice if the batch asks for a determinism check. */
async function runChecked(
  context: Context,
  seed: number,
  batch: Batch,
  paths: number[][] | undefined,
): Promise<FullRunResult | CrashResult> {
  const plan: Planned = { seed, ...defined({ schedule: batch.schedules?.[seed] }) };
  const marked = (trail: readonly string[]): void => void paths?.push(pathsOf(trail));
  const run = await runTest(context, plan, paths === undefined ? {} : { marked });
  if ('kind' in run || !batch.twice?.includes(seed)) return run;
  const again = await runTest(context, plan);
  if ('kind' in again || again.hash === run.hash) return run;
  const difference = await describeDifference(context, plan);
  if (!isSystem(context.named.target)) return crashOf(plan, difference);
  const failed = [run, again].find(({ valid }) => valid === 'invalid');
  if (failed !== undefined) return asUnrepeatable(failed, difference);
  const unrepeated = asUnrepeatedOnThisHost(again.valid === 'unknown' ? again : run, difference);
  return unrepeated ?? { kind: 'crash', seed, message: describeUnrepeatable(difference) };
}

async function describeDifference(context: Context, plan: Planned): Promise<string> {
  const find = !isSystem(context.named.target) ? firstDifference : firstDifferenceOfService;
  const difference = await find((createWorld) => runTest(context, plan, { createWorld }));
  return `the run is not deterministic; ${difference}`;
}

const crashOf = ({ seed, schedule }: Planned, message: string): CrashResult => ({
  kind: 'crash',
  seed,
  message,
  isRepeatable: schedule === undefined,
});

async function runTest(
  { named, overrides, registry, progress, signal }: Context,
  plan: Planned,
  hooks: Pick<
    RunConfig,
    'sink' | 'logs' | 'messages' | 'createWorld' | 'marked' | 'followsVerdict' | keyof TrialProbes
  > = {},
): Promise<FullRunResult | CrashResult> {
  const { seed, schedule } = plan;
  try {
    const run = await runOnce({
      ...runConfigOf(named, 'sim', overrides),
      seed,
      registries: registry,
      heartbeat: (text) => progress?.(`seed ${seedText(seed)}: ${text}`),
      stopEarly: overrides.stopEarly ?? false,
      ...defined({ schedule, signal }),
      ...hooks,
    });
    signal?.throwIfAborted();
    return schedule === undefined ? run : { ...run, schedule };
  } catch (error) {
    const crash = crashOf(plan, isSystem(named.target) ? messageWithPlace(error) : messageWithHint(error));
    if (error instanceof SimulationGap) return { ...crash, isUnsimulated: true };
    const isMissing = error instanceof HarnessError && error.code === 'missing' && isSystem(named.target);
    if (!isMissing && !(error instanceof Refusal) && !isUsageError(error, overrides)) return crash;
    const { code, message, hint } = error as HarnessError;
    return { ...crash, refused: { code, message, hint } };
  }
}
