/** Performs trials on containers. A start is slow, so each trial plays many rounds. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { addExemptions } from '../../core/exemptions/exemptions.ts';
import { seconds } from '../../core/model/define.ts';
import type { RunError, RunResult } from '../../core/model/finding.ts';
import type { Nanos } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { isUsageError } from '../../run/run-config.ts';
import { attemptLive, type LiveOptions, runLive } from '../runners/live-runner.ts';
import { isUndecidedByHost } from './host-causes.ts';
import type { TrialRequest, TrialRunner } from './search.ts';
import { lostTrial, type Trial, trialOf } from './trial.ts';

/** Limits the size of a history, unless `--duration` is given. */
const longestTrial = seconds(600);

/** @param run performs one run. Default: on containers */
export function trialsOnContainers(options: LiveOptions, width: number, run = runLive): TrialRunner {
  const { overrides, store, signal } = options;
  let followsVerdict = false;
  function discard({ file, traceFile, logs = {} }: RunResult): void {
    const logFiles = Object.values(logs).flatMap((name) => [name, `${name}.older`]);
    for (const name of [file, traceFile, ...logFiles])
      if (name !== undefined) rmSync(join(store.folder, name), { force: true });
  }

  /** Resolves to the message of a stall that has ended the run, and to undefined after an interruption or an error. */
  async function attempt(
    { seed, tried, ended, heartbeat }: TrialRequest,
    duration: Nanos,
    repetition: number,
  ): Promise<RunResult | string | undefined> {
    const drawsRounds = overrides.isTrial === true && overrides.rounds === undefined;
    const errors: RunError[] = [];
    const own: LiveOptions = {
      ...options,
      overrides: drawsRounds ? { ...overrides, duration, ...defined({ tried }) } : overrides,
      signal: AbortSignal.any([signal, ended]),
      errors,
      followsVerdict,
      heartbeat,
      doing: () => heartbeat(),
      tick() {},
    };
    const result = await attemptLive(
      own,
      { seed },
      () => run(own, { seed }, repetition),
      (error) => isUsageError(error, overrides),
    );
    const stall = errors.find(({ isStall }) => isStall);
    if (stall !== undefined) return stall.message;
    options.errors.push(...errors);
    followsVerdict ||= result !== undefined && result.valid !== 'unknown';
    const wasCutShort = own.signal.aborted && result?.valid === 'unknown';
    if (wasCutShort) discard(result);
    return wasCutShort ? undefined : result;
  }

  return {
    width,
    shortestTrial: seconds(10),
    async perform(request) {
      const duration = Math.max(seconds(1), Math.min(Math.round(request.timeLeft), overrides.duration ?? longestTrial));
      const first = await attempt(request, duration, 0);
      if (first === undefined) return undefined;
      if (typeof first !== 'string' && !isUndecidedByHost(first)) return toTrial(first);
      // The same seed and length give the same rounds, even if the time of the search is up.
      const second = await attempt(request, duration, 1);
      if (typeof first !== 'string') discard(first);
      if (second === undefined) return undefined;
      if (typeof second === 'string') return { totals: lostTrial(request.seed, second) };
      return toTrial({ ...second, ...defined({ exemptions: addExemptions([second.exemptions, { 'busy-host': 1 }]) }) });
    },
    store: ({ run: stored }) => stored,
    keep: async (stored) => stored,
    discard,
  };
}

const toTrial = (run: RunResult): Trial | undefined => run.history && trialOf(run, run.history);
