/** The settings for the patterns of `implements`, whose load, faults and length come from the promises. */
import { formatDuration } from '../../harness/core/measure/format.ts';
import type { Control } from '../../harness/core/model/target.ts';
import type { Nanos } from '../../harness/core/model/types.ts';
import { testsOf } from '../../harness/core/test/test.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { SelectedPattern } from '../lookup.ts';
import { longFlagOf, type ResolvedSettings, type SettingName, type Settings } from './options.ts';
import { noSuch } from './values.ts';

export const isOfContract = ({ pattern }: SelectedPattern): boolean => pattern.contract !== undefined;

/** True for those of a contract, and for a built-in pattern that borrows a contract's scenario. */
export const hasSteps = (selected: SelectedPattern): boolean =>
  isOfContract(selected) || testsOf(selected.pattern).some(({ scenario }) => scenario.steps !== undefined);

const isOpenEnded = ({ scenario }: Control): boolean => scenario.steps?.isOpenEnded === true;

const durationOf = (control: Control, { duration }: Settings): Nanos =>
  isOpenEnded(control) && duration !== undefined ? duration : control.scenario.duration;

/** Applies `--scenario`. One that is skipped stays, so that the run says why. @throws HarnessError if no pattern has it */
export function withScenario(
  chosen: readonly SelectedPattern[],
  wanted: string | undefined,
): readonly SelectedPattern[] {
  if (wanted === undefined) return chosen;
  const isWanted = ({ name }: { readonly name: string }): boolean => name === wanted;
  const names: string[] = [];
  const matching: SelectedPattern[] = [];
  for (const selected of chosen) {
    const { contract, controls = [] } = selected.pattern;
    if (contract === undefined) continue;
    const scenarios = [...controls, ...contract.skipped];
    names.push(...scenarios.map(({ name }) => name));
    if (!scenarios.some(isWanted)) continue;
    const skipped = contract.skipped.filter(isWanted);
    const pattern = { ...selected.pattern, controls: controls.filter(isWanted), contract: { ...contract, skipped } };
    matching.push({ ...selected, pattern });
  }
  if (matching.length > 0) return matching;
  const owner = chosen
    .flatMap(({ target }) => target.patterns)
    .find(({ contract, controls = [] }) => contract !== undefined && [...controls, ...contract.skipped].some(isWanted));
  if (owner !== undefined) {
    const message = `The scenario \`${wanted}\` belongs to \`${owner.id}\`, which was not chosen.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Name that pattern, or only its service.' });
  }
  if (names.length > 0) throw noSuch('scenario', wanted, [...new Set(names)]);
  throw new HarnessError({
    code: 'bad-usage',
    message: '--scenario does not apply: none of the chosen tests has scenarios.',
    hint: 'Remove it, or choose a service with `implements`.',
  });
}

const fixedSettings: readonly SettingName[] = [
  ...(['duration', 'rate', 'concurrency', 'nodes', 'workload', 'nemesis', 'faultPlan'] as const),
  'sabotage',
];

/** Under a flag that they cannot honour, built-in patterns with steps are left out, unless they are named or nothing else is left. */
export function underFlags(
  chosen: readonly SelectedPattern[],
  filters: readonly string[],
  { origins }: ResolvedSettings,
  log: (text: string) => void,
): readonly SelectedPattern[] {
  const given = fixedSettings.find((name) => origins[name] === 'flag');
  if (given === undefined) return chosen;
  const omitted = chosen.filter((one) => hasSteps(one) && !isOfContract(one) && !filters.includes(one.pattern.id));
  if (omitted.length === 0 || omitted.length === chosen.length) return chosen;
  log(`Left out, because ${longFlagOf(given)} does not apply: ${omitted.map(({ pattern }) => pattern.id).join(', ')}.`);
  return chosen.filter((one) => !omitted.includes(one));
}

/** @throws HarnessError for a flag that a contract cannot honour, or for a config key that no chosen test would */
export function refuseForContracts(chosen: readonly SelectedPattern[], { origins }: ResolvedSettings): void {
  const example = chosen.find(hasSteps)?.pattern.id;
  const takesDuration = chosen.some(({ pattern }) => pattern.controls?.some(isOpenEnded));
  const given = fixedSettings
    .filter((name) => name !== 'duration' || !takesDuration)
    .find((name) => (chosen.every(hasSteps) ? origins[name] !== 'default' : origins[name] === 'flag'));
  if (example === undefined || given === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `${origins[given] === 'flag' ? longFlagOf(given) : `The setting \`${given}\``} does not apply to \`${example}\`, which takes its load and faults from the service and its promises.`,
    hint: 'Remove it. To search longer, use --seeds.',
  });
}

/** In real time, a promise such as a lease of an hour would otherwise occupy the machine for a day. */
const defaultBudget: Nanos = 600_000_000_000;

/** Skips each scenario that would outlast `--budget`. Cut short, it would prove nothing. */
export function withinBudget(chosen: readonly SelectedPattern[], settings: Settings): readonly SelectedPattern[] {
  const { budget = settings.world === 'sim' ? Number.POSITIVE_INFINITY : defaultBudget } = settings;
  return chosen.map((selected) => {
    const { contract, controls = [] } = selected.pattern;
    const long = controls
      .filter((control) => settings.budget !== undefined || !isOpenEnded(control))
      .filter((control) => durationOf(control, settings) > budget);
    if (contract === undefined || long.length === 0) return selected;
    const skipped = long.map((control) => {
      const remedy = isOpenEnded(control) ? 'lower --duration' : "shorten the service's timeouts";
      const because = `needs about ${formatDuration(durationOf(control, settings))}: ${remedy}, or raise --budget from ${formatDuration(budget)}`;
      return { name: control.name, because };
    });
    const rest = controls.filter((control) => !long.includes(control));
    const pattern = {
      ...selected.pattern,
      controls: rest,
      contract: { ...contract, skipped: [...skipped, ...contract.skipped] },
    };
    return { ...selected, pattern };
  });
}

/** What `--list` prints. It starts nothing. */
export function scenarioList(chosen: readonly SelectedPattern[], settings: Settings): string {
  const secondsOf = (control: Control): number => Math.ceil(durationOf(control, settings) / 1e9);
  const patterns = chosen.map(({ pattern: { id, controls = [], contract } }) => ({
    id,
    scenarios: controls.map((control) => ({ name: control.name, about: control.about, seconds: secondsOf(control) })),
    skipped: contract?.skipped ?? [],
    notCheckable: contract?.notCheckable,
  }));
  if (settings.json) return `${JSON.stringify({ patterns })}\n`;
  const all = patterns.flatMap(({ scenarios }) => scenarios);
  const lines = patterns.flatMap(({ id, scenarios, skipped, notCheckable }) => [
    notCheckable === undefined ? id : `${id}  not checkable: ${notCheckable}`,
    ...scenarios.map(({ name, about, seconds }) => `  ${name.padEnd(24)} ${`${seconds} s`.padStart(7)}  ${about}`),
    ...skipped.map(({ name, because }) => `  ${name.padEnd(24)} skipped  It ${because}.`),
  ]);
  const total = all.reduce((sum, { seconds }) => sum + seconds, 0);
  return `${lines.join('\n')}\n\nAbout ${total} s in all, plus a start of the service for each scenario (${all.length}).\n`;
}
