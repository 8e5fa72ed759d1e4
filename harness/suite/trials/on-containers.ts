/** Performs trials on containers. A start is slow, so each trial plays many rounds. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { seconds } from '../../core/model/define.ts';
import type { RunError, RunResult } from '../../core/model/finding.ts';
import { noTrials } from '../../core/search/trials.ts';
import { isUsageError } from '../../run/run-config.ts';
import { attemptLive, type LiveOptions, runLive } from '../runners/live-runner.ts';
import type { TrialRunner } from './search.ts';
import { totalsOf } from './trial.ts';

/** Limits the size of a history, unless `--duration` is given. */
const longestTrial = seconds(600);

export function trialsOnContainers(options: LiveOptions, width: number): TrialRunner {
  const { overrides, store, signal } = options;
  function discard({ file, traceFile, logs = {} }: RunResult): void {
    const logFiles = Object.values(logs).flatMap((name) => [name, `${name}.older`]);
    for (const name of [file, traceFile, ...logFiles])
      if (name !== undefined) rmSync(join(store.folder, name), { force: true });
  }
  return {
    width,
    shortestTrial: seconds(10),
    async perform({ seed, timeLeft, ended, heartbeat }) {
      const drawsRounds = overrides.isTrial === true && overrides.rounds === undefined;
      const duration = Math.max(seconds(1), Math.min(Math.round(timeLeft), overrides.duration ?? longestTrial));
      const errors: RunError[] = [];
      const own: LiveOptions = {
        ...options,
        overrides: drawsRounds ? { ...overrides, duration } : overrides,
        signal: AbortSignal.any([signal, ended]),
        errors,
        heartbeat,
        doing: () => heartbeat(),
        tick() {},
      };
      const run = await attemptLive(
        own,
        { seed },
        () => runLive(own, { seed }),
        (error) => isUsageError(error, overrides),
      );
      const stall = errors.find(({ isStall }) => isStall);
      if (stall !== undefined)
        return { totals: { ...noTrials, trials: 1, inconclusive: 1, whyInconclusive: stall.message } };
      options.errors.push(...errors);
      if (run?.history === undefined) return undefined;
      const wasCutShort = ended.aborted && run.valid === 'unknown';
      if (!wasCutShort) return { run, totals: totalsOf(run, run.history) };
      discard(run);
      return undefined;
    },
    keep: async (run) => run,
    discard,
  };
}
