/**
 * One flaw in containers: time passes at its own pace, so the flawed variant gets few tries, and the fixed variant is run on
 * the seed that convicted it. Histories are written while the runs go on.
 *
 * The same seed is not the same execution here. It is the same schedule, the same operations and the
 * same faults, as far as the world lets them fall in the same places.
 */

import { join } from 'node:path';
import { type Acquitted, leastServed, type RunResult, type Searched } from '../core/model/finding.ts';
import type { Flaw } from '../core/model/target.ts';
import type { WorldKind } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError, messageOf } from '../core/util/errors.ts';
import { seedText } from '../core/util/random.ts';
import { historyName, keptLogs, logsName } from '../histories/store.ts';
import type { Registries } from '../run/registry.ts';
import { type FullRunResult, runOnce, type WorldFactory } from '../run/run.ts';
import { askedWrongly, circumstancesOf, isControl, seedOf, type VariantName } from '../run/run-config.ts';
import type { ExamineOptions } from './examine.ts';
import { classify } from './results/conclude.ts';
import { bestOf, type FlawRuns, shownOf } from './results/flaw-finding.ts';
import { appliedAt, documented } from './results/resolutions.ts';
import type { Planned } from './workers/task.ts';

export interface LiveOptions extends ExamineOptions {
  readonly registries: Registries;
  readonly createWorld?: WorldFactory;
  /** Containers or processes. */
  readonly world: WorldKind;
  /** How often each seed of the fixed variant is run. */
  readonly repeat: number;
  /** Told of what goes on. */
  doing(what: string): void;
}

/**
 * @throws HarnessError where containers cannot be had, or a person had asked for something wrong: no other flaw could be
 *   examined either.
 */
export async function examineLive(options: LiveOptions): Promise<FlawRuns> {
  const { pattern, flaw, twins, baseSeed, share, overrides, signal, tries, repeat } = options;
  let crashed: string | undefined;

  const attempt = async (twin: VariantName, seed: number, how?: How): Promise<RunResult | undefined> => {
    if (signal.aborted || crashed !== undefined) return undefined;
    try {
      const run = await runLive(options, twin, seed, how);
      options.tick(twin, 1);
      return run;
    } catch (error) {
      if (error instanceof HarnessError && error.code === 'interrupted') return undefined;
      if ((error instanceof HarnessError && error.code === 'missing') || askedWrongly(error, overrides)) throw error;
      crashed = `seed ${seedText(seed)} of the ${twin} variant: ${messageOf(error)}`;
      return undefined;
    }
  };

  const flawedRuns: RunResult[] = [];
  if (twins !== 'fixed' && !isControl(flaw) && share.isHome) {
    for (let index = 0; index < tries; index++) {
      const run = await attempt('flawed', seedOf(baseSeed, index));
      if (run === undefined) break;
      flawedRuns.push(run);
      if (classify(run, flaw) === 'found') break;
    }
  }
  const searched = searchedIn(flawedRuns, flaw);
  const flawed = bestOf(searched);
  const fixedRuns: RunResult[] = [];
  if (twins !== 'flawed') {
    for (let index = share.from * repeat; index < share.to * repeat; index++) {
      const seed = seedOf(flawed?.seed ?? baseSeed, Math.floor(index / repeat));
      const run = await attempt('fixed', seed, { turn: index % repeat });
      if (run !== undefined) fixedRuns.push(run);
    }
  }
  const acquitted = acquittedIn(fixedRuns);
  const fixed = shownOf(acquitted) ?? fixedRuns[0];
  const again = appliedAt(pattern, flawed);
  const resolved = again && (await attempt('flawed', again.seed, { bred: again.bred }));
  return {
    ...{ searched, acquitted, interrupted: signal.aborted },
    ...defined({ flawed, fixed, crashed }),
    ...documented(pattern, { flawed, fixed, resolved }),
  };
}

const sumsOf = (runs: readonly RunResult[]) => ({
  tried: runs.length,
  operations: runs.reduce((sum, { operations }) => sum + operations, 0),
  faults: runs.reduce((sum, { faults }) => sum + faults, 0),
});

/** The last of each kind: there are few, and it is the one that ended the search. */
function searchedIn(runs: readonly RunResult[], flaw: Flaw): Searched {
  const kinds = runs.map((run) => [classify(run, flaw) ?? 'last', run] as const);
  return { ...sumsOf(runs), ...Object.fromEntries(kinds) };
}

const acquittedIn = (runs: readonly RunResult[]): Acquitted => ({
  ...sumsOf(runs),
  convicted: runs.filter(({ valid }) => valid === 'invalid'),
  unknown: runs.filter(({ valid }) => valid === 'unknown'),
  alarmed: runs.filter(({ valid, signal }) => valid === 'valid' && signal !== undefined),
  ...defined({ leastServed: leastServed(runs.map(({ valid, served }) => (valid === 'valid' ? served : undefined))) }),
  marks: {},
});

interface How extends Pick<Planned, 'bred'> {
  /** The how many-th run of the seed, from 0. */
  readonly turn?: number;
}

async function runLive(options: LiveOptions, twin: VariantName, seed: number, how: How = {}): Promise<RunResult> {
  const { bred, turn = 0 } = how;
  const { pattern, flaw, world, overrides, registries, createWorld, store, signal } = options;
  const name = bred === undefined ? twin : 'resolved';
  const file = historyName(pattern, flaw, `${name}.${seedText(seed)}${turn === 0 ? '' : `-${turn + 1}`}`);
  const history = store.openHistory(file);
  options.doing(`${flaw.name}: ${name} variant, seed ${seedText(seed)}`);
  try {
    const run: FullRunResult = await runOnce({
      ...circumstancesOf(options, twin, world, overrides),
      ...{ seed, registries, signal },
      stopEarly: overrides.stopEarly ?? false,
      ...defined({ createWorld, schedule: bred }),
      messages: world === 'process',
      sink: history.sink,
      logs: join(store.folder, logsName(file)),
    });
    const { interrupted: _, ...result } = run;
    return { ...result, file, ...keptLogs(store.folder, file, run.history.header.nodes) };
  } finally {
    history.close();
  }
}
