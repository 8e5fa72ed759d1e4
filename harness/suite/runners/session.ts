/** What the runners of the simulator have in common: sending a task, noting an error, and storing a run. */

import { join } from 'node:path';
import { linesOf } from '../../core/history/history.ts';
import type { RunResult, ShrunkRun } from '../../core/model/finding.ts';
import { defined } from '../../core/util/defined.ts';
import { assert, HarnessError, messageWithHint } from '../../core/util/errors.ts';
import { seedText } from '../../core/util/random.ts';
import { historyName, listLogs, logsName } from '../../histories/store.ts';
import type { VariantName } from '../../run/run-config.ts';
import type { Crash, ExamineOptions } from '../examine.ts';
import type { FlawProgress } from '../results/progress.ts';
import { noFixedRuns, noSearch } from '../results/runs.ts';
import type { Mutator } from '../search/corpus.ts';
import type { Pool } from '../workers/pool.ts';
import type { Planned, RecordTask, ShrinkTask, Task, TaskBase, TaskResult } from '../workers/task.ts';

export interface SimOptions extends ExamineOptions {
  /** Also tries a few crash points of the fixed variant (`crash-trials.ts`). */
  readonly crashes: boolean;
  /**
   * Spends less time on presenting expected results. Their runs are not repeated to record the messages between nodes, and only a
   * short failure of the pattern's first flaw is shrunk. The same seeds are checked, and an unexpected result is treated in full.
   */
  readonly brief: boolean;
  /** The number of seeds that the fixed variant may add while most of its runs prove nothing. */
  readonly spareSeeds: number;
  /** This is the pattern's first flaw, which its page opens with. */
  readonly isFirst: boolean;
  /** Mutates the schedules of runs that reach new paths (`corpus.ts`). */
  readonly guided: boolean;
  /** The progress of an interrupted suite to continue from. */
  readonly resume?: FlawProgress;
  /** Called after each batch. */
  save(progress: FlawProgress): void;
  /** Reports the current activity. */
  doing(what: string): void;
  /** Reports a failure before its finding is complete. */
  announce(failure: string): void;
}

/** The state that the steps of one flaw share. */
export interface Session {
  readonly pool: Pool;
  readonly options: SimOptions;
  readonly base: TaskBase;
  progress: FlawProgress;
  /** Runs that the report may show, with their histories, so that they need not be repeated. */
  readonly kept: Partial<Record<VariantName, RunResult | undefined>>;
  crash?: Crash;
}

export function createSession(pool: Pool, options: SimOptions): Session {
  const { target, pattern, flaw, overrides } = options;
  return {
    pool,
    options,
    base: { target: target.name, pattern: pattern.id, flaw: flaw.name, overrides },
    progress: options.resume ?? {
      searched: { kind: 'search', ...noSearch },
      acquitted: { kind: 'acquit', ...noFixedRuns },
      done: [],
    },
    kept: {},
  };
}

export const canContinue = ({ crash, options }: Session): boolean => crash === undefined && !options.signal.aborted;

/**
 * Returns undefined if the task was interrupted or crashed. A crash is recorded in the session.
 *
 * @throws HarnessError if no run is possible: one of the user's overrides is invalid, or a program is not installed.
 */
export async function attempt(session: Session, task: Task, pool = session.pool): Promise<TaskResult | undefined> {
  if (!canContinue(session)) return undefined;
  try {
    const result = await pool.run(task);
    if (result.kind !== 'crash') return result;
    if (result.refused !== undefined) throw new HarnessError(result.refused);
    recordCrash(session, result.seed, result.message, result.variant);
  } catch (error) {
    if (error instanceof HarnessError) throw error;
    if (!session.options.signal.aborted) session.crash ??= { crashed: messageWithHint(error) };
  }
  return undefined;
}

/** @param variant set if this variant and the seed reproduce the error */
function recordCrash(session: Session, seed: number, message: string, variant: VariantName | undefined): void {
  const crashed = `seed ${seedText(seed)}: ${message}`;
  session.crash ??= variant === undefined ? { crashed } : { crashed, crashedIn: { variant, seed } };
}

export function saveProgress(
  session: Session,
  variant: VariantName,
  update: Partial<FlawProgress>,
  mutator?: Mutator,
): void {
  const corpora = mutator && { broods: { ...session.progress.broods, [variant]: mutator.corpus } };
  session.progress = { ...session.progress, ...update, ...corpora };
  session.options.save(session.progress);
}

interface RecordOptions extends Pick<RecordTask, 'hash' | 'summary' | 'twice' | 'brief'> {
  /** The last part of the file name. Default: the variant. */
  readonly name?: string;
}

/** Performs one run and stores its history. */
export async function record(
  session: Session,
  variant: VariantName,
  { seed, bred }: Planned,
  { name = variant, ...options }: RecordOptions = {},
  pool = session.pool,
): Promise<RunResult | undefined> {
  const task = { ...session.base, ...options, variant, seed, ...defined({ bred }), ...logsOf(session, name) };
  const result = await attempt(session, { kind: 'record', ...task }, pool);
  if (result?.kind !== 'record') return undefined;
  if (result.differs !== undefined) recordCrash(session, seed, result.differs, variant);
  return save(session, result.run, name, result.lines);
}

/** Only the programs of a service print anything. */
function logsOf({ options }: Session, name: string): { readonly logs?: string } {
  const { target, pattern, flaw, store } = options;
  return target.system === undefined ? {} : { logs: join(store.folder, logsName(historyName(pattern, flaw, name))) };
}

/** Without `lines`, the history is serialized only if the store reads it. */
export function save({ options }: Session, run: RunResult, name: string, lines?: readonly string[]): RunResult {
  const { target, pattern, flaw, store } = options;
  const { history, bred } = run;
  assert(history !== undefined, 'a recorded run has a history');
  const file = historyName(pattern, flaw, name);
  store.saveHistory(file, lines ?? { [Symbol.iterator]: () => linesOf(history) });
  const logs = target.system === undefined ? {} : listLogs(store.folder, file, history.header.nodes);
  return { ...run, file, ...logs, ...(bred === undefined ? {} : { toldBy: join(store.folder, file) }) };
}

/** Shrinks a failing run and stores the result. Returns undefined if the run no longer fails as a script. */
export async function shrink(session: Session, task: ShrinkTask, pool = session.pool): Promise<ShrunkRun | undefined> {
  const result = await attempt(
    session,
    { kind: 'shrink', ...session.base, ...task, ...logsOf(session, 'shrunk') },
    pool,
  );
  if (result?.kind !== 'shrink' || result.shrunk === undefined) return undefined;
  const run = save(session, result.shrunk.run, 'shrunk', result.lines);
  return { ...result.shrunk, run: { ...run, toldBy: join(session.options.store.folder, run.file as string) } };
}
