/** A driver may keep a counter or a cache between runs, and then no run would replay. So each simulated run of a service gets its own. */

import { markAsReloaded } from '../core/model/reloaded-targets.ts';
import { isSystem } from '../core/model/target-kinds.ts';
import type { NamedTest, Registries } from './registry.ts';
import { type RunConfig, withControls } from './run-config.ts';

/** Loads the config file again, and finds the test there. Undefined if the target is not as that file defines it. */
type Reload = (named: NamedTest) => Promise<(NamedTest & { readonly registries: Registries }) | undefined>;

/** The workloads stand for their registry, whose fields get copied. A run with other workloads keeps those. */
const reloads = new WeakMap<Registries['workloads'], Reload>();

export function allowReload({ workloads }: Registries, reload: Reload): void {
  reloads.set(workloads, reload);
}

/** The same run, with all code of the user from a new load of the config file. */
export async function withFreshModules(config: RunConfig): Promise<RunConfig> {
  const { world, target, pattern, test, scenario, registries, driver } = config;
  if (world !== 'sim' || !isSystem(target) || pattern === undefined || test === undefined) return config;
  // The engine of points has the flows of the first load, which may share variables with the target.
  if (driver !== undefined) return config;
  const fresh = await reloads.get(registries.workloads)?.({ target, pattern, test });
  if (fresh === undefined) return config;
  markAsReloaded(fresh.target, target);
  const { steps, checkers } = fresh.test.scenario;
  const withSteps = { ...scenario, checkers, ...(scenario.steps && steps && { steps }) };
  return {
    ...config,
    target: fresh.target,
    scenario: withControls(withSteps, scenario.steps?.addedControls ?? {}),
    registries: fresh.registries,
  };
}
