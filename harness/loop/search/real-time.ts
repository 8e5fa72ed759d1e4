/** Plays the trials of a search on containers. A start is slow, so each trial plays many rounds. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { addExemptions } from '../../core/exemptions/exemptions.ts';
import { seconds } from '../../core/model/define.ts';
import type { RunError, RunResult } from '../../core/model/finding.ts';
import type { Nanos } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { isUsageError } from '../../run/run-config.ts';
import type { Job } from '../job.ts';
import { attemptLive, runLive } from '../live-run.ts';
import type { SearchPlayer, TrialPlan } from './budget.ts';
import { isUndecidedByHost } from './host-causes.ts';
import { lostTrial, type Trial, trialOf } from './trial.ts';

/** Limits the size of a history, unless `--duration` is given. */
const longestTrial = seconds(600);

/** @param run performs one run. Default: on containers */
export function searchInRealTime(job: Job, width: number, run = runLive): SearchPlayer {
  const { overrides, store, signal } = job;
  let followsVerdict = false;
  function discard({ file, traceFile, logs = {} }: RunResult): void {
    const logFiles = Object.values(logs).flatMap((name) => [name, `${name}.older`]);
    for (const name of [file, traceFile, ...logFiles])
      if (name !== undefined) rmSync(join(store.folder, name), { force: true });
  }

  /** Resolves to the message of a stall that has ended the run, and to undefined after an interruption or an error. */
  async function attempt(
    { seed, tried, heartbeat }: TrialPlan,
    ended: AbortSignal,
    duration: Nanos,
    repetition: number,
  ): Promise<RunResult | string | undefined> {
    const drawsRounds = overrides.isTrial === true && overrides.rounds === undefined;
    const errors: RunError[] = [];
    const own: Job = {
      ...job,
      overrides: drawsRounds ? { ...overrides, duration, ...defined({ tried }) } : overrides,
      signal: AbortSignal.any([signal, ended]),
      errors,
      heartbeat,
      doing: () => heartbeat(),
    };
    const result = await attemptLive(
      own,
      { seed },
      () => run(own, { seed, repetition, followsVerdict }),
      (error) => isUsageError(error, overrides),
    );
    const stall = errors.find(({ isStall }) => isStall);
    if (stall !== undefined) return stall.message;
    job.errors.push(...errors);
    followsVerdict ||= result !== undefined && result.valid !== 'unknown';
    const wasCutShort = ended.aborted && result?.valid === 'unknown';
    if (wasCutShort) discard(result);
    return wasCutShort ? undefined : result;
  }

  return {
    width,
    shortestTrial: seconds(10),
    async play(plan, ended) {
      const duration = Math.max(seconds(1), Math.min(Math.round(plan.timeLeft), overrides.duration ?? longestTrial));
      const first = await attempt(plan, ended, duration, 0);
      if (first === undefined) return undefined;
      if (typeof first !== 'string' && !isUndecidedByHost(first)) return toTrial(first);
      // The same seed and length give the same rounds, even if the time of the search is up.
      const second = await attempt(plan, ended, duration, 1);
      if (typeof first !== 'string') discard(first);
      if (second === undefined) return undefined;
      if (typeof second === 'string') return { totals: lostTrial(plan.seed, second) };
      return toTrial({ ...second, ...defined({ exemptions: addExemptions([second.exemptions, { 'busy-host': 1 }]) }) });
    },
    store: ({ run: stored }) => stored,
    record: async (stored) => stored,
    discard,
  };
}

const toTrial = (run: RunResult): Trial | undefined => run.history && trialOf(run, run.history);
