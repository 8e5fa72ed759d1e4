/** Shrinks a failure with stored rounds on all workers of the simulator, and stores the result. */

import { storedRoundsOf } from '../../core/measure/episodes.ts';
import { counted, formatDuration } from '../../core/measure/format.ts';
import { injectedFaults } from '../../core/measure/phases.ts';
import type { Overrides, RunResult, ShrunkRun } from '../../core/model/finding.ts';
import type { History } from '../../core/model/types.ts';
import { type FailureName, showsFailure } from '../../core/search/failures.ts';
import type { Round } from '../../core/search/round.ts';
import { unacceptedIn } from '../../core/test/known.ts';
import { defined } from '../../core/util/defined.ts';
import { canContinue } from '../job.ts';
import { createSession, record, type Session, save, type TaskOptions } from '../workers/session.ts';
import { countSteps } from './round-edits.ts';
import { type Failing, shrinkRounds } from './rounds.ts';

interface Request {
  readonly failure: FailureName;
  /** The last part of the file name. */
  readonly name: string;
  readonly isThorough: boolean;
  /** How long the failing trial took. Default: as long as the first candidate. */
  readonly trialMs?: number | undefined;
}

/** Each worker gets the time for this many trials since a candidate last had fewer steps. All of it has an upper bound. */
const defaultLimit = { trials: 12, leastMs: 90_000, mostMs: 900_000 };

const defaultLimitMs = (trialMs: number, gainedAtMs: number): number =>
  Math.min(defaultLimit.mostMs, gainedAtMs + Math.max(defaultLimit.leastMs, defaultLimit.trials * trialMs));

/** Returns the smallest failing run, or undefined if the history has no rounds that fail again. An interruption keeps the smallest run so far. */
export async function shrinkBySteps(
  session: Session<TaskOptions>,
  history: History,
  { failure, name, isThorough, trialMs }: Request,
): Promise<ShrunkRun | undefined> {
  const stored = storedRoundsOf(history);
  const { pool, base, job } = session;
  const { shrinkFor } = job.flags;
  if (stored === undefined || shrinkFor === 0) return undefined;
  const { nodes, set, known } = job.overrides;
  const playing = (rounds: readonly Round[]): Overrides => ({
    ...defined({ nodes, set, known, tried: history.header.changed?.tried }),
    isTrial: true,
    isShrunk: true,
    rounds,
  });
  const startedAt = performance.now();
  const elapsedMs = (): number => Math.round(performance.now() - startedAt);
  let costMs = trialMs;
  let lastGain = { atMs: 0, steps: countSteps(stored) };
  function leftMs(): number {
    const limit =
      shrinkFor === undefined ? defaultLimitMs(costMs ?? Number.POSITIVE_INFINITY, lastGain.atMs) : shrinkFor / 1e6;
    return Math.max(0, Math.round(limit) - elapsedMs());
  }

  async function play(rounds: readonly Round[], seed: number): Promise<(Failing & { run: RunResult }) | undefined> {
    const task = { ...base, overrides: playing(rounds), seed, limitMs: leftMs() };
    // The failure is established, so a candidate that aborts is dropped without an error.
    const result = await pool.run({ kind: 'trial', ...task }).catch(() => undefined);
    costMs ??= elapsedMs();
    if (result?.kind !== 'trial') return undefined;
    const { run } = result;
    // A run that was stopped cannot be recorded.
    if (run.hash === undefined) return undefined;
    if (!unacceptedIn(run, known).some((found) => showsFailure(found, failure))) return undefined;
    return { run, seed, operations: run.operations, rounds: storedRoundsOf(run.history) ?? rounds };
  }
  const original = { rounds: stored, seed: history.header.seed, operations: history.operations.length };
  const { smallest, runs, finished } = await shrinkRounds(original, {
    width: pool.width,
    isThorough,
    smallerMoves: job.test.scenario.steps?.smallerMoves,
    play,
    hasTime: () => leftMs() > 0 && canContinue(session.job),
    progress({ rounds, operations }) {
      if (countSteps(rounds) < lastGain.steps) lastGain = { atMs: elapsedMs(), steps: countSteps(rounds) };
      const size = `${counted(countSteps(rounds), 'step')} and ${counted(operations, 'operation')}`;
      job.searching(`shrinking ${failure.anomaly}, ${formatDuration(leftMs() * 1e6)} left: ${size}`);
    },
  });
  if (smallest === undefined) return undefined;

  const own = createSession<TaskOptions>(pool, { ...job, overrides: playing(smallest.rounds), errors: [] });
  const withLogs = await record(own, smallest, { name, ...defined({ hash: smallest.run.hash }) });
  if (own.job.errors.length > 0 || withLogs?.unrepeatable !== undefined) return undefined;
  const { length: size } = history.header.nodes;
  return {
    run: withLogs ?? save(own, smallest.run, name),
    of: {
      operations: original.operations,
      faults: injectedFaults(history).length,
      nodes: size,
      steps: countSteps(stored),
    },
    nodes: size,
    steps: countSteps(smallest.rounds),
    runs,
    finished,
    milliseconds: elapsedMs(),
  };
}
