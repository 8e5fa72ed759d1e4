/** The settings for the patterns of `implements`, whose load, faults and length come from the promises. */

import { sumBy } from 'es-toolkit';
import { searchHintFor } from '../../harness/assembly/search-tests.ts';
import { serviceIn } from '../../harness/assembly/suite.ts';
import { formatDuration } from '../../harness/core/measure/format.ts';
import type { Control } from '../../harness/core/model/target.ts';
import type { Nanos } from '../../harness/core/model/types.ts';
import { isOpenEnded } from '../../harness/core/test/test.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { kindOfPattern, testsOf } from '../../targets/catalogue/tests.ts';
import type { SelectedPattern } from '../lookup.ts';
import { longFlagOf, type ResolvedSettings, type Settings, settingsWith } from './options.ts';
import { noSuch } from './values.ts';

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
  // Without a contract, `refuseInapplicable` has the better message.
  if (chosen.every(({ pattern }) => kindOfPattern(pattern) !== 'contract')) return chosen;
  throw noSuch('scenario', wanted, [...new Set(names)]);
}

/** Under a flag that they cannot honour, built-in patterns with steps are left out, unless they are named or nothing else is left. */
export function underFlags(
  chosen: readonly SelectedPattern[],
  filters: readonly string[],
  { origins }: ResolvedSettings,
  log: (text: string) => void,
): readonly SelectedPattern[] {
  const given = [...settingsWith('notSteps'), ...settingsWith('notNodesOfSteps')].find(
    (name) => origins[name] === 'flag',
  );
  if (given === undefined) return chosen;
  const omitted = chosen.filter(({ pattern }) => kindOfPattern(pattern) === 'steps' && !filters.includes(pattern.id));
  if (omitted.length === 0 || omitted.length === chosen.length) return chosen;
  log(`Left out, because ${longFlagOf(given)} does not apply: ${omitted.map(({ pattern }) => pattern.id).join(', ')}.`);
  return chosen.filter((one) => !omitted.includes(one));
}

/** `--list` prints a contract's scenarios without starting anything. The points of its `crash-states` need a run, so it must be named. */
export function underList(
  chosen: readonly SelectedPattern[],
  filters: readonly string[],
  { list }: Settings,
  log: (text: string) => void,
): readonly SelectedPattern[] {
  const omitted = chosen.filter(
    ({ pattern }) => !filters.includes(pattern.id) && testsOf(pattern).some(({ explore }) => explore?.tracesStore),
  );
  if (!list || omitted.length === chosen.length) return chosen;
  for (const { pattern } of omitted) log(`A run also includes ${pattern.id}. Name it to list its points.`);
  return chosen.filter((one) => !omitted.includes(one));
}

/** Says for each chosen service that has only tests under load how it gets the search. */
export function searchHints(chosen: readonly SelectedPattern[]): string[] {
  const services = new Set(chosen.flatMap(({ target }) => serviceIn(target) ?? []));
  return [...services].flatMap((service) => searchHintFor(service) ?? []);
}

/** In real time, a promise such as a lease of an hour would otherwise occupy the machine for a day. */
const defaultBudget: Nanos = 600_000_000_000;

/** Undefined if there is time for the scenario. */
function whyTooLong(control: Control, settings: Settings): string | undefined {
  const isSimulated = settings.world === 'sim';
  const need = control.scenario.steps?.realTimeNeed;
  if (need !== undefined && !isSimulated) return `needs ${need}, or the simulator`;
  if (settings.budget === undefined && (isSimulated || isOpenEnded(control))) return undefined;
  const budget = settings.budget ?? defaultBudget;
  const duration = durationOf(control, settings);
  if (duration <= budget) return undefined;
  const remedy = isOpenEnded(control) ? 'lower --duration' : "shorten the service's timeouts";
  return `needs about ${formatDuration(duration)}: ${remedy}, or raise --budget from ${formatDuration(budget)}`;
}

/** Skips each scenario that would take too long. Cut short, it would prove nothing. */
export function withinBudget(chosen: readonly SelectedPattern[], settings: Settings): readonly SelectedPattern[] {
  return chosen.map((selected) => {
    const { contract, controls = [] } = selected.pattern;
    const skipped = controls.flatMap((control) => {
      const because = whyTooLong(control, settings);
      return because === undefined ? [] : { name: control.name, because };
    });
    if (contract === undefined || skipped.length === 0) return selected;
    const rest = controls.filter((control) => whyTooLong(control, settings) === undefined);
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
  const total = sumBy(all, ({ seconds }) => seconds);
  lines.push('', `About ${total} s in all, plus a start of the service for each scenario (${all.length}).`);
  const hasEpisodes = chosen.some(({ pattern }) =>
    pattern.controls?.some(({ scenario }) => scenario.steps?.hasEpisodes),
  );
  if (settings.search !== undefined && chosen.some(({ pattern }) => pattern.controls?.some(isOpenEnded))) {
    lines.push(`With --search, \`generated\` takes ${formatDuration(settings.search)} instead.`);
  } else if (hasEpisodes && settings.duration === undefined) {
    lines.push('`generated` can take a few minutes, because it goes on until it has had each kind of round.');
  }
  return `${lines.join('\n')}\n`;
}
