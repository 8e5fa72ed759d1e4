/** Plays seeds in real time. A seed fixes the operations and the fault schedule here, but not the execution. */
import { whyNoSituation } from '../../core/measure/situation.ts';
import { milliseconds } from '../../core/model/define.ts';
import type { RunResult } from '../../core/model/finding.ts';
import { measured, type Verdict, valid } from '../../core/model/verdict.ts';
import { mustPass } from '../../core/test/test.ts';
import { isUsageError } from '../../run/run-config.ts';
import type { Job } from '../job.ts';
import { attemptLive, type LiveRun, runLive } from '../live-run.ts';
import type { SeedPlayer } from './budget.ts';
import { onFreshClusters } from './fresh-clusters.ts';

export function seedsInRealTime(job: Job): SeedPlayer {
  const { test, world, overrides, flags } = job;
  let firstPass: RunResult | undefined;
  const attempt = (plan: LiveRun, own = job): Promise<RunResult | undefined> =>
    attemptLive(
      job,
      plan,
      () => untilDecided(() => runLive(own, plan), own),
      (error) => isUsageError(error, overrides),
    );

  return {
    width: 1,
    async play([{ seed, index }]) {
      const plan = { seed, repetition: mustPass(test) ? index % (flags.repeat ?? 1) : 0 };
      const run = await attempt(plan);
      if (run === undefined) return undefined;
      if (!mustPass(test)) return [run];
      const later = await onFreshClusters(run, world, overrides, (continuation) =>
        attempt(plan, { ...job, overrides: { ...overrides, continuation } }),
      );
      firstPass ??= [run, ...later].find((one) => one.valid === 'valid');
      return [run, ...later];
    },
    record: async (run) => run,
    sample: async () => firstPass,
    playAs: (name, plan) => attempt({ ...plan, name }),
  };
}

const maxAttempts = 3;

/**
 * Repeats a run whose steps missed their situation, or that has a breach which a stall could explain, and says so. A run with a violation
 * is never repeated, and neither is one that has used up half of `--duration`.
 */
async function untilDecided(run: () => Promise<RunResult>, { signal, overrides, test }: Job): Promise<RunResult> {
  const duration = test.scenario.steps?.hasEpisodes ? overrides.duration : undefined;
  const startedAt = performance.now() - (overrides.continuation?.elapsed ?? 0) / 1e6;
  const isLate = (): boolean => duration !== undefined && milliseconds(performance.now() - startedAt) > duration / 2;
  const earlier: Verdict[] = [];
  for (let attempt = 1; ; attempt++) {
    const result = await run();
    const why = whyUndecided(result);
    if (why === undefined || attempt === maxAttempts || signal.aborted || isLate())
      return { ...result, verdicts: [...result.verdicts, ...earlier] };
    earlier.push(measured(valid(`attempt-${attempt}`, `In attempt ${attempt}, ${why}.`)));
  }
}

function whyUndecided({ valid: validity, vacuous, verdicts, doubts }: RunResult): string | undefined {
  if (vacuous !== undefined) return whyNoSituation(verdicts);
  if (validity !== 'unknown' || doubts.length > 0) return undefined;
  const undecided = verdicts.filter((verdict) => verdict.valid === 'unknown');
  // Another attempt must not hide any other doubt.
  return undecided.every(({ mayBeStall }) => mayBeStall) ? undecided[0]?.summary : undefined;
}
