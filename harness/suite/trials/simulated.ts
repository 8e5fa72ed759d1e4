/** Performs trials in the simulator, each on a fresh cluster. Only those that the result names are stored. */
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import type { RunResult } from '../../core/model/finding.ts';
import { defined } from '../../core/util/defined.ts';
import { seedText } from '../../core/util/random.ts';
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
import type { TrialRunner } from './search.ts';
import type { Trial } from './trial.ts';

/** How long a trial may keep running after another one has ended the search. */
const overtimeMs = 5000;

export function simulatedTrials(pool: Pool, options: SimOptions): TrialRunner {
  const session = createSession(pool, options);
  const failedTrials = new Map<number, Trial>();
  let peers = noEffort;
  let shrunk = 0;
  const nameOf = ({ seed }: RunResult): string => `fixed.${seedText(seed)}`;
  return {
    width: pool.width,
    shortestTrial: 0,
    async perform({ seed, ended, heartbeat }) {
      const own = createSession(pool, { ...options, errors: [], heartbeat: () => ended.aborted || heartbeat() });
      const result = await unlessAbandoned(performTrial(own, seed, peers), ended);
      options.errors.push(...own.options.errors);
      if (result?.kind !== 'trial') return undefined;
      peers = addEfforts(peers, result.effort ?? noEffort);
      return result;
    },
    store(trial) {
      if (trial.run.valid === 'invalid') failedTrials.set(trial.run.seed, trial);
      return saveFirstExecution(session, trial, nameOf(trial.run));
    },
    async keep(run) {
      // A run that was stopped has no hash, and would keep a worker busy again.
      if (run.hash === undefined && run.file !== undefined) return run;
      const first = failedTrials.get(run.seed);
      const earlier = first === undefined ? { passed: run } : { first };
      return record(session, run, { name: nameOf(run), ...defined({ hash: run.hash }), ...earlier });
    },
    async shrink({ run: { history, seed, hash, unrepeatable }, anomaly, signature }) {
      if (history === undefined || hash === undefined || unrepeatable !== undefined) return undefined;
      const name = `shrunk.${seedText(seed)}-${++shrunk}`;
      return shrinkBySteps(session, history, {
        failure: { anomaly, ...defined({ signature }) },
        name,
        isThorough: true,
      });
    },
  };
}

async function performTrial(session: Session, seed: number, peers: Effort): Promise<TaskResult | undefined> {
  const task = { kind: 'trial', ...session.base, seed, peers } as const;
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
