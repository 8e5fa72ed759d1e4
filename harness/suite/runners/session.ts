/** What the runners of the simulator have in common: sending a task, noting an error, and storing a run. */

import { join } from 'node:path';
import { linesOf } from '../../core/history/history.ts';
import type { RunResult, ShrunkRun } from '../../core/model/finding.ts';
import { isSystem } from '../../core/model/target-kinds.ts';
import type { Nanos } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { assert, HarnessError, messageWithHint } from '../../core/util/errors.ts';
import { seedText } from '../../core/util/random.ts';
import { historyName, listLogs, logsName } from '../../histories/store.ts';
import { type NamedTest, namesOf } from '../../run/registry.ts';
import type { ExamineOptions } from '../examine.ts';
import type { SuiteProgress } from '../options.ts';
import type { TestProgress } from '../results/progress.ts';
import { isSeedEnough } from '../results/runs.ts';
import type { TestRuns } from '../results/test-result.ts';
import type { Mutator } from '../search/corpus.ts';
import type { Pool } from '../workers/pool.ts';
import type { CrashResult, Planned, RecordTask, ShrinkTask, Task, TaskBase, TaskResult } from '../workers/task.ts';
import {
  asUnrepeatable,
  asUnrepeatedOnThisHost,
  describeUnrepeatable,
  differenceInVerdicts,
  type Execution,
  removeLogs,
  writeLogs,
} from './first-execution.ts';

export interface SimOptions extends ExamineOptions {
  /** Also tries a few crash points of a test that must pass (`crash-trials.ts`). */
  readonly crashes: boolean;
  /**
   * Spends less time on presenting expected results. Their runs are not repeated to record the messages between nodes, and only a
   * short failure of the pattern's first test is shrunk. The same seeds are checked, and an unexpected result is treated in full.
   */
  readonly brief: boolean;
  /** The number of seeds that a test may add while most of its runs prove nothing. */
  readonly spareSeeds: number;
  /** This is the pattern's first test, which its page opens with. */
  readonly isFirst: boolean;
  /** Mutates the schedules of runs that reach new paths (`corpus.ts`). */
  readonly guided: boolean;
  /** See `SuiteOptions`. */
  readonly shrinkFor?: Nanos | undefined;
  /** The progress so far, which an interrupted suite may have left. */
  progress(): TestProgress;
  /** Called after each batch. */
  save(update: Partial<TestProgress>): void;
  /** Reports a failure before its finding is complete. */
  announce(failure: string, at?: SuiteProgress['at']): void;
  /** Has the suite's result stored with these runs, which have a failure, in case the process is killed before the test ends. */
  checkpoint?(runs: TestRuns): void;
  /** Reports how far a search or its shrinking has come, which counts its own runs. */
  searching(doing: string): void;
}

/** What is needed to perform and store runs, even outside a suite. */
export type TaskOptions = NamedTest &
  Pick<SimOptions, 'overrides' | 'store' | 'signal' | 'errors' | 'mayRefuse' | 'heartbeat' | 'searching' | 'shrinkFor'>;

/** The state that the steps of one test share. */
export interface Session<Options extends TaskOptions = SimOptions> {
  readonly pool: Pool;
  readonly options: Options;
  readonly base: TaskBase;
  /** A run that the report may show, with its history, so that it need not be repeated. */
  kept?: RunResult | undefined;
}

export const createSession = <Options extends TaskOptions>(pool: Pool, options: Options): Session<Options> => ({
  pool,
  options,
  base: { ...namesOf(options), overrides: options.overrides },
});

export const canContinue = ({ options: { errors, signal } }: Session<TaskOptions>): boolean =>
  errors.length === 0 && !signal.aborted;

/**
 * Returns undefined if the task was interrupted or threw. An error is noted in the options.
 *
 * @throws HarnessError if no run is possible: one of the user's overrides is invalid, or a program is not installed.
 */
export async function attempt(
  session: Session<TaskOptions>,
  task: Task,
  pool = session.pool,
): Promise<TaskResult | undefined> {
  if (!canContinue(session)) return undefined;
  try {
    const result = await pool.run(task, session.options.heartbeat);
    if (result.kind !== 'crash') return result;
    if (result.refused !== undefined && session.options.mayRefuse) throw new HarnessError(result.refused);
    const { message } =
      task.kind === 'verify' || task.kind === 'trial' ? await withLogs(session, result, pool) : result;
    noteError(session, { ...result, message });
  } catch (error) {
    if (error instanceof HarnessError && session.options.mayRefuse) throw error;
    if (!session.options.signal.aborted) session.options.errors.push({ message: messageWithHint(error) });
  }
  return undefined;
}

/** Most seeds of a service run without logs, so one that aborts is repeated with them. */
async function withLogs(session: Session<TaskOptions>, crash: CrashResult, pool: Pool): Promise<CrashResult> {
  const { seed, isRepeatable } = crash;
  const { logs } = logsOf(session, `${session.base.variant}.${seedText(seed)}`);
  if (logs === undefined || !isRepeatable) return crash;
  const again = await pool.run({ kind: 'record', ...session.base, seed, logs }, session.options.heartbeat);
  return again.kind === 'crash' ? again : crash;
}

function noteError(
  { options, base: { variant } }: Session<TaskOptions>,
  { seed, message, isRepeatable, isUnsimulated }: Omit<CrashResult, 'kind'>,
): void {
  options.errors.push({
    message: `seed ${seedText(seed)}: ${message}`,
    ...(isUnsimulated && { isUnsimulated }),
    ...(isRepeatable && { run: { variant, seed } }),
  });
}

export function saveProgress({ options, base }: Session, update: Partial<TestProgress>, mutator?: Mutator): void {
  options.save({
    ...update,
    ...(mutator && { corpora: { ...options.progress().corpora, [base.variant]: mutator.corpus } }),
  });
}

interface RecordOptions extends Pick<RecordTask, 'hash' | 'twice' | 'brief'> {
  /** The execution with that hash, if it has failed. It is stored if this one differs. */
  readonly first?: Execution;
  /** The execution with that hash, if it has not failed. */
  readonly passed?: RunResult;
  /** The last part of the file name. Default: the variant. */
  readonly name?: string;
}

/** Performs one run and stores its history. */
export async function record(
  session: Session<TaskOptions>,
  { seed, schedule }: Planned,
  { name = session.base.variant, first, passed, ...options }: RecordOptions = {},
  pool = session.pool,
): Promise<RunResult | undefined> {
  const { target, pattern, test, store } = session.options;
  if (!canContinue(session)) return first && saveFirstExecution(session, first, name);
  if (first !== undefined) removeLogs(store, historyName(pattern, test, name));
  const task = { ...session.base, ...options, seed, ...defined({ schedule }), ...logsOf(session, name) };
  // An error in the repetition of a failure shows only that the run does not repeat.
  const own = first === undefined ? session : { ...session, options: { ...session.options, errors: [] } };
  const result = await attempt(own, { kind: 'record', ...task }, pool);
  const unrepeatable = (failed: Execution, difference: string | undefined): RunResult =>
    saveFirstExecution(session, difference ? { ...failed, run: asUnrepeatable(failed.run, difference) } : failed, name);
  if (result?.kind !== 'record') return first && unrepeatable(first, own.options.errors[0]?.message);
  const { run, lines, failedAgain } = result;
  const earlier = first?.run ?? passed;
  const differs = result.differs ?? (earlier && differenceInVerdicts(earlier, run));
  if (differs === undefined) return save(session, run, name, { lines });
  if (!isSystem(target)) {
    noteError(session, { seed, message: differs, isRepeatable: true });
    return save(session, run, name, { lines });
  }
  if (first !== undefined) return unrepeatable(first, differs);
  if (failedAgain !== undefined) return unrepeatable({ run: failedAgain }, differs);
  if (run.valid === 'invalid') return save(session, asUnrepeatable(run, differs), name, { lines });
  if (passed !== undefined) return save(session, { ...run, unrepeatable: differs }, name, { lines });
  const unrepeated = asUnrepeatedOnThisHost(run, differs);
  if (unrepeated !== undefined) return save(session, unrepeated, name, { lines });
  noteError(session, { seed, message: describeUnrepeatable(differs) });
  return undefined;
}

/** Stores an execution that was not recorded, in place of any other under that name. */
export function saveFirstExecution(session: Session<TaskOptions>, { run, logs }: Execution, name: string): RunResult {
  const { pattern, test, store } = session.options;
  const file = historyName(pattern, test, name);
  removeLogs(store, file);
  writeLogs(store, file, logs);
  return save(session, run, name, { isUrgent: true });
}

/** Only the programs of a service print anything. */
function logsOf({ options }: Session<TaskOptions>, name: string): { readonly logs?: string } {
  const { target, pattern, test, store } = options;
  return !isSystem(target) ? {} : { logs: join(store.folder, logsName(historyName(pattern, test, name))) };
}

/** Without `lines`, the history is serialized only if the store reads it. */
export function save(
  { options }: Session<TaskOptions>,
  run: RunResult,
  name: string,
  { lines, isUrgent }: { readonly lines?: readonly string[] | undefined; readonly isUrgent?: true } = {},
): RunResult {
  const { target, pattern, test, store } = options;
  const { history } = run;
  assert(history !== undefined, 'a recorded run has a history');
  const file = historyName(pattern, test, name);
  store.saveHistory(file, lines ?? { [Symbol.iterator]: () => linesOf(history) }, isUrgent);
  const logs = !isSystem(target) ? {} : listLogs(store.folder, file, history.header.nodes);
  return { ...run, file, ...logs, ...(isSeedEnough(run) ? {} : { replayFile: join(store.folder, file) }) };
}

/** Shrinks a failing run and stores the result. Returns undefined if the run no longer fails as a script. */
export async function shrink(session: Session, task: ShrinkTask, pool = session.pool): Promise<ShrunkRun | undefined> {
  const result = await attempt(
    session,
    { kind: 'shrink', ...session.base, ...task, ...logsOf(session, 'shrunk') },
    pool,
  );
  if (result?.kind !== 'shrink' || result.shrunk === undefined) return undefined;
  const run = save(session, result.shrunk.run, 'shrunk', { lines: result.lines });
  return { ...result.shrunk, run: { ...run, replayFile: join(session.options.store.folder, run.file as string) } };
}
