/** Executes tasks in the simulator. A history is returned only if the task asks for it, because copying one to another thread is slow. */

import { storedRoundsOf } from '../../core/measure/episodes.ts';
import { formatCount } from '../../core/measure/format.ts';
import { isSystem } from '../../core/model/target-kinds.ts';
import type { TrialProbes } from '../../core/model/world.ts';
import { recordsOf } from '../../core/nights/measurements.ts';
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
import type { NamedTest, Registries } from '../../run/registry.ts';
import { type FullRunResult, type RunConfig, runOnce } from '../../run/run.ts';
import { isUsageError, type Overrides, runConfigOf, withControls } from '../../run/run-config.ts';
import { CodeLedger } from '../../worlds/sim/linux/coverage/ledger.ts';
import { withFewAnomalies } from '../results/runs.ts';
import { limitCost } from '../search/cost.ts';
import { realMs } from '../search/cpu-time.ts';
import { type Trial, trialOf } from '../search/trial.ts';
import { failedAt, runScript } from '../shrink/seeded-script.ts';
import { type ShrinkProgress, shrink } from '../shrink/shrink.ts';
import {
  asUnrepeatable,
  asUnrepeatedOnThisHost,
  describeUnrepeatable,
  differenceInVerdicts,
} from './first-execution.ts';
import { withHangStacks } from './hang-stacks.ts';
import type { CrashResult, Planned, ProgressListener, Task, TaskResult } from './task.ts';
import { isOfSearch } from './task.ts';

/** A task's test with its names resolved. */
export interface Context {
  readonly named: NamedTest;
  readonly overrides: Overrides;
  readonly registry: Registries;
  readonly progress: ProgressListener | undefined;
  /** Stops a task on the main thread, and a trial on a worker. Any other worker is terminated instead. */
  readonly signal: AbortSignal | undefined;
  /** A run that the signal has stopped is returned as far as it got. Default: it is no result. */
  readonly keepsStopped?: boolean;
  /** See `StepControls.isTimeUp`. */
  readonly isTimeUp?: () => boolean;
}

/** An error in a run is returned as a `CrashResult`. */
export function perform(context: Context, task: Task): Promise<TaskResult> {
  switch (task.kind) {
    case 'play':
      return play(context, task);
    case 'record':
      return record(context, task);
    case 'trial':
      return trial(context, task);
    case 'shrink':
      return shrinkFailure(context, task);
  }
}

type TaskOf<K extends Task['kind']> = Extract<Task, { readonly kind: K }>;

async function play(context: Context, { seed, twice }: TaskOf<'play'>): Promise<TaskResult> {
  const result = await runChecked(context, { seed }, twice);
  if ('kind' in result) return result;
  const { history, interrupted: _, ...run } = result;
  return { kind: 'play', run: run.valid === 'invalid' ? { ...run, history } : run };
}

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

async function trial(given: Context, { endsAfterMs, ...task }: TaskOf<'trial'>): Promise<TaskResult> {
  const first = await executeTrial(given, task, endsAfterMs);
  if (task.twice !== true || first.kind !== 'trial' || first.run.valid !== 'valid') return first;
  const context = { ...given, overrides: { ...given.overrides, ...defined({ rounds: first.rounds }) } };
  const again = await executeTrial(context, task);
  // A repetition that was stopped has no hash to compare.
  if (again.kind !== 'trial' || again.run.hash === undefined) return again;
  const hasSameEvents = again.run.hash === first.run.hash;
  const differs = hasSameEvents ? differenceInVerdicts(first.run, again.run) : await describeDifference(context, task);
  if (differs === undefined) return first;
  return again.run.valid === 'valid' ? { ...first, differs } : { ...again, run: asUnrepeatable(again.run, differs) };
}

async function executeTrial(
  context: Context,
  task: TaskOf<'trial'>,
  endsAfterMs = Number.POSITIVE_INFINITY,
): Promise<TaskResult> {
  const { seed, limitMs, peers, stuck, hits, worst } = task;
  const codeWatch = hits && new CodeLedger(hits);
  const timeout = limitMs === undefined ? undefined : AbortSignal.timeout(limitMs);
  const signal = timeout && context.signal ? AbortSignal.any([timeout, context.signal]) : (timeout ?? context.signal);
  const cost = peers && limitCost(peers, stuck);
  let readLogs = (): NonNullable<Trial['logs']> => ({});
  const holdLogs: RunConfig['holdLogs'] = (read) => {
    readLogs = read;
  };
  const end = realMs() + endsAfterMs;
  let wasTimeUp = false;
  const isTimeUp = (): boolean => (wasTimeUp = realMs() > end);
  const result = await runTest(
    { ...context, signal, isTimeUp, keepsStopped: isOfSearch(task) },
    { seed },
    cost && { ...cost.probes, holdLogs, followsVerdict: peers.trials > 0, ...defined({ codeWatch }) },
  );
  if ('kind' in result) return timeout?.aborted ? { kind: 'overdue' } : result;
  const { history, interrupted: _, ...run } = withFewAnomalies(result);
  const isPeer = run.hash !== undefined && run.valid !== 'unknown';
  const measured = cost?.measure(history);
  const effort = isPeer ? measured?.effort : undefined;
  const played = trialOf(run, history, measured?.time);
  const mayBeStored = run.valid !== 'valid' || (worst !== undefined && recordsOf(run, worst).length > 0);
  const evidence = mayBeStored && { run: { ...run, history }, logs: readLogs() };
  const rounds = wasTimeUp ? storedRoundsOf(history) : undefined;
  return { kind: 'trial', ...played, ...evidence, ...defined({ effort, rounds, hits: codeWatch?.hits() }) };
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

/** @param twice executes it again, as a check of determinism */
export async function runChecked(
  context: Context,
  plan: Planned,
  twice: boolean,
  hooks: Pick<RunConfig, 'marked'> = {},
): Promise<FullRunResult | CrashResult> {
  const { seed } = plan;
  const run = await runTest(context, plan, hooks);
  if ('kind' in run || !twice) return run;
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

export async function runTest(
  { named, overrides, registry, progress, signal, isTimeUp, keepsStopped }: Context,
  plan: Planned,
  hooks: Pick<
    RunConfig,
    'sink' | 'logs' | 'messages' | 'createWorld' | 'marked' | 'followsVerdict' | keyof TrialProbes
  > = {},
): Promise<FullRunResult | CrashResult> {
  const { seed, schedule } = plan;
  try {
    const config = runConfigOf(named, 'sim', overrides);
    const run = await runOnce({
      ...config,
      scenario: isTimeUp === undefined ? config.scenario : withControls(config.scenario, { isTimeUp }),
      seed,
      registries: registry,
      heartbeat: (text) => progress?.(`seed ${seedText(seed)}: ${text}`),
      stopEarly: overrides.stopEarly ?? false,
      ...defined({ schedule, signal }),
      ...hooks,
    });
    if (!keepsStopped) signal?.throwIfAborted();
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
