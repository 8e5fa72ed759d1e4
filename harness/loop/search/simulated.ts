/** Plays the trials of a search in the simulator, each on a fresh cluster. Only those that the result names are stored. */

import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { RunResult } from '../../core/model/finding.ts';
import type { ProgramHits } from '../../core/model/world.ts';
import { fileLabelOf } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import { seedText } from '../../core/util/random.ts';
import { historyName } from '../../histories/store.ts';
import { CodeLedger } from '../../worlds/sim/linux/coverage/ledger.ts';
import type { Job } from '../job.ts';
import { shrinkBySteps } from '../shrink/by-steps.ts';
import { removeLogs } from '../workers/first-execution.ts';
import { attempt, createSession, record, type Session, saveFirstExecution } from '../workers/session.ts';
import type { Pool, TaskResult } from '../workers/task.ts';
import type { SearchPlayer, TrialPlan } from './budget.ts';
import { addEfforts, type Effort, noEffort } from './cost.ts';
import { lengthOfTrial } from './length.ts';
import type { Trial } from './trial.ts';

/** How long a trial may keep running after another one has ended the search. */
const overtimeMs = 5000;
/** The first trials bring about the witnesses, so they may begin rounds for this long after the time of the search. */
const firstTrialsOvertimeMs = 30_000;

export function searchInSimulator(pool: Pool, job: Job): SearchPlayer {
  const session = createSession(pool, job);
  const failedTrials = new Map<number, Trial & { readonly effort?: Effort }>();
  const stored = new Set<number>();
  const { overrides } = job;
  const drawsRounds = overrides.isTrial === true && (overrides.rounds ?? overrides.duration) === undefined;
  /** What the earlier trials have decided about each one that is running or kept, by its seed. */
  const adjustments = new Map<number, Pick<Job['overrides'], 'duration' | 'tried' | 'rounds'>>();
  const jobFor = (seed: number): Job => ({
    ...job,
    overrides: { ...overrides, ...adjustments.get(seed) },
  });
  let peers = noEffort;
  const watchesCode = overrides.rounds === undefined && !job.flags.skipCoverage;
  const code = watchesCode ? new CodeLedger() : undefined;
  let shrunk = 0;
  const nameOf = ({ seed }: RunResult): string => `${fileLabelOf(job.test)}.${seedText(seed)}`;
  return {
    width: pool.width,
    shortestTrial: 0,
    async play({ seed, timeLeft, tried, worst, twice = false, heartbeat }, ended) {
      const duration = drawsRounds ? lengthOfTrial(peers, timeLeft) : undefined;
      adjustments.set(seed, defined({ duration, tried }));
      // Until a trial has ended, the search has no other progress to show.
      const beat = (doing: string): unknown => ended.aborted || heartbeat(peers.trials === 0 ? doing : undefined);
      const own = createSession(pool, { ...jobFor(seed), errors: [], heartbeat: beat });
      const endsAfterMs = timeLeft / 1e6 + (peers.trials === 0 ? firstTrialsOvertimeMs : 0);
      const trial = { seed, peers, twice, endsAfterMs, ...defined({ worst, hits: code?.hits() }) };
      const result = await unlessAbandoned(performTrial(own, trial), ended);
      job.errors.push(...own.job.errors);
      if (result?.kind !== 'trial') return undefined;
      adjustments.set(seed, defined({ duration, tried, rounds: result.rounds }));
      peers = addEfforts(peers, result.effort ?? noEffort);
      for (const hits of result.hits ?? []) code?.add(hits);
      return result;
    },
    reachedCode: async () => (await code?.listing()) ?? [],
    reachedFunctions: () => code?.count(),
    store(trial) {
      if (trial.run.valid === 'invalid') failedTrials.set(trial.run.seed, trial);
      stored.add(trial.run.seed);
      return saveFirstExecution(session, trial, nameOf(trial.run));
    },
    discard(run) {
      adjustments.delete(run.seed);
      failedTrials.delete(run.seed);
      if (!stored.delete(run.seed)) return;
      const file = historyName(job.pattern, job.test, nameOf(run));
      removeLogs(job.store, file);
      rmSync(join(job.store.folder, file), { force: true });
    },
    async record(run) {
      // A run that was stopped has no hash, and would keep a worker busy again.
      if (run.hash === undefined && run.file !== undefined) return run;
      const first = failedTrials.get(run.seed);
      const earlier = first === undefined ? { passed: run } : { first };
      // The logs of the repetition would be appended to those of a worst trial.
      if (stored.has(run.seed)) removeLogs(job.store, historyName(job.pattern, job.test, nameOf(run)));
      const own = createSession(pool, jobFor(run.seed));
      return record(own, run, { name: nameOf(run), ...defined({ hash: run.hash }), ...earlier });
    },
    async shrink({ history, seed, hash, unrepeatable }, failure) {
      if (failure === undefined || history === undefined || hash === undefined || unrepeatable !== undefined)
        return undefined;
      const name = `shrunk.${seedText(seed)}-${++shrunk}`;
      return shrinkBySteps(session, history, {
        failure,
        name,
        isThorough: true,
        trialMs: failedTrials.get(seed)?.effort?.cpuMs,
      });
    },
  };
}

async function performTrial(
  session: Session,
  trial: Pick<TrialPlan, 'seed' | 'worst'> & {
    peers: Effort;
    twice: boolean;
    endsAfterMs: number;
    hits?: readonly ProgramHits[];
  },
): Promise<TaskResult | undefined> {
  const task = { kind: 'trial', ...session.base, ...trial } as const;
  const result = await attempt(session, task);
  return result?.kind === 'stuck' ? attempt(session, { ...task, stuck: result.event }) : result;
}

/** Resolves to undefined if the work is still running a while after the search has ended. */
async function unlessAbandoned<Result>(work: Promise<Result>, ended: AbortSignal): Promise<Result | undefined> {
  const done = new AbortController();
  const { signal } = done;
  const abandoned = once(ended, 'abort', { signal }).then(() => setTimeout(overtimeMs, undefined, { signal }));
  return Promise.race([work, abandoned]).finally(() => done.abort());
}
