/** Performs trials in the simulator, each on a fresh cluster. Only those that the report shows are stored. */
import { defined } from '../../core/util/defined.ts';
import { seedText } from '../../core/util/random.ts';
import { violationOf } from '../results/runs.ts';
import { attempt, createSession, record, type SimOptions, save } from '../runners/session.ts';
import { shrinkBySteps } from '../shrink/by-steps.ts';
import type { Pool } from '../workers/pool.ts';
import type { TrialRunner } from './search.ts';

export function simulatedTrials(pool: Pool, options: SimOptions): TrialRunner {
  const session = createSession(pool, options);
  let shrunk = 0;
  return {
    width: pool.width,
    shortestTrial: 0,
    async perform({ seed, heartbeat }) {
      const own = createSession(pool, { ...options, heartbeat: () => heartbeat() });
      const result = await attempt(own, { kind: 'trial', ...own.base, seed });
      return result?.kind === 'trial' ? result : undefined;
    },
    async keep(run) {
      const name = `fixed.${seedText(run.seed)}`;
      const withLogs = await record(session, run, { name, ...defined({ hash: run.hash, summary: violationOf(run) }) });
      return withLogs ?? (run.history && save(session, run, name));
    },
    async shrink({ run: { history, seed }, anomaly }) {
      const name = `shrunk.${seedText(seed)}-${++shrunk}`;
      return history && shrinkBySteps(session, history, { anomaly, name, isThorough: true });
    },
  };
}
