/**
 * Runs a test in real time, in containers or processes. Runs are slow, so a buggy variant gets few tries and its fixed variant
 * starts with the seed on which it failed. Histories are written during the runs.
 *
 * A seed fixes the operations and the fault schedule here, but not the execution.
 */

import { join } from 'node:path';
import { whyNoSituation } from '../../core/measure/situation.ts';
import { milliseconds } from '../../core/model/define.ts';
import type { RunResult } from '../../core/model/finding.ts';
import type { WorldKind } from '../../core/model/types.ts';
import { measured, type Verdict, valid } from '../../core/model/verdict.ts';
import { variantLabel, variantOf } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import { HarnessError, HostOverload, messageWithHint, Refusal } from '../../core/util/errors.ts';
import { seedText } from '../../core/util/random.ts';
import { historyName } from '../../histories/store.ts';
import type { Registries } from '../../run/registry.ts';
import { runOnce, type WorldFactory } from '../../run/run.ts';
import { isUsageError, runConfigOf, seedOf } from '../../run/run-config.ts';
import type { ExamineOptions, SearchingRunner } from '../examine.ts';
import { addSearches, isSeedEnough, noSearch, searchOf, sumVerified, verifiedOf } from '../results/runs.ts';
import type { Planned } from '../workers/task.ts';
import { onFreshClusters, suffixOf } from './fresh-clusters.ts';
import { storedRun } from './stored-run.ts';

export interface LiveOptions extends ExamineOptions {
  readonly registries: Registries;
  readonly createWorld?: WorldFactory;
  readonly world: WorldKind;
  /** How often each seed of a test that must pass is run. */
  readonly repeat: number;
  /** See `RunConfig.followsVerdict`. */
  readonly followsVerdict?: boolean;
}

export function createLiveRunner(options: LiveOptions): SearchingRunner {
  const { test, baseSeed, share, overrides, tries, repeat } = options;
  const runs: RunResult[] = [];
  const attempt = (plan: Planned, repetition = 0, own = options): Promise<RunResult | undefined> =>
    attemptLive(
      options,
      plan,
      () => untilDecided(() => runLive(own, plan, repetition), own),
      (error) => isUsageError(error, overrides),
    );

  return {
    async search() {
      let total = noSearch;
      while (total.tried < tries && total.found === undefined) {
        const run = await attempt({ seed: seedOf(baseSeed, total.tried) });
        if (run === undefined) break;
        total = addSearches(total, searchOf(run, test));
      }
      return total;
    },
    async verify(firstSeed) {
      const first = (await firstSeed) ?? baseSeed;
      for (let index = share.from * repeat; index < share.to * repeat; index++) {
        const plan = { seed: seedOf(first, Math.floor(index / repeat)) };
        const run = await attempt(plan, index % repeat);
        if (run === undefined) continue;
        const later = await onFreshClusters(run, options.world, overrides, (continuation) =>
          attempt(plan, index % repeat, { ...options, overrides: { ...overrides, continuation } }),
        );
        runs.push(run, ...later);
      }
      return sumVerified(runs.map(verifiedOf));
    },
    record: async (run) => run,
    sample: async () => runs.find(({ valid }) => valid === 'valid'),
    resolve: (plan) => attempt(plan),
  };
}

/**
 * Returns undefined if the run was interrupted or threw. An error is noted in the options.
 *
 * @param isRefusal whether an error refuses the whole suite, as a missing engine does
 */
export async function attemptLive<Result>(
  options: ExamineOptions,
  { seed, schedule }: Planned,
  run: () => Promise<Result>,
  isRefusal: (error: HarnessError) => boolean,
): Promise<Result | undefined> {
  const { test, signal, errors, tick } = options;
  if (signal.aborted || errors.length > 0) return undefined;
  try {
    const result = await run();
    tick(test, 1);
    return result;
  } catch (error) {
    if (error instanceof HarnessError && error.code === 'interrupted') return undefined;
    const isMistake =
      error instanceof Refusal || (error instanceof HarnessError && (error.code === 'missing' || isRefusal(error)));
    if (isMistake && options.mayRefuse) throw error;
    const message = `${runLabel(options, seed)}: ${messageWithHint(error)}`;
    const isStall = error instanceof HostOverload && test.scenario.steps !== undefined;
    errors.push({
      message,
      ...(isStall && { isStall }),
      ...(schedule === undefined && { run: { variant: variantOf(test), seed } }),
    });
    return undefined;
  }
}

const maxAttempts = 3;

/**
 * Repeats a run whose steps missed their situation, or that has a breach which a stall could explain, and says so. A run with a violation
 * is never repeated, and neither is one that has used up half of `--duration`.
 */
async function untilDecided(
  run: () => Promise<RunResult>,
  { signal, overrides, test }: LiveOptions,
): Promise<RunResult> {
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

const runLabel = ({ test }: ExamineOptions, seed: number): string =>
  [`seed ${seedText(seed)}`, variantLabel(test)].filter((part) => part !== undefined).join(', ');

/** Performs one run, and stores it. */
export async function runLive(options: LiveOptions, { seed, schedule }: Planned, repetition = 0): Promise<RunResult> {
  const { pattern, test, world, overrides, registries, createWorld, store, signal } = options;
  const name = schedule === undefined ? variantOf(test) : 'resolved';
  const suffix = `${repetition === 0 ? '' : `-${repetition + 1}`}${suffixOf(overrides.continuation)}`;
  const file = historyName(pattern, test, `${name}.${seedText(seed)}${suffix}`);
  options.doing(`${test.name}: ${runLabel(options, seed)}${schedule === undefined ? '' : ', with resolution'}`);
  const run = await storedRun(store, file, (output) =>
    runOnce({
      ...runConfigOf(options, world, overrides),
      seed,
      registries,
      signal,
      heartbeat: (text) => options.heartbeat(`${runLabel(options, seed)}: ${text}`),
      stopEarly: overrides.stopEarly ?? false,
      ...defined({ createWorld, schedule, followsVerdict: options.followsVerdict }),
      messages: world === 'process',
      ...output,
    }),
  );
  return isSeedEnough(run) ? run : { ...run, replayFile: join(store.folder, file) };
}
