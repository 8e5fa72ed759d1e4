/** Validates the names in settings and scenarios before anything runs, so that a typo does not waste a run. */

import { nemesesOf, rulesOf } from '../../harness/core/faults/fault-plan.ts';
import { validateFaults } from '../../harness/core/faults/topology.ts';
import { upgradePlan } from '../../harness/core/faults/upgrade-plan.ts';
import { hookFault } from '../../harness/core/model/steps.ts';
import type { FaultPlan, Scenario } from '../../harness/core/model/target.ts';
import { isSystem } from '../../harness/core/model/target-kinds.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { withoutRotation } from '../../harness/run/sequence/rotation.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import type { Project, SelectedPattern } from '../lookup.ts';
import type { Settings } from './options.ts';
import { noSuch } from './values.ts';

export function refuseNemeses(
  { nemesis, faultPlan = [] }: Partial<Pick<Settings, 'nemesis' | 'faultPlan'>>,
  { registry }: Project,
): void {
  const named = [...(nemesis?.split(',') ?? []), ...faultPlan.flatMap(nemesesOf)];
  const unknown = named.find((name) => !Object.hasOwn(registry.nemeses, name));
  if (unknown !== undefined) throw noSuch('nemesis', unknown, Object.keys(registry.nemeses));
  for (const { nemesis: name, options = {} } of faultPlan.flatMap(rulesOf)) {
    const known = registry.nemeses[name]?.options;
    const mistyped = Object.keys(options).find((option) => known?.includes(option) === false);
    if (mistyped !== undefined) throw noSuch(`option of \`${name}\` called`, mistyped, known ?? []);
  }
}

/** Refuses scenarios that name an unknown nemesis, nemesis option, node or workload. */
export function refuseScenarios(chosen: readonly SelectedPattern[], project: Project, settings: Settings): void {
  for (const { target, pattern } of chosen) {
    for (const { scenario, inDocker } of testsOf(pattern)) {
      const faultPlan = [...scenario.faults, ...(inDocker?.faults ?? [])];
      // `defineService` has checked the names of its hooks.
      refuseNemeses({ faultPlan: faultPlan.flatMap(rulesOf).filter(({ nemesis }) => nemesis !== hookFault) }, project);
      refuseUpgrades(faultPlan, target, settings.nodes ?? scenario.nodes);
      refuseWorkload(scenario, [{ target, pattern }], project);
      refuseNames(target, scenario, project, settings);
    }
  }
}

/** Refuses an upgrade that names an unknown service, or whose image may be meant for any of them. */
function refuseUpgrades(faultPlan: readonly FaultPlan[], target: Target, nodes = target.defaultNodes): void {
  const { system, reference } = target;
  const upgrades = faultPlan.flatMap(rulesOf).filter(({ nemesis }) => nemesis === 'upgrade');
  if (system === undefined || upgrades.length === 0) return;
  const roles = target.roles(nodes);
  const ids = Object.keys(roles);
  const images = Object.fromEntries(ids.map((id) => [id, system.container(id, ids, reference).image]));
  for (const { options = {} } of upgrades) upgradePlan(options, images, roles);
}

/** A run checks the names too, but there a typo in the config file would count as an aborted run. */
function refuseNames(target: Target, scenario: Scenario, { registry }: Project, settings: Settings): void {
  if (!isSystem(target) || settings.nemesis !== undefined || settings.faultPlan !== undefined) return;
  const faults = scenario.faults
    .flatMap(rulesOf)
    .map(({ nemesis, options = {} }) => withoutRotation({ nemesis, options, at: 0, lasts: 0 }))
    .filter(
      ({ nemesis, options }) =>
        nemesis === 'dependency' || Array.isArray(options.between) || 'target' in options || 'node' in options,
    );
  if (faults.length === 0) return;
  const roles = target.roles(settings.nodes ?? scenario.nodes ?? target.defaultNodes);
  const helpers = Object.keys(target.system.helpers?.(Object.keys(roles), target.reference) ?? {});
  validateFaults(faults, registry.nemeses, { roles, helpers, stubRoutes: target.system?.stubs });
}

export function refuseWorkload(
  { workload }: { readonly workload?: string | undefined },
  chosen: readonly SelectedPattern[],
  { registry }: Project,
): void {
  if (workload === undefined) return;
  if (!Object.hasOwn(registry.workloads, workload)) {
    throw noSuch('workload', workload, Object.keys(registry.workloads));
  }
  const unsupported = chosen.find(({ target }) => !Object.hasOwn(target.clients, workload))?.target;
  if (unsupported === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `The target \`${unsupported.name}\` has no client for the workload \`${workload}\`.`,
    hint: `It supports ${Object.keys(unsupported.clients).join(', ')}.`,
  });
}
