/**
 * Makes the stability map (`core/stability.ts`): one run for each field, and one for each load without a trigger, since what is too much
 * by itself says nothing about triggers. Only answers count, so no checker is asked.
 */

import { rulesOf } from '../core/faults/fault-plan.ts';
import { servedAgain } from '../core/measure/series.ts';
import type { StabilityField, StabilityMap } from '../core/model/stability.ts';
import type { FaultRule, Scenario } from '../core/model/target.ts';
import type { History, Nanos } from '../core/model/types.ts';
import { HarnessError } from '../core/util/errors.ts';
import type { NamedFlaw, Registry } from '../run/registry.ts';
import { runOnce } from '../run/run.ts';
import { circumstancesOf, type VariantName } from '../run/run-config.ts';
import type { Pool } from './workers/pool.ts';
import type { TaskBase } from './workers/task.ts';

/** Of eight loads and eight triggers each. */
const steps = 8;

/** How long a system runs well before the trigger. */
export const calm: Nanos = 2_000_000_000;

/** One run of a map. */
export interface StabilityPlan {
  readonly rate: number;
  /** Without one it is measured what the load alone comes to. */
  readonly trigger?: FaultRule;
  readonly duration: Nanos;
  /** The share of the calls that must succeed for goodput to be back. */
  readonly share: number;
}

export interface Served {
  readonly kind: 'stability';
  /** Share of the calls that succeeded in the last half of the time after the trigger. */
  readonly late: number;
  /** From when on all went well again. */
  readonly after?: Nanos;
  /** Why there was no trigger. */
  readonly skipped?: string;
}

/** What the pattern does to its target, as one fault; an overload where it does nothing, or only bends clocks. */
export function triggerOf({ faults }: Pick<Scenario, 'faults'>): Pick<FaultRule, 'nemesis' | 'options'> {
  const rule = faults.flatMap(rulesOf).find(({ nemesis }) => nemesis !== 'clock' && nemesis !== 'drift');
  return rule === undefined ? { nemesis: 'overload', options: { factor: 4 } } : rule;
}

/** It begins when all has been well for a while. */
export const triggerFor = (
  { nemesis, options = {} }: ReturnType<typeof triggerOf>,
  lasts: Nanos,
): FaultRule & { readonly lasts: Nanos } => ({ nemesis, options, first: calm, lasts, times: 1 });

/** A worker's part: one run, and how it was served. */
export async function serve(
  named: NamedFlaw,
  twin: VariantName,
  seed: number,
  { rate, trigger, duration, share }: StabilityPlan,
  overrides: TaskBase['overrides'],
  registry: Registry,
): Promise<Served> {
  const weather = trigger === undefined ? [] : [trigger];
  const circumstances = circumstancesOf(named, twin, 'sim', { ...overrides, rate, duration, weather });
  const { history } = await runOnce({
    ...circumstances,
    scenario: { ...circumstances.scenario, checkers: [] },
    ...{ seed, registries: { ...registry, workloads: withoutCheckers(registry.workloads) } },
  });
  const [fault] = history.faults;
  const since = fault?.until ?? calm;
  const after = servedAgain(history, since, share);
  return {
    kind: 'stability',
    late: lateShare(history, (since + duration) / 2, duration),
    ...(after === undefined ? {} : { after: Math.max(0, after - since) }),
    ...(fault?.skipped === undefined ? {} : { skipped: fault.skipped }),
  };
}

const withoutCheckers = (workloads: Registry['workloads']): Registry['workloads'] =>
  Object.fromEntries(Object.entries(workloads).map(([name, one]) => [name, { ...one, checkers: () => [] }]));

function lateShare({ operations }: History, from: Nanos, to: Nanos): number {
  const calls = operations.filter(({ calledAt, phase }) => phase !== 'final' && calledAt >= from && calledAt < to);
  return calls.length === 0 ? 0 : calls.filter(({ completion }) => completion.type === 'ok').length / calls.length;
}

export interface MapOptions {
  readonly base: TaskBase;
  readonly twins: readonly VariantName[];
  readonly seed: number;
  readonly trigger: ReturnType<typeof triggerOf>;
  /** Calls a second in the middle of the map; at its right edge there are twice as many. */
  readonly rate: number;
  readonly longest: Nanos;
  readonly watched: Nanos;
  /** Told how many runs are done, of all. */
  progress(done: number, of: number): void;
}

/** At this share of failures the load is too much by itself. */
const overloaded = 0.5;
/** Of what there is without a trigger, so much must be back. */
const enough = 0.8;

/** @throws HarnessError where the trigger cannot do anything to this target */
export async function mapStability(pool: Pool, options: MapOptions): Promise<StabilityMap> {
  const { base, twins, seed, trigger, rate, longest, watched, progress } = options;
  const each = Array.from({ length: steps }, (_, place) => (place + 1) / steps);
  const rates = each.map((share) => Math.round(2 * rate * share));
  const lengths = each.map((share) => Math.round(longest * share));
  const all = twins.length * steps * (steps + 1);
  let done = 0;
  const run = async (twin: VariantName, plan: StabilityPlan): Promise<Served> => {
    const result = await pool.run({ kind: 'stability', ...base, twin, seed, plan });
    if (result.kind !== 'stability') {
      throw new Error(result.kind === 'crash' ? result.message : 'another task was done');
    }
    if (result.skipped !== undefined) throw withoutEffect(trigger.nemesis, result.skipped);
    progress(++done, all);
    return result;
  };
  const fieldsOf = async (twin: VariantName): Promise<readonly (readonly StabilityField[])[]> => {
    const alone = await Promise.all(
      rates.map((each) => run(twin, { rate: each, duration: calm + longest + watched, share: enough })),
    );
    return Promise.all(
      lengths.map((length) =>
        Promise.all(
          rates.map(async (each, column): Promise<StabilityField> => {
            const usual = alone[column]?.late ?? 0;
            const share = enough * usual;
            const duration = calm + length + watched;
            const { late, after } = await run(twin, {
              ...{ rate: each, duration, share },
              trigger: triggerFor(trigger, length),
            });
            if (usual < overloaded) return { outcome: 'overloaded' };
            if (late < share) return { outcome: 'away' };
            return { outcome: 'back', ...(after === undefined ? {} : { after }) };
          }),
        ),
      ),
    );
  };
  const fields = await Promise.all(twins.map(async (twin) => [twin, await fieldsOf(twin)] as const));
  return {
    trigger: { nemesis: trigger.nemesis, options: trigger.options ?? {} },
    ...{ watched, rates, lengths, fields: Object.fromEntries(fields) },
  };
}

const withoutEffect = (nemesis: string, because: string): HarnessError =>
  new HarnessError({
    code: 'no-match',
    message: `The trigger \`${nemesis}\` does nothing to this target: ${because}.`,
    hint: 'Give another one with --nemesis or --fault-plan, such as `--nemesis overload`.',
  });
