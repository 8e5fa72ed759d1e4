/**
 * Builds a stability map (`model.ts`): one run per cell, plus one run per load without a trigger, because a
 * load that is too high by itself says nothing about triggers. Only goodput is measured, so no checker runs.
 */

import { mapValues } from 'es-toolkit';
import { rulesOf } from '#harness/core/faults/fault-plan';
import { recoveredAt } from '#harness/core/measure/series';
import type { FaultRule, Scenario } from '#harness/core/model/target';
import type { History, Nanos } from '#harness/core/model/types';
import { HarnessError } from '#harness/core/util/errors';
import type { Pool, TaskBase } from '#harness/loop/workers/task';
import { runOnce } from '#harness/run/run';
import { runConfigOf } from '#harness/run/run-config';
import type { NamedTest, Registry } from '../find-test.ts';
import type { CatalogueResult, CatalogueTask } from '../tasks.ts';
import { variantOf } from '../tests.ts';
import type { StabilityField, StabilityMap } from './model.ts';

/** The number of loads, and of trigger durations. */
const steps = 8;

/** The fault-free time before the trigger. */
export const warmUp: Nanos = 2_000_000_000;

/** One run of a map. */
export interface StabilityPlan {
  readonly rate: number;
  /** Omitted to measure the baseline. */
  readonly trigger?: FaultRule;
  readonly duration: Nanos;
  /** The share of calls that must succeed for goodput to count as recovered. */
  readonly share: number;
}

export interface StabilityResult {
  readonly kind: 'stability';
  /** The share of calls that succeeded in the second half of the time after the trigger. */
  readonly late: number;
  /** The time from the end of the trigger to recovery. */
  readonly after?: Nanos;
  /** Why the trigger was skipped. */
  readonly skipped?: string;
}

/** The pattern's first fault, ignoring clock faults. Default: an overload. */
export function triggerOf({ faults }: Pick<Scenario, 'faults'>): Pick<FaultRule, 'nemesis' | 'options'> {
  const rule = faults.flatMap(rulesOf).find(({ nemesis }) => nemesis !== 'clock' && nemesis !== 'drift');
  return rule === undefined ? { nemesis: 'overload', options: { factor: 4 } } : rule;
}

/** The trigger as a fault that starts after the warm-up. */
export const triggerFor = (
  { nemesis, options = {} }: ReturnType<typeof triggerOf>,
  lasts: Nanos,
): FaultRule & { readonly lasts: Nanos } => ({ nemesis, options, first: warmUp, lasts, times: 1 });

/** Performs one run of the map and measures its goodput. */
export async function measureRecovery(
  named: NamedTest,
  seed: number,
  { rate, trigger, duration, share }: StabilityPlan,
  overrides: TaskBase['overrides'],
  registry: Registry,
): Promise<StabilityResult> {
  const faultPlan = trigger === undefined ? [] : [trigger];
  const config = runConfigOf(named, 'sim', { ...overrides, rate, duration, faultPlan });
  const { history } = await runOnce({
    ...config,
    scenario: { ...config.scenario, checkers: [] },
    seed,
    registries: { ...registry, workloads: withoutCheckers(registry.workloads) },
  });
  const [fault] = history.faults;
  const since = fault?.until ?? warmUp;
  const after = recoveredAt(history, since, share);
  return {
    kind: 'stability',
    late: lateShare(history, (since + duration) / 2, duration),
    ...(after === undefined ? {} : { after: Math.max(0, after - since) }),
    ...(fault?.skipped === undefined ? {} : { skipped: fault.skipped }),
  };
}

const withoutCheckers = (workloads: Registry['workloads']): Registry['workloads'] =>
  mapValues(workloads, (workload) => ({ ...workload, checkers: () => [] }));

function lateShare({ operations }: History, from: Nanos, to: Nanos): number {
  const calls = operations.filter(({ calledAt, phase }) => phase !== 'final' && calledAt >= from && calledAt < to);
  return calls.length === 0 ? 0 : calls.filter(({ completion }) => completion.type === 'ok').length / calls.length;
}

export interface MapOptions {
  /** What names the test of each variant. */
  readonly bases: readonly TaskBase[];
  readonly seed: number;
  readonly trigger: ReturnType<typeof triggerOf>;
  /** Calls per second in the middle of the map. The right edge has twice as many. */
  readonly rate: number;
  readonly longest: Nanos;
  readonly watched: Nanos;
  /** Called after each run. */
  progress(done: number, of: number): void;
}

/** A load is too high by itself if less than this share of its calls succeed. */
const minBaseline = 0.5;
/** The share of the baseline goodput that must return. */
const recoveredShare = 0.8;

/** @throws HarnessError if the trigger has no effect on this target */
export async function mapStability(
  pool: Pool<CatalogueTask, CatalogueResult>,
  options: MapOptions,
): Promise<StabilityMap> {
  const { bases, seed, trigger, rate, longest, watched, progress } = options;
  const fractions = Array.from({ length: steps }, (_, index) => (index + 1) / steps);
  const rates = fractions.map((share) => Math.round(2 * rate * share));
  const lengths = fractions.map((share) => Math.round(longest * share));
  const all = bases.length * steps * (steps + 1);
  let done = 0;
  const run = async (base: TaskBase, plan: StabilityPlan): Promise<StabilityResult> => {
    const result = await pool.run({ kind: 'stability', ...base, seed, plan });
    if (result.kind !== 'stability') {
      throw new Error(result.kind === 'crash' ? result.message : `unexpected result: ${result.kind}`);
    }
    if (result.skipped !== undefined) throw withoutEffect(trigger.nemesis, result.skipped);
    progress(++done, all);
    return result;
  };
  const fieldsOf = async (base: TaskBase): Promise<readonly (readonly StabilityField[])[]> => {
    const baselines = await Promise.all(
      rates.map((load) => run(base, { rate: load, duration: warmUp + longest + watched, share: recoveredShare })),
    );
    return Promise.all(
      lengths.map((length) =>
        Promise.all(
          rates.map(async (load, column): Promise<StabilityField> => {
            const baseline = baselines[column]?.late ?? 0;
            const share = recoveredShare * baseline;
            const duration = warmUp + length + watched;
            const { late, after } = await run(base, {
              rate: load,
              duration,
              share,
              trigger: triggerFor(trigger, length),
            });
            if (baseline < minBaseline) return { outcome: 'overloaded' };
            if (late < share) return { outcome: 'away' };
            return { outcome: 'back', ...(after === undefined ? {} : { after }) };
          }),
        ),
      ),
    );
  };
  const fields = await Promise.all(bases.map(async (base) => [variantOf(base), await fieldsOf(base)] as const));
  return {
    trigger: { nemesis: trigger.nemesis, options: trigger.options ?? {} },
    watched,
    rates,
    lengths,
    fields: Object.fromEntries(fields),
  };
}

const withoutEffect = (nemesis: string, because: string): HarnessError =>
  new HarnessError({
    code: 'no-match',
    message: `The trigger \`${nemesis}\` has no effect on this target: ${because}.`,
    hint: 'Choose another one with --nemesis or --fault-plan, such as `--nemesis overload`.',
  });
