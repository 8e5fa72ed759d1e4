/** Performs trials in the simulator, each on a fresh cluster. Only those that the result names are stored. */
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import type { RunResult } from '../../core/model/finding.ts';
import type { Changes } from '../../core/model/types.ts';
import type { ProgramHits } from '../../core/model/world.ts';
import { defined } from '../../core/util/defined.ts';
import { seedText } from '../../core/util/random.ts';
import { CodeLedger } from '../../worlds/sim/linux/coverage/ledger.ts';
import {
  attempt,
  createSession,
  record,
  type Session,
  type SimOptions,
  saveFirstExecution,
} from '../runners/session.ts';
import { shrinkBySteps } from '../shrink/by-steps.ts';
import type { Pool } from '../workers/pool.ts';
import type { TaskResult } from '../workers/task.ts';
import { addEfforts, type Effort, noEffort } from './budget.ts';
import { lengthOfTrial } from './length.ts';
import type { TrialRunner } from './search.ts';
import type { Trial } from './trial.ts';

/** How long a trial may keep running after another one has ended the search. */
const overtimeMs = 5000;

/** @param watchesCode whether to find out which functions the trials reach */
export function simulatedTrials(pool: Pool, options: SimOptions, watchesCode = false): TrialRunner {
  const session = createSession(pool, options);
  const failedTrials = new Map<number, Trial & { readonly effort?: Effort }>();
  const { overrides } = options;
  const drawsRounds = overrides.isTrial === true && (overrides.rounds ?? overrides.duration) === undefined;
  /** What the earlier trials have decided about each one that is running or kept, by its seed. */
  const adjustments = new Map<number, Pick<Changes, 'duration' | 'tried'>>();
  const optionsFor = (seed: number): SimOptions => ({
    ...options,
    overrides: { ...overrides, ...adjustments.get(seed) },
  });
  let peers = noEffort;
  const code = watchesCode ? new CodeLedger() : undefined;
  let shrunk = 0;
  const nameOf = ({ seed }: RunResult): string => `fixed.${seedText(seed)}`;
  return {
    width: pool.width,
    shortestTrial: 0,
    async perform({ seed, timeLeft, tried, twice = false, ended, heartbeat }) {
      const duration = drawsRounds ? lengthOfTrial(peers, timeLeft) : undefined;
      adjustments.set(seed, defined({ duration, tried }));
      // Until a trial has ended, the search has no other progress to show.
      const beat = (doing: string): unknown => ended.aborted || heartbeat(peers.trials === 0 ? doing : undefined);
      const own = createSession(pool, { ...optionsFor(seed), errors: [], heartbeat: beat });
      const trial = { seed, peers, twice, ...defined({ hits: code?.hits() }) };
      const result = await unlessAbandoned(performTrial(own, trial), ended);
      options.errors.push(...own.options.errors);
      if (result?.kind !== 'trial') return undefined;
      peers = addEfforts(peers, result.effort ?? noEffort);
      for (const hits of result.hits ?? []) code?.add(hits);
      return result;
    },
    reachedCode: async () => (await code?.listing()) ?? [],
    reachedFunctions: () => code?.count(),
    store(trial) {
      if (trial.run.valid === 'invalid') failedTrials.set(trial.run.seed, trial);
      return saveFirstExecution(session, trial, nameOf(trial.run));
    },
    discard: ({ seed }) => void adjustments.delete(seed),
    async keep(run) {
      // A run that was stopped has no hash, and would keep a worker busy again.
      if (run.hash === undefined && run.file !== undefined) return run;
      const first = failedTrials.get(run.seed);
      const earlier = first === undefined ? { passed: run } : { first };
      const own = createSession(pool, optionsFor(run.seed));
      return record(own, run, { name: nameOf(run), ...defined({ hash: run.hash }), ...earlier });
    },
    async shrink({ run: { history, seed, hash, unrepeatable }, anomaly, signature }) {
      if (history === undefined || hash === undefined || unrepeatable !== undefined) return undefined;
      const name = `shrunk.${seedText(seed)}-${++shrunk}`;
      return shrinkBySteps(session, history, {
        failure: { anomaly, ...defined({ signature }) },
        name,
        isThorough: true,
        trialMs: failedTrials.get(seed)?.effort?.cpuMs,
      });
    },
  };
}

async function performTrial(
  session: Session,
  trial: { seed: number; peers: Effort; twice: boolean; hits?: readonly ProgramHits[] },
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
