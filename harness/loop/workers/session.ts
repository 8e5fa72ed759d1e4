/** What the players of the simulator have in common: sending a task, noting an error, and storing a run. */

import { join } from 'node:path';
import { linesOf } from '../../core/history/history.ts';
import type { RunResult, ShrunkRun } from '../../core/model/finding.ts';
import { isSystem } from '../../core/model/target-kinds.ts';
import { fileLabelOf } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import { assert, HarnessError, messageWithHint } from '../../core/util/errors.ts';
import { seedText } from '../../core/util/random.ts';
import { historyName, listLogs, logsName } from '../../histories/store.ts';
import { type NamedTest, namesOf } from '../../run/registry.ts';
import { canContinue, type Job } from '../job.ts';
import { idOf } from '../results/conclude.ts';
import { isSeedEnough } from '../results/runs.ts';
import {
  asUnrepeatable,
  asUnrepeatedOnThisHost,
  describeUnrepeatable,
  differenceInVerdicts,
  type Execution,
  removeLogs,
  writeLogs,
} from './first-execution.ts';
import type { CrashResult, Planned, Pool, RecordTask, ShrinkTask, Task, TaskBase, TaskResult } from './task.ts';

/** What is needed to perform and store runs, even outside a suite. */
export type TaskOptions = NamedTest &
  Pick<Job, 'overrides' | 'flags' | 'store' | 'signal' | 'errors' | 'mayRefuse' | 'heartbeat' | 'searching'>;

/** What the tasks of one test share. */
export interface Session<Options extends TaskOptions = Job> {
  readonly pool: Pool;
  readonly job: Options;
  readonly base: TaskBase;
}

export const createSession = <Options extends TaskOptions>(pool: Pool, job: Options): Session<Options> => ({
  pool,
  job,
  base: { ...namesOf(job), overrides: job.overrides },
});

/**
 * Returns undefined if the task was interrupted or threw. An error is noted in the job.
 *
 * @throws HarnessError if no run is possible: one of the user's overrides is invalid, or a program is not installed.
 */
export function attempt(
  session: Session<TaskOptions>,
  task: Task,
  pool = session.pool,
): Promise<TaskResult | undefined> {
  return unlessCrashed(session, async () => {
    const result = await pool.run(task, session.job.heartbeat);
    const lacksLogs = result.kind === 'crash' && (task.kind === 'play' || task.kind === 'trial');
    return lacksLogs ? withLogs(session, result, pool) : result;
  });
}

/** The same for any task of a pool. */
export async function unlessCrashed<Result extends { readonly kind: string }>(
  { job }: Session<TaskOptions>,
  run: () => Promise<Result | CrashResult>,
): Promise<Result | undefined> {
  if (!canContinue(job)) return undefined;
  try {
    const result = await run();
    if (!isCrash(result)) return result;
    // An interruption during the start of a run.
    if (job.signal.aborted) return undefined;
    if (result.refused !== undefined && job.mayRefuse) throw new HarnessError(result.refused);
    noteError(job, result);
  } catch (error) {
    if (error instanceof HarnessError && job.mayRefuse) throw error;
    if (!job.signal.aborted) job.errors.push({ message: messageWithHint(error) });
  }
  return undefined;
}

const isCrash = (result: { readonly kind: string }): result is CrashResult => result.kind === 'crash';

/** Most seeds of a service run without logs, so one that aborts is repeated with them. */
async function withLogs(session: Session<TaskOptions>, crash: CrashResult, pool: Pool): Promise<CrashResult> {
  const { seed, isRepeatable } = crash;
  const { logs } = logsOf(session, `${fileLabelOf(session.job.test)}.${seedText(seed)}`);
  const isRefusal = crash.refused !== undefined && session.job.mayRefuse;
  if (logs === undefined || !isRepeatable || isRefusal) return crash;
  const again = await pool.run({ kind: 'record', ...session.base, seed, logs }, session.job.heartbeat);
  return again.kind === 'crash' ? { ...crash, message: again.message } : crash;
}

function noteError(
  { test, errors }: TaskOptions,
  { seed, message, isRepeatable, isUnsimulated }: Omit<CrashResult, 'kind'>,
): void {
  errors.push({
    message: `seed ${seedText(seed)}: ${message}`,
    ...(isUnsimulated && { isUnsimulated }),
    ...(isRepeatable && { run: idOf(test, { seed }) }),
  });
}

interface RecordOptions extends Pick<RecordTask, 'hash' | 'twice' | 'brief'> {
  /** The execution with that hash, if it has failed. It is stored if this one differs. */
  readonly first?: Execution;
  /** The execution with that hash, if it has not failed. */
  readonly passed?: RunResult;
  /** The last part of the file name. Default: the test's label. */
  readonly name?: string;
}

/** Performs one run and stores its history. */
export async function record(
  session: Session<TaskOptions>,
  { seed, schedule }: Planned,
  { name = fileLabelOf(session.job.test), first, passed, ...options }: RecordOptions = {},
  pool = session.pool,
): Promise<RunResult | undefined> {
  const { target, pattern, test, store } = session.job;
  if (!canContinue(session.job)) return first && saveFirstExecution(session, first, name);
  if (first !== undefined) removeLogs(store, historyName(pattern, test, name));
  const task = { ...session.base, ...options, seed, ...defined({ schedule }), ...logsOf(session, name) };
  // An error in the repetition of a failure shows only that the run does not repeat.
  const own = first === undefined ? session : { ...session, job: { ...session.job, errors: [] } };
  const result = await attempt(own, { kind: 'record', ...task }, pool);
  const unrepeatable = (failed: Execution, difference: string | undefined): RunResult =>
    saveFirstExecution(session, difference ? { ...failed, run: asUnrepeatable(failed.run, difference) } : failed, name);
  if (result?.kind !== 'record') return first && unrepeatable(first, own.job.errors[0]?.message);
  const { run, lines, failedAgain } = result;
  const earlier = first?.run ?? passed;
  const differs = result.differs ?? (earlier && differenceInVerdicts(earlier, run));
  if (differs === undefined) return save(session, run, name, { lines });
  if (!isSystem(target)) {
    noteError(session.job, { seed, message: differs, isRepeatable: true });
    return save(session, run, name, { lines });
  }
  if (first !== undefined) return unrepeatable(first, differs);
  if (failedAgain !== undefined) return unrepeatable({ run: failedAgain }, differs);
  if (run.valid === 'invalid') return save(session, asUnrepeatable(run, differs), name, { lines });
  if (passed !== undefined) return save(session, { ...run, unrepeatable: differs }, name, { lines });
  const unrepeated = asUnrepeatedOnThisHost(run, differs);
  if (unrepeated !== undefined) return save(session, unrepeated, name, { lines });
  noteError(session.job, { seed, message: describeUnrepeatable(differs) });
  return undefined;
}

/** Stores an execution that was not recorded, in place of any other under that name. */
export function saveFirstExecution(session: Session<TaskOptions>, { run, logs }: Execution, name: string): RunResult {
  const { pattern, test, store } = session.job;
  const file = historyName(pattern, test, name);
  removeLogs(store, file);
  writeLogs(store, file, logs);
  return save(session, run, name, { isUrgent: true });
}

/** Only the programs of a service print anything. */
function logsOf({ job }: Session<TaskOptions>, name: string): { readonly logs?: string } {
  const { target, pattern, test, store } = job;
  return !isSystem(target) ? {} : { logs: join(store.folder, logsName(historyName(pattern, test, name))) };
}

/** Without `lines`, the history is serialized only if the store reads it. */
export function save(
  { job }: Session<TaskOptions>,
  run: RunResult,
  name: string,
  { lines, isUrgent }: { readonly lines?: readonly string[] | undefined; readonly isUrgent?: true } = {},
): RunResult {
  const { target, pattern, test, store } = job;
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
  return { ...result.shrunk, run: { ...run, replayFile: join(session.job.store.folder, run.file as string) } };
}
