/** The terminal's list of results: a line for a target, a pattern or a scenario. */

import type { ChalkInstance } from 'chalk';
import { sumBy } from 'es-toolkit';
import { anomaliesTitle, counted, formatCount } from '../../harness/core/measure/format.ts';
import { runName } from '../../harness/core/model/finding.ts';
import { describeSearch } from '../../harness/core/search/trials.ts';
import { pointTotals } from '../../harness/core/test/points.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { seedText } from '../../harness/core/util/random.ts';
import type { Finding, TestResult } from '../../targets/catalogue/results.ts';
import {
  decisiveTest,
  displayStatus,
  hasPairs,
  isSabotage,
  lacksOnlyWitnesses,
  minSuccessRateText,
  ranBuggy,
  runsOf,
  sweepOf,
  testSentence,
  unrelatedAnomaliesOf,
  violationOf,
} from '../model.ts';
import {
  displayStatuses,
  needsAttention,
  outcomeColors,
  outcomeGlyphs,
  outcomeOf,
  outcomes,
  statusGlyph,
  statusLabel,
} from '../status.ts';
import { durationText, visible } from '../text.ts';
import { searchSummary } from './search-summary.ts';
import { wrap } from './wrap.ts';

const labelWidth = Math.max(...displayStatuses.map((status) => statusLabel(status).length));

export const hasPassed = (finding: Finding): boolean => outcomeOf(displayStatus(finding)) === 'PASS';

/** The worst outcome of a target, and the sum of its patterns that passed. The others have their own lines. */
export function targetLine(
  name: string,
  findings: readonly Finding[],
  width: number,
  chalk: ChalkInstance,
): string | undefined {
  const tested = findings.filter(({ skipped }) => skipped === undefined).length;
  const passed = findings.filter(hasPassed);
  if (passed.length === 0) return undefined;
  const tests = passed.flatMap((finding) => finding.tests);
  const reproduced = tests.filter(ranBuggy).length;
  const runs = sumBy(tests, (result) => runsOf(result));
  const least = reproduced === 0 ? minSuccessRateText(tests) : undefined;
  const details = [
    passed.length === tested ? counted(tested, 'pattern') : `${passed.length} of ${counted(tested, 'pattern')} passed`,
    ...(reproduced === 0 ? [] : [`${counted(reproduced, 'flaw')} reproduced`]),
    counted(runs, 'run'),
    ...(least === undefined ? [] : [`${least} of operations succeeded`]),
  ];
  const worst = outcomes.find((outcome) => findings.some((one) => outcomeOf(displayStatus(one)) === outcome)) ?? 'PASS';
  const color = chalk[outcomeColors[worst]];
  return ` ${color(outcomeGlyphs[worst])} ${name.padEnd(width)}  ${color(worst)}  ${details.join(' · ')}`;
}

export function findingLine(finding: Finding, width: number, chalk: ChalkInstance): string {
  const status = displayStatus(finding);
  const color = chalk[outcomeColors[outcomeOf(status)]];
  // A pass without a reproduced failure is only as strong as the share of operations that succeeded.
  const least =
    status === 'held' && (sweepOf(finding) ?? finding.pattern.contract) === undefined
      ? minSuccessRateText(finding.tests)
      : undefined;
  const succeeded = least === undefined ? '' : `${least} of operations succeeded`;
  const details =
    (finding.untested && status !== 'not-checkable' ? '' : finding.skipped) ??
    [
      missingText(finding) ?? runsText(finding),
      otherSymptomText(finding),
      triesText(finding),
      succeeded,
      chalk.dim(durationText(finding.milliseconds * 1e6)),
    ]
      .filter(Boolean)
      .join(' · ');
  const label = statusLabel(status).padEnd(labelWidth);
  return ` ${color(statusGlyph(status))} ${finding.pattern.id.padEnd(width)}  ${color(label)} ${details}`.trimEnd();
}

/** One line for each scenario. What the details of the failure will explain is only named. */
export function scenarioList(finding: Finding, isVerbose = false): readonly string[] {
  const decisive = needsAttention(displayStatus(finding)) ? decisiveTest(finding) : undefined;
  const shortText = ({ outcome, failure, shown, search }: TestResult): string | undefined => {
    if (search !== undefined && outcome !== 'PASS') return `${describeSearch(search)}.`;
    if (decisive === undefined || outcome === 'PASS') return undefined;
    if (failure !== 'violation') return decisive.failure === 'violation' ? undefined : 'see below';
    const names = shown?.anomalies ?? [];
    return names.every((name) => decisive.shown?.anomalies.includes(name)) ? anomaliesTitle(names) : undefined;
  };
  const lines = finding.tests.flatMap((result) => {
    const label = `${outcomeGlyphs[result.outcome]} ${result.test.name}: `;
    const [first, ...others] = searchSummary(result, isVerbose)?.map(visible) ?? [];
    if (first === undefined) return `${label}${visible(shortText(result) || testSentence(result))}`;
    return [`${label}${first}`, ...others.map((line) => `  ${line}`)].flatMap(wrapped);
  });
  return [...lines, ...skippedLines(finding)];
}

/** With the indentation of a scenario, a line has at most 100 columns. */
function wrapped(line: string): string[] {
  const [label, text] = [line.slice(0, 2), line.slice(2)];
  return wrap(label, text, 95);
}

/** One line for each reason to skip scenarios. There is none if the pattern's own line has the only reason. */
function skippedLines({ pattern, skipped, untested }: Finding): string[] {
  const byReason = groupsOf(pattern.contract?.skipped ?? [], ({ because }) => because);
  if (skipped !== undefined && !untested && byReason.length === 1) return [];
  return byReason.map(
    (same) => `${outcomeGlyphs.SKIPPED} ${same.map(({ name }) => name).join(', ')}: skipped, ${same[0].because}.`,
  );
}

function otherSymptomText(finding: Finding): string {
  const names = unrelatedAnomaliesOf(finding);
  return names.length === 0 ? '' : `found ${visible(names.join(', '))}, and no symptom of this pattern`;
}

/** The first witness that is missing. The details have them all. */
function missingText(finding: Finding): string | undefined {
  const result = decisiveTest(finding);
  const lack =
    result && lacksOnlyWitnesses(result) ? result.witnesses?.find(({ seen }) => seen === 0)?.lack : undefined;
  return lack && visible(lack);
}

/** `200 runs passed`, or for a pair `buggy: failed on seed 0x5eed1a7e · fixed: 200 runs passed`. */
function runsText(finding: Finding): string {
  const sabotages = finding.tests.filter(isSabotage);
  const caught = sabotages.filter(({ outcome }) => outcome === 'PASS').length;
  if (sabotages.length > 0) return `${caught} of ${counted(sabotages.length, 'kind')} caught`;
  const sweep = sweepOf(finding);
  if (sweep !== undefined) return pointTotals(sweep);
  const [buggy, fixed] = [buggyText(finding), passText(finding)];
  if (!hasPairs(finding)) return fixed;
  return [buggy && `buggy: ${buggy}`, fixed && `fixed: ${fixed}`].filter(Boolean).join(' · ');
}

/** Container runs are not deterministic, so the number of tries shows how likely a replay is to fail. */
const triesText = ({ world, tests }: Finding): string =>
  tests
    .filter(({ buggy }) => world === 'docker' && buggy?.shown?.valid === 'invalid' && buggy.tried > 1)
    .map(({ test, buggy }) => `${test.name} took ${buggy?.tried} tries`)
    .join(', ');

function buggyText({ tests }: Finding): string {
  const tried = tests.filter(ranBuggy);
  const failed = tried.flatMap(({ buggy }) => (buggy?.shown?.valid === 'invalid' ? [buggy.shown] : []));
  if (tried.length === 0) return '';
  if (tried.length > 1) return `${failed.length} of ${tried.length} variants failed`;
  return failed[0] === undefined ? 'did not fail' : `failed on seed ${runName(failed[0])}`;
}

function passText(finding: Finding): string {
  const { tests, outcome } = finding;
  const failedSeed = violationOf(finding)?.decisiveRun?.seed ?? tests.flatMap(({ failedSeeds }) => failedSeeds)[0];
  if (failedSeed !== undefined) return `failed on seed ${seedText(failedSeed)}`;
  const tried = sumBy(tests, (result) => result.tried);
  const unknown = sumBy(tests, (result) => result.inconclusive);
  if (tried === 0) return '';
  // An aborted run is counted as tried, but did not pass.
  if (outcome === 'ERROR') return counted(tried, 'run');
  if (unknown === tried) return `${counted(tried, 'run')} inconclusive`;
  return `${counted(tried - unknown, 'run')} passed${unknown > 0 ? `, ${formatCount(unknown)} inconclusive` : ''}`;
}
