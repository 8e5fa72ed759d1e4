/** `pitchpole crash <service>`: runs the test `<service>/crash-points`, with defaults of its own. */
import type { Context } from '../../controller/context.ts';
import type { Project, SelectedPattern } from '../../controller/lookup.ts';
import { type ResolvedSettings, resolveSettings, type SettingName, table } from '../../controller/options/options.ts';
import { runSelection } from '../../controller/running/run.ts';
import { crashPoints } from '../../harness/applications/points/crash-test.ts';
import type { WorldKind } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { crashJson } from './json.ts';

const defaultSeed = 1;

export const isCrashTest = ({ target, pattern }: SelectedPattern): boolean =>
  pattern.id === `${target.name}/${crashPoints.name}`;

export function crashService(
  context: Context,
  project: Project,
  target: Target,
  flags: Readonly<Record<string, unknown>>,
): Promise<number> {
  const pattern = target.optionalPatterns?.find((other) => isCrashTest({ target, pattern: other }));
  if (pattern === undefined) {
    throw new HarnessError({
      code: 'no-match',
      message: `\`${target.name}\` has no actions with invariants, so nothing would check a fault at a call.`,
      hint: 'Add `actions` and `invariants` to its `defineService`. A flow without invariants is tested by `pitchpole run`.',
    });
  }
  const resolved = withoutRunDefaults(resolveSettings(flags, context.variables, { ...project.config }));
  const { seed = defaultSeed } = resolved.settings;
  return runSelection(context, {
    ...resolved,
    settings: { ...resolved.settings, seed, world: worldOf(target, resolved) },
    project,
    chosen: [{ target, pattern }],
    filters: [pattern.id],
    shortcut: { command: ['crash', shellWord(target.name)], defaultSeed, json: crashJson },
  });
}

/** What the config file and the environment say about the load and the choice of tests is meant for `run`. */
function withoutRunDefaults({ settings, origins }: ResolvedSettings): ResolvedSettings {
  const shared: readonly SettingName[] = ['world', 'shard', 'image', 'build', 'offline', 'allowAddress'];
  const applies = (name: SettingName): boolean =>
    origins[name] === 'flag' || shared.includes(name) || ['Output', 'Points'].includes(table[name].group ?? '');
  const kept = Object.entries(settings).filter(([name]) => applies(name as SettingName));
  return { settings: { ...resolveSettings({}, {}, {}).settings, ...Object.fromEntries(kept) }, origins };
}

/** Containers, unless the user has chosen the simulator or the service has none. */
function worldOf({ name, worlds }: Target, { settings: { world }, origins }: ResolvedSettings): WorldKind {
  if (origins.world !== 'default' && worlds.includes(world)) return world;
  if (origins.world !== 'flag') return worlds[0] as WorldKind;
  throw new HarnessError({
    code: 'no-match',
    message: `\`${name}\` does not run in the world \`${world}\`.`,
    hint: `Use \`-w ${worlds[0]}\`.`,
  });
}
