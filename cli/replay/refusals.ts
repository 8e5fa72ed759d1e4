/** Refuses the options and the worlds that do not apply to a replay. */

import type { Context } from '../../controller/context.ts';
import type { Project, SelectedPattern } from '../../controller/lookup.ts';
import { overridesOf, type ResolvedSettings } from '../../controller/options/options.ts';
import { refuseInapplicable, testSubject, warnOfIgnored } from '../../controller/options/refuse.ts';
import { refuseUnknownSettings } from '../../controller/options/set.ts';
import { refuseNemeses, refuseWorkload } from '../../controller/options/validate-options.ts';
import type { WorldKind } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';

export function refuseOptions(
  context: Context,
  project: Project,
  chosen: SelectedPattern,
  world: WorldKind,
  resolved: ResolvedSettings,
): void {
  const { settings } = resolved;
  // A replay accepts the flags of the load for every kind of test.
  refuseInapplicable([testSubject(chosen, world)], resolved, ['image', 'allowSuiteFailure']);
  warnOfIgnored(context, [testSubject(chosen, world, settings)], resolved);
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
