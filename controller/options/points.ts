/** The settings for tests of points, such as crash points. */
import type { PointSelection } from '../../harness/core/test/points.ts';
import { hasPoints } from '../../harness/core/test/test.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import type { SelectedPattern } from '../lookup.ts';
import { isOfContract } from './contracts.ts';
import { longFlagOf, type ResolvedSettings, type SettingName, type Settings, table } from './options.ts';

export const pointSettings = (Object.keys(table) as SettingName[]).filter((name) => table[name].group === 'Points');

export const pointSelectionOf = ({ point, action, points, budget, list, keepGoing }: Settings): PointSelection =>
  defined({ named: point, actions: action, most: points, budget, list, keepGoing });

/** The selection as flags, for the command in the report. */
export const pointFlags = ({ point = [], action = [], points, budget, list, keepGoing }: Settings): string[] => [
  ...point.flatMap((id) => ['--point', shellWord(id)]),
  ...action.flatMap((name) => ['--action', shellWord(name)]),
  ...(points === undefined ? [] : ['--points', String(points)]),
  ...(budget === undefined ? [] : ['--budget', `${budget / 1e9}s`]),
  ...(list ? ['--list'] : []),
  ...(keepGoing ? ['--keep-going'] : []),
];

/** A test of points has no load, no fault schedule and only one seed. */
const loadSettings: readonly SettingName[] = [
  ...(['duration', 'rate', 'concurrency', 'workload', 'nemesis', 'faultPlan'] as const),
  ...(['seeds', 'repeat', 'guided', 'sabotage', 'stopEarly'] as const),
];

/** @throws HarnessError for a flag that none of the chosen tests would honour */
export function refuseForPoints(chosen: readonly SelectedPattern[], { settings, origins }: ResolvedSettings): void {
  const withPoints = chosen.filter(({ pattern }) => hasPoints(pattern));
  const given = (names: readonly SettingName[]): string | undefined =>
    names.filter((name) => origins[name] === 'flag').map(longFlagOf)[0];
  const refuse = (message: string, hint: string): never => {
    throw new HarnessError({ code: 'bad-usage', message, hint });
  };
  const isForContracts = (name: SettingName): boolean =>
    (name === 'budget' && chosen.some(isOfContract)) || (name === 'list' && chosen.every(isOfContract));
  const [forPoints, forLoad] = [given(pointSettings.filter((name) => !isForContracts(name))), given(loadSettings)];
  const example = `\`${withPoints[0]?.pattern.id ?? '<service>/crash-points'}\``;
  if (forPoints !== undefined && withPoints.length === 0) {
    refuse(`${forPoints} does not apply: none of the chosen tests has points.`, `Remove it, or run ${example}.`);
  }
  if (settings.point !== undefined && chosen.length > 1) {
    refuse(`A point belongs to one test, but ${chosen.length} tests are chosen.`, `Name the test, such as ${example}.`);
  }
  if (settings.point !== undefined && settings.action !== undefined) {
    refuse('--action cannot be combined with --point, whose ID names its action.', 'Remove one of them.');
  }
  if (chosen.every(isOfContract)) return;
  const forTrying = given(['budget', 'keepGoing']);
  if (settings.list && forTrying !== undefined) {
    refuse(`${forTrying} does not apply with --list, which tries no point.`, 'Remove one of them.');
  }
  if (settings.list && withPoints.length < chosen.length) {
    refuse(
      '--list applies only to tests with points, but others are chosen too.',
      `Name the test, such as ${example}.`,
    );
  }
  if (forLoad !== undefined && withPoints.length > 0 && withPoints.length === chosen.length) {
    refuse(
      `${forLoad} does not apply to ${example}, which sends its own requests and faults, on one seed.`,
      'Remove it.',
    );
  }
}
