/** The registry of a stack's databases. Worker threads build the same one, from the same data. */

import { allowReload } from '../../harness/run/fresh-modules.ts';
import { withLateBinding } from '../../harness/worlds/common/late-binding.ts';
import type { Definitions } from '../../targets/catalogue/definitions.ts';
import { familyNamed } from '../../targets/systems/families.ts';
import { load, pathOf } from '../../targets/systems/parts/library.ts';
import { buildRegistry, type Registry } from '../build-registry.ts';
import { forgetModules, noteModule, notingModules } from '../fresh-modules.ts';
import { type Databases, targetsOf } from './targets.ts';

/** The databases take the place of the built-in targets. The config's own stay, unless they have the name of one. */
export async function registryOfDatabases<Config extends Definitions>(
  written: Config,
  databases: Databases,
): Promise<{ readonly config: Config; readonly registry: Registry }> {
  const found = await targetsOf(databases);
  const own = (written.targets ?? []).filter(({ name }) => !found.some((target) => target.name === name));
  const config = { ...written, builtIn: false, targets: [...own, ...found] };
  const registry = buildRegistry(config, {});
  const drivers = databases.survey.databases.flatMap(({ family }) => familyNamed(family).drivers);
  // A driver keeps counters, so each simulated run gets its own.
  allowReload(registry, async () => {
    forgetModules();
    await loadDrivers(drivers);
    return undefined;
  });
  return { config, registry };
}

/** Loads them for both worlds, and so that a simulated run can forget them. Call it before any other use of them. */
export async function loadDrivers(drivers: readonly string[]): Promise<void> {
  for (const driver of drivers) noteModule(pathOf(driver));
  await notingModules(() => withLateBinding(async () => drivers.map(load)));
}
