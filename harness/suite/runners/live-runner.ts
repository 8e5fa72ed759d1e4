/**
 * Runs a flaw in real time, in containers or processes. Runs are slow, so the buggy variant gets few tries and the fixed variant
 * starts with the seed on which the buggy one failed. Histories are written during the runs.
 *
 * A seed fixes the operations and the fault schedule here, but not the execution.
 */

import { join } from 'node:path';
import type { RunResult } from '../../core/model/finding.ts';
import type { WorldKind } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { HarnessError, messageWithHint } from '../../core/util/errors.ts';
import { seedText } from '../../core/util/random.ts';
import { historyName, listLogs, logsName } from '../../histories/store.ts';
import type { Registries } from '../../run/registry.ts';
import { runOnce, type WorldFactory } from '../../run/run.ts';
import { isUsageError, runConfigOf, seedOf, type VariantName, variantLabel } from '../../run/run-config.ts';
import type { Crash, ExamineOptions, Runner } from '../examine.ts';
import { addSearches, bestOf, fixedRunsOf, noSearch, searchOf, sumFixedRuns } from '../results/runs.ts';
import type { Planned } from '../workers/task.ts';

export interface LiveOptions extends ExamineOptions {
  readonly registries: Registries;
  readonly createWorld?: WorldFactory;
  readonly world: WorldKind;
  /** How often each seed of the fixed variant is run. */
  readonly repeat: number;
  /** Reports the current activity. */
  doing(what: string): void;
}

export function createLiveRunner(options: LiveOptions): Runner {
  const { flaw, baseSeed, share, overrides, signal, tries, repeat } = options;
  const fixedRuns: RunResult[] = [];
  let crash: Crash | undefined;

  const attempt = async (variant: VariantName, plan: Planned, repetition = 0): Promise<RunResult | undefined> => {
    if (signal.aborted || crash !== undefined) return undefined;
    try {
      const run = await runLive(options, variant, plan, repetition);
      options.tick(variant, 1);
      return run;
    } catch (error) {
      if (error instanceof HarnessError && error.code === 'interrupted') return undefined;
      // No other flaw could be run either.
      if ((error instanceof HarnessError && error.code === 'missing') || isUsageError(error, overrides)) throw error;
      crash = {
        crashed: `${runLabel(options, variant, plan.seed)}: ${messageWithHint(error)}`,
        ...(plan.bred === undefined ? { crashedIn: { variant, seed: plan.seed } } : {}),
      };
      return undefined;
    }
  };

  return {
    async search() {
      let total = noSearch;
      while (total.tried < tries && total.found === undefined) {
        const run = await attempt('flawed', { seed: seedOf(baseSeed, total.tried) });
        if (run === undefined) break;
        total = addSearches(total, searchOf(run, flaw));
      }
      return total;
    },
    async verify(search) {
      const firstSeed = bestOf(await search)?.seed ?? baseSeed;
      for (let index = share.from * repeat; index < share.to * repeat; index++) {
        const run = await attempt('fixed', { seed: seedOf(firstSeed, Math.floor(index / repeat)) }, index % repeat);
        if (run !== undefined) fixedRuns.push(run);
      }
      return sumFixedRuns(fixedRuns.map(fixedRunsOf));
    },
    record: async (_, run) => run,
    pair: async () => fixedRuns.find(({ valid }) => valid === 'valid'),
    resolve: (plan) => attempt('flawed', plan),
    crash: () => crash,
  };
}

const runLabel = ({ flaw }: LiveOptions, variant: VariantName, seed: number): string =>
  [`seed ${seedText(seed)}`, variantLabel(flaw, variant)].filter((part) => part !== undefined).join(', ');

async function runLive(
  options: LiveOptions,
  variant: VariantName,
  { seed, bred: schedule }: Planned,
  repetition: number,
): Promise<RunResult> {
  const { pattern, flaw, world, overrides, registries, createWorld, store, signal } = options;
  const name = schedule === undefined ? variant : 'resolved';
  const file = historyName(pattern, flaw, `${name}.${seedText(seed)}${repetition === 0 ? '' : `-${repetition + 1}`}`);
  const history = store.openHistory(file);
  options.doing(
    `${flaw.name}: ${runLabel(options, variant, seed)}${schedule === undefined ? '' : ', with resolution'}`,
  );
  try {
    const { interrupted: _, ...run } = await runOnce({
      ...runConfigOf(options, variant, world, overrides),
      seed,
      registries,
      signal,
      stopEarly: overrides.stopEarly ?? false,
      ...defined({ createWorld, schedule }),
      messages: world === 'process',
      sink: history.sink,
      rewrite: (lines) => store.saveHistory(file, lines),
      logs: join(store.folder, logsName(file)),
    });
    return { ...run, file, ...listLogs(store.folder, file, run.history.header.nodes) };
  } finally {
    history.close();
  }
}
