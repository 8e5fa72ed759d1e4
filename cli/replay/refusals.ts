/** Refuses the options and the worlds that do not apply to a replay. */

import type { Project, SelectedPattern } from '../../controller/lookup.ts';
import { overridesOf, type ResolvedSettings } from '../../controller/options/options.ts';
import { refuseInapplicable, testSubject } from '../../controller/options/refuse.ts';
import { refuseUnknownSettings } from '../../controller/options/set.ts';
import { refuseNemeses, refuseWorkload } from '../../controller/options/validate-options.ts';
import type { WorldKind } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { kindOfPattern } from '../../targets/catalogue/tests.ts';

export function refuseOptions(
  project: Project,
  chosen: SelectedPattern,
  world: WorldKind,
  resolved: ResolvedSettings,
): void {
  const { settings, origins } = resolved;
  // A config key may be meant for the other tests of the run that printed this command.
  const ofLoad = (['rate', 'nemesis', 'faultPlan', 'nodes'] as const).filter((name) => origins[name] === 'flag');
  const checked = kindOfPattern(chosen.pattern) === 'contract' ? ofLoad : [];
  refuseInapplicable([testSubject(chosen, world, settings)], resolved, ['image', 'allowSuiteFailure', ...checked]);
  refuseUnknownSettings(chosen.target, overridesOf(settings).set);
  refuseNemeses(settings, project);
  refuseWorkload(settings, [chosen], project);
}

export function refuseWorld({ target, pattern }: SelectedPattern, world: WorldKind): void {
  const worlds = pattern.worlds.filter((kind) => target.worlds.includes(kind));
  if (worlds.includes(world)) return;
  throw new HarnessError({
    code: 'no-match',
    message: `\`${pattern.id}\` does not run in the world \`${world}\`.`,
    hint: `Add \`-w ${worlds[0]}\`.`,
  });
}
