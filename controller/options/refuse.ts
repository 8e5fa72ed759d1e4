/** Refuses the settings that a run would ignore. */

import type { WorldKind } from '../../harness/core/model/types.ts';
import { isOpenEnded, isResized } from '../../harness/core/test/test.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { kindOfPattern } from '../../targets/catalogue/tests.ts';
import type { SelectedPattern } from '../lookup.ts';
import { isSimulatedService } from '../running/simulated-services.ts';
import { longFlagOf, type ResolvedSettings, type SettingName, type Settings, settingsWith, table } from './options.ts';
import { runsSuite } from './points.ts';
import { type Quantifier, type Restriction, type RestrictionName, restrictions, type Scope } from './restrictions.ts';

/** A chosen test, or the world of all tests. */
interface Subject {
  readonly name: string;
  readonly scopes: readonly Scope[];
  /** Settings that it takes, unlike others of its kind. They are then accepted for the whole run. */
  readonly alsoTakes?: readonly SettingName[];
}

export const worldSubject = (world: WorldKind): Subject => ({ name: `-w ${world}`, scopes: [world] });

export function testSubject(
  selected: SelectedPattern,
  world: WorldKind,
  { search, nodes, variant }: Partial<Settings> = {},
): Subject {
  const { pattern } = selected;
  const kind = kindOfPattern(pattern);
  const scopes: Scope[] = [kind];
  if (isSimulatedService(selected, world)) scopes.push('simulated-service');
  const isDatabase = pattern.contract?.mechanism === 'database';
  if (isDatabase) scopes.push('database');
  if (kind === 'points' && !runsSuite(pattern)) scopes.push('written-points');
  if (nodes !== undefined && !canHaveNodes(selected, nodes)) scopes.push('named-nodes');
  if (variant === 'buggy' && !pattern.flaws?.length) scopes.push('no-buggy-variant');
  // The target of a database is made with those images.
  const own: SettingName[] = isDatabase ? ['image'] : [];
  if (!pattern.controls?.some(isOpenEnded)) return { name: pattern.id, scopes, alsoTakes: own };
  const playsRounds = world === 'sim' && pattern.controls.some(({ scenario }) => scenario.steps?.hasEpisodes);
  const alsoTakes: SettingName[] = [...own, 'duration', ...(playsRounds ? (['shrinkFor'] as const) : [])];
  if (search === undefined) return { name: pattern.id, scopes, alsoTakes };
  return {
    name: pattern.id,
    scopes: [...scopes, 'search'],
    alsoTakes: [...alsoTakes, 'search', 'keepGoing', 'skipCoverage'],
  };
}

/** The nodes of a Compose file do not follow `--nodes`. */
function canHaveNodes({ target, pattern }: SelectedPattern, count: number): boolean {
  if (count === target.defaultNodes) return true;
  if (kindOfPattern(pattern) === 'contract') return target.withNodes !== undefined;
  const sizeWith = (nodes: number): number => Object.keys(target.roles(nodes)).length;
  return sizeWith(count) !== sizeWith(target.defaultNodes);
}

/** @throws HarnessError if `nodes` is set, but not by the flag, and only contracts are chosen. They would all ignore it. */
export function refuseNodesKey(chosen: readonly SelectedPattern[], { origins }: ResolvedSettings): void {
  const ignoresIt = ({ pattern }: SelectedPattern): boolean =>
    kindOfPattern(pattern) === 'contract' && !isResized(pattern);
  if (origins.nodes !== 'flag' && origins.nodes !== 'default' && chosen.every(ignoresIt))
    throw badUsage(
      'The setting `nodes` does not apply to contracts.',
      'Use --nodes, or change `nodes` of the service.',
    );
}

/**
 * @param only the settings to check. Default: all
 * @throws HarnessError for the first setting that violates one of the `restrictions`
 */
export function refuseInapplicable(
  subjects: readonly Subject[],
  { settings, origins }: ResolvedSettings,
  only?: readonly SettingName[],
): void {
  const taken = subjects.flatMap(({ alsoTakes = [] }) => alsoTakes);
  const isChecked = (name: SettingName): boolean =>
    (only === undefined || only.includes(name)) && !taken.includes(name);
  for (const restriction of Object.keys(restrictions) as RestrictionName[]) {
    const {
      notFor,
      unless,
      refusesFlag,
      refusesValue,
      problem,
      hint = 'Remove it.',
    }: Restriction = restrictions[restriction];
    const unable = subjects.filter(
      ({ scopes }) => scopes.some((scope) => notFor.includes(scope)) && !scopes.some((scope) => scope === unless),
    );
    const [example] = unable;
    if (example === undefined) continue;
    const holdsFor = (quantifier: Quantifier | undefined): boolean =>
      quantifier === 'any' || (quantifier === 'all' && unable.length === subjects.length);
    for (const name of settingsWith(restriction).filter(isChecked)) {
      const isFlag = origins[name] === 'flag';
      if ((isFlag && holdsFor(refusesFlag)) || (isChanged(settings, name) && holdsFor(refusesValue))) {
        const setting = isFlag ? longFlagOf(name) : `The setting \`${name}\``;
        throw badUsage(`${setting} ${problem(`\`${example.name}\``)}.`, hint);
      }
    }
  }
}

/** A run with `--sabotage` only tests the checkers, so its results cannot be merged, compared or used to guide a search. */
export function refuseWithSabotage(settings: Settings): void {
  const other = (['shard', 'lastFailed', 'against', 'guided'] as const).find((name) => isChanged(settings, name));
  if (settings.sabotage && other !== undefined)
    throw badUsage(`${longFlagOf(other)} cannot be combined with --sabotage.`, 'Remove one of them.');
}

/** @throws HarnessError if `--point` or `--list` contradicts another setting, or the choice of tests */
export function refusePointConflicts(
  chosen: readonly SelectedPattern[],
  { settings, origins }: ResolvedSettings,
): void {
  const withPoints = chosen.filter(({ pattern }) => kindOfPattern(pattern) === 'points');
  const nameOne = `Name the test, such as \`${withPoints[0]?.pattern.id ?? '<service>/crash-points'}\`.`;
  if (settings.point !== undefined && chosen.length > 1)
    throw badUsage(`A point belongs to one test, but ${chosen.length} tests are chosen.`, nameOne);
  if (settings.point !== undefined && settings.action !== undefined)
    throw badUsage('--action cannot be combined with --point, whose ID names its action.', 'Remove one of them.');
  if (!settings.list || withPoints.length === 0) return;
  const forTrying = (['budget', 'keepGoing'] as const).find((name) => origins[name] === 'flag');
  if (forTrying !== undefined)
    throw badUsage(`${longFlagOf(forTrying)} does not apply with --list, which tries no point.`, 'Remove one of them.');
  if (withPoints.length < chosen.length) throw badUsage('--list prints either points or scenarios, not both.', nameOne);
}

const isChanged = (settings: Settings, name: SettingName): boolean => settings[name] !== table[name].fallback;

const badUsage = (message: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message, hint });
