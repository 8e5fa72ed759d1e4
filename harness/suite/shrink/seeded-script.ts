/** A script with all else that makes it a run, and how it is run: what shrinking and the search for a cause work on. */

import type { Json, Nanos, ScheduledFault, Script, VariantSettings } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { type FullRunResult, type RunOptions, runOnce } from '../../run/run.ts';
import { variantOf } from '../../run/run-config.ts';

/** Of the run that failed: the scenario's checkers, settle time and nodes count, and not its faults or load. */
export type Circumstances = Pick<
  RunOptions,
  'target' | 'pattern' | 'flaw' | 'twin' | 'scenario' | 'variant' | 'changed' | 'registries'
>;

/** One candidate: everything that makes a run but the target. */
export interface SeededScript {
  readonly seed: number;
  readonly nodes: number;
  readonly schedule: readonly ScheduledFault[];
  readonly story: Script;
  /** Nodes stand still in the middle of a handler now and then. */
  readonly stalls?: boolean;
  /** Settings, where some that the seed drew are the scenario's again. */
  readonly variant?: VariantSettings;
}

/** Settings that the seed drew otherwise than the scenario has them, each with its usual value. */
export function drawnSettings(
  { target, flaw, scenario, twin = 'flawed' }: Circumstances,
  variant: VariantSettings,
): readonly (readonly [name: string, usual: Json])[] {
  if (flaw === undefined) return [];
  const usual = variantOf(target, flaw, scenario, twin);
  return Object.keys(scenario.varied?.settings ?? {}).flatMap((name) => {
    const value = usual[name];
    return value === undefined || value === variant[name] ? [] : [[name, value] as const];
  });
}

/** The first moment by which all that proves the anomaly had happened; undefined where that is not told, or came after the load. */
export function failedAt({ verdicts, history }: FullRunResult, anomaly: string): Nanos | undefined {
  let first = Number.POSITIVE_INFINITY;
  for (const { name, at, operations } of verdicts.flatMap(({ anomalies }) => anomalies)) {
    if (name !== anomaly) continue;
    const ends = operations.map((index) => history.operations[index]?.returnedAt ?? Number.POSITIVE_INFINITY);
    const end = Math.max(at ?? 0, ...ends);
    // One nanosecond more, so that what happened at that moment still belongs to the load.
    if (end > 0) first = Math.min(first, end + 1);
  }
  return first === Number.POSITIVE_INFINITY ? undefined : first;
}

/** Runs a script on the options' target: what was told, and nothing else. */
export function runScript(
  {
    target,
    pattern,
    flaw,
    twin,
    scenario,
    variant,
    changed,
    registries,
    fork,
  }: Circumstances & Pick<RunOptions, 'fork'>,
  { seed, nodes, schedule, story, stalls = false, variant: settings }: SeededScript,
  sink?: (line: string) => void,
): Promise<FullRunResult> {
  return runOnce({
    target,
    ...defined({ pattern, flaw, twin }),
    scenario: { ...scenario, nodes },
    ...{ variant: settings ?? variant, seed, world: 'sim', registries, schedule, story, stalls },
    ...defined({ changed, fork }),
    ...(sink === undefined ? {} : { sink, messages: true }),
  });
}
