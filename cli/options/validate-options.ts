/** What flags and config files ask for is looked up before anything runs: a mistyped name costs nobody a run. */

import { nemesesOf, rulesOf } from '../../harness/core/faults/fault-plan.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { flawsOf } from '../../harness/run/run-config.ts';
import type { Chosen, Project } from '../lookup.ts';
import { programRows } from '../maelstrom/options.ts';
import { longFlagOf, type Settings, table } from './options.ts';
import { noSuch } from './values.ts';

export function refuseProgram(settings: Settings): void {
  const names = Object.keys(programRows) as (keyof typeof programRows)[];
  const given = names.find((name) => settings[name] !== programRows[name].fallback);
  if (given === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `${longFlagOf(given)} is for programs of your own, which do not run in the world \`${settings.world}\`.`,
    hint: 'Add `-w process`.',
  });
}

export function refuseGuided({ world }: Settings): void {
  if (world === 'sim') return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `--guided is for the simulator: in the world \`${world}\` nobody sees which way a run took.`,
    hint: 'Leave it out, or add `-w sim`.',
  });
}

/** What would be passed over in silence. */
export function refuseForPrograms(settings: Settings): void {
  const names = ['shard', 'lastFailed', 'repeat', 'image', 'against'] as const;
  const given = names.find((name) => settings[name] !== table[name].fallback);
  if (given === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `${longFlagOf(given)} is for patterns, and programs of your own have none.`,
    hint: 'Leave it out.',
  });
}

/** What would say something else of a run than whether its lies were noticed. */
export function refuseWithSabotage(settings: Settings): void {
  const names = ['shard', 'lastFailed', 'against', 'guided'] as const;
  const given = settings.sabotage ? names.find((name) => settings[name] !== table[name].fallback) : undefined;
  if (given === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `${longFlagOf(given)} and --sabotage do not go together.`,
    hint: 'Leave one of them out.',
  });
}

export function refuseRepeat({ world, repeat }: Settings): void {
  if (world === 'docker' || repeat === 1) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: '--repeat is for containers: in the simulator a seed is the same run each time.',
    hint: 'Give more --seeds, or add `-w docker`.',
  });
}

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

/** What a config file's patterns name is looked up before anything runs, as what flags name is. */
export function refuseScenarios(chosen: readonly Chosen[], project: Project): void {
  for (const { target, pattern } of chosen) {
    for (const { scenario, inDocker } of flawsOf(pattern)) {
      refuseNemeses({ faultPlan: [...scenario.faults, ...(inDocker?.faults ?? [])] }, project);
      refuseWorkload(scenario, [{ target, pattern }], project);
    }
  }
}

export function refuseWorkload(
  { workload }: { readonly workload?: string | undefined },
  chosen: readonly Chosen[],
  { registry }: Project,
): void {
  if (workload === undefined) return;
  if (!Object.hasOwn(registry.workloads, workload)) {
    throw noSuch('workload', workload, Object.keys(registry.workloads));
  }
  const without = chosen.find(({ target }) => !Object.hasOwn(target.clients, workload))?.target;
  if (without === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `The target \`${without.name}\` has no client for the workload \`${workload}\`.`,
    hint: `It has ${Object.keys(without.clients).join(', ')}.`,
  });
}
