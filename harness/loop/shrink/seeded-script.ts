/** A script together with everything else that determines a run. Shrinking and forking work on these. */

import type { Json, Nanos, ScheduledFault, Script, VariantSettings } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { type FullRunResult, type RunConfig, runOnce } from '../../run/run.ts';
import { settingsOf } from '../../run/run-config.ts';

/** The configuration of the failing run. Its scenario provides the checkers and the settle time, but not the faults or the load. */
export type ScriptSetup = Pick<
  RunConfig,
  'target' | 'pattern' | 'test' | 'scenario' | 'settings' | 'changed' | 'registries' | 'fork' | 'heartbeat'
>;

/** One candidate of the shrinker. */
export interface SeededScript {
  readonly seed: number;
  readonly nodes: number;
  readonly schedule: readonly ScheduledFault[];
  readonly script: Script;
  /** Nodes occasionally stall in the middle of a handler. */
  readonly stalls?: boolean;
  /** Overrides the setup's settings, to reset values that the seed drew. */
  readonly settings?: VariantSettings;
}

/** The settings for which the seed drew a value other than the scenario's, each with the scenario's value. */
export function drawnSettings(
  { target, test, scenario }: ScriptSetup,
  settings: VariantSettings,
): readonly (readonly [name: string, usual: Json])[] {
  if (test === undefined) return [];
  const usual = settingsOf(target, test, scenario);
  return Object.keys(scenario.varied?.settings ?? {}).flatMap((name) => {
    const value = usual[name];
    return value === undefined || value === settings[name] ? [] : [[name, value] as const];
  });
}

/** The first moment at which the proof of the anomaly is complete. Undefined if the anomaly has no time or an operation never returned. */
export function failedAt(
  { verdicts, history }: Pick<FullRunResult, 'verdicts' | 'history'>,
  anomaly: string,
): Nanos | undefined {
  let first = Number.POSITIVE_INFINITY;
  for (const { name, at, operations } of verdicts.flatMap(({ anomalies }) => anomalies)) {
    if (name !== anomaly) continue;
    const ends = operations.map((index) => history.operations[index]?.returnedAt ?? Number.POSITIVE_INFINITY);
    const end = Math.max(at ?? 0, ...ends);
    // One nanosecond later, so that a load that ends then still includes that moment.
    if (end > 0) first = Math.min(first, end + 1);
  }
  return first === Number.POSITIVE_INFINITY ? undefined : first;
}

/** Runs exactly the script's operations and faults in the simulator. */
export function runScript(
  setup: ScriptSetup,
  seeded: SeededScript,
  sink?: (line: string) => void,
  logs?: string,
): Promise<FullRunResult> {
  const { target, pattern, test, scenario, settings, changed, registries, fork, heartbeat } = setup;
  const { seed, nodes, schedule, script, stalls = false } = seeded;
  return runOnce({
    target,
    scenario: { ...scenario, nodes },
    settings: seeded.settings ?? settings,
    seed,
    world: 'sim',
    registries,
    heartbeat,
    schedule,
    script,
    stalls,
    ...defined({ pattern, test, changed, fork, logs }),
    ...(sink === undefined ? {} : { sink, messages: true }),
  });
}
