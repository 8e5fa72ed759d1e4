/** Puts the comparison with earlier nights into the words that all reporters use. */

import { counted, formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import { worstValues } from '../../harness/core/nights/measurements.ts';
import type { FailureChange, MeasurementTrend, NightlyChanges } from '../../harness/core/nights/model.ts';
import { hasUnacceptedDoubt } from '../../harness/core/test/concerns.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { seedText } from '../../harness/core/util/random.ts';
import type { Finding, SuiteResult } from '../../targets/catalogue/results.ts';
import { type Entry, entryName } from '../entries.ts';
import { displayStatus, unrelatedAnomaliesOf } from '../model.ts';
import { needsAttention, outcomeGlyphs, outcomes } from '../status.ts';
import { visible } from '../text.ts';

export interface ChangeRow {
  readonly label: string;
  readonly pattern: string;
  /** The anomaly, and where it showed. */
  readonly what: string;
  /** A glyph for each of the last nights, ending with this one. */
  readonly nights: string;
}

/** Text shows this many nights. */
const shownNights = 14;
const glyphs = { failed: outcomeGlyphs.FAIL, passed: outcomeGlyphs.PASS, untested: outcomeGlyphs.SKIPPED };
const legend = `  (oldest run first: ${glyphs.failed} failed, ${glyphs.passed} passed, ${glyphs.untested} not tested)`;
const bars = '▁▂▃▄▅▆▇█';

export function changeLabel(failure: FailureChange): string {
  if (failure.isRegression) return 'regressed';
  return hasStopped(failure) ? 'passes now' : failure.change.replace('-', ' ');
}

/** The most urgent change of a pattern. A failure that it has now comes before one that it had. */
export function changeOfPattern({ pattern }: Finding, { changes }: SuiteResult): FailureChange | undefined {
  const own = changes?.failures.filter((failure) => failure.pattern === pattern.id) ?? [];
  return own.find(({ nights }) => nights.at(-1) === 'failed') ?? own[0];
}

export const changeOfEntry = (
  { name }: Entry,
  { pattern }: Finding,
  { changes }: SuiteResult,
): FailureChange | undefined =>
  changes?.failures
    .filter((failure) => failure.pattern === pattern.id && failure.nights.at(-1) === 'failed')
    .find(({ finding, anomaly, point, checker }) => entryName({ id: finding, name: anomaly, point }, checker) === name);

/** The patterns that need attention: new failures, and then the others from worst to best. */
export function mostUrgentFirst(suite: SuiteResult): Finding[] {
  const rankOf = (finding: Finding): number =>
    changeOfPattern(finding, suite)?.change === 'new' ? -1 : outcomes.indexOf(finding.outcome);
  const isUnrelated = (finding: Finding): number => Math.sign(unrelatedAnomaliesOf(finding).length);
  return suite.findings
    .filter((finding) => needsAttention(displayStatus(finding)) || hasUnacceptedDoubt(finding))
    .sort((a, b) => rankOf(a) - rankOf(b) || isUnrelated(a) - isUnrelated(b));
}

/** Undefined if there is no earlier night. */
export function changesHeading({ nights, failures }: NightlyChanges): string | undefined {
  if (nights.length === 0) return undefined;
  const heading = `Compared with ${counted(nights.length, 'earlier run')}`;
  if (failures.some(({ change }) => change === 'new')) return heading;
  return `${heading}: ${failures.some(isBack) ? 'an earlier failure is back' : 'no new failures'}`;
}

/** It failed this time, but not when it was last tested. */
const isBack = ({ change, nights }: FailureChange): boolean =>
  change === 'intermittent' &&
  nights.at(-1) === 'failed' &&
  nights.filter((one) => one !== 'untested').at(-2) === 'passed';

/** It has never come back, as after a fix, so a reader would not call it intermittent. */
function hasStopped({ change, nights }: FailureChange): boolean {
  const whileFailing = nights.slice(nights.indexOf('failed'), nights.lastIndexOf('failed'));
  return change === 'intermittent' && nights.at(-1) === 'passed' && !whileFailing.includes('passed');
}

/** The scenarios of a pattern share a row if they have the same failure on the same nights. */
export const changeRows = ({ failures }: NightlyChanges): ChangeRow[] =>
  groupsOf(failures, ({ test: _, ...rest }) => JSON.stringify(rest)).map((same) => {
    const [{ pattern, anomaly, finding, point, checker, nights }] = same;
    const place = finding ?? point ?? same.map(({ test }) => test).join(', ');
    const source = finding !== undefined || checker === undefined || checker === anomaly ? '' : ` (${checker})`;
    return {
      label: changeLabel(same[0]),
      pattern,
      what: visible(`${anomaly}${source} in ${place}${remarkOf(same[0])}`),
      nights: nights
        .slice(-shownNights)
        .map((result) => glyphs[result])
        .join(''),
    };
  });

function remarkOf(failure: FailureChange): string {
  if (failure.change === 'not-retested' && failure.point !== undefined)
    return ' (its point has no verdict, or no longer exists)';
  if (failure.change === 'not-retested') return ' (no verdict, other options, or another failure hides it)';
  if (isBack(failure)) return ' (back again)';
  if (hasStopped(failure)) return ' (too few runs to call it fixed)';
  const isAbsent = failure.change === 'intermittent' && failure.nights.at(-1) === 'passed';
  return isAbsent ? ' (not seen this time, which may be chance)' : '';
}

/** The measurements that got worse, and then the worst value of each name in each service. */
export function notableMeasurements({ changes, findings }: SuiteResult): MeasurementTrend[] {
  const all = changes?.measurements ?? [];
  const targetOf = ({ pattern }: MeasurementTrend): string =>
    findings.find((one) => one.pattern.id === pattern)?.target ?? '';
  const ofCheckers = all.filter(({ isCost }) => !isCost);
  return [
    ...new Set([...all.filter(({ isWorse }) => isWorse), ...groupsOf(ofCheckers, targetOf).flatMap(worstValues)]),
  ];
}

export const amountText = (value: number, unit: string): string =>
  unit === 'time' ? formatDuration(value) : formatCount(Number(value.toFixed(2)));

/** `slower: 3.1 s, was 1.2 s`. */
export function trendText({ value, unit, earlier, isWorse, creptFrom }: MeasurementTrend): string {
  const previous = earlier.findLast((one) => one !== null);
  const mark = unit === 'time' ? 'slower: ' : 'higher: ';
  if (creptFrom !== undefined) return `${mark}${amountText(value, unit)}, crept up from ${amountText(creptFrom, unit)}`;
  return `${isWorse ? mark : ''}${amountText(value, unit)}${previous === undefined ? '' : `, was ${amountText(previous, unit)}`}`;
}

export const sourceText = ({ test, seed }: MeasurementTrend): string => `${test}, seed ${seedText(seed)}`;

/** A bar for each night, measured from zero. Empty for a single night. */
export function sparkline(values: readonly (number | null)[]): string {
  const shown = values.length < 2 ? [] : values.slice(-shownNights);
  const highest = Math.max(Number.MIN_VALUE, ...shown.map((value) => value ?? 0));
  const barOf = (value: number): string => bars.charAt(Math.round(((bars.length - 1) * Math.max(0, value)) / highest));
  return shown.map((value) => (value === null ? '·' : barOf(value))).join('');
}

/** For the terminal. The line of each scenario already has the measurements of a single seed. */
export function changeLines(suite: SuiteResult): string[] {
  const { changes, seeds } = suite;
  if (changes === undefined) return [];
  const rows = changeRows(changes);
  const width = Math.max(0, ...rows.map(({ label }) => label.length));
  const failures = rows.map(
    ({ label, nights, pattern, what }) => `  ${label.padEnd(width)}  ${nights}  ${pattern}: ${what}`,
  );
  const measurements = notableMeasurements(suite)
    .filter(({ earlier }) => seeds > 1 || earlier.length > 0)
    .map((trend) => {
      const { pattern, name, earlier, value } = trend;
      return visible(
        `  ${pattern}  ${name}  ${trendText(trend)} (${sourceText(trend)})  ${sparkline([...earlier, value])}`.trimEnd(),
      );
    });
  return [
    ...(measurements.length === 0 ? [] : ['', measurementsHeading, ...measurements]),
    ...(failures.length === 0 ? [] : ['', changesHeading(changes) ?? '', ...failures, legend]),
  ];
}

export const measurementsHeading = 'Worst values over all seeds';
