/** What the terminal says about each failure after the list of results. */

import type { ChalkInstance } from 'chalk';
import { isCrash } from '../../harness/core/exemptions/fatal-exits.ts';
import type { Finding, SuiteResult } from '../../targets/catalogue/results.ts';
import { proofLines } from '../contract.ts';
import { openPointsOf, repeatLines, shrinkageOf, type ViolationEntry, violationsOf } from '../entries.ts';
import { diskLines } from '../kept-disk.ts';
import {
  displayStatus,
  findingBlame,
  findingReplay,
  findingSentence,
  findingShrunk,
  findingSituation,
  hasPairs,
  pageOf,
  sweepOf,
  testReplay,
  testSentence,
  violationCycle,
  violationOf,
} from '../model.ts';
import { outageLines } from '../outage.ts';
import { outcomeColors, outcomeOf, statusGlyph, statusLabel, statusMeaning } from '../status.ts';
import { cycleLines, cycleText, visible } from '../text.ts';
import { pointRemarks } from './points.ts';
import { insideLines } from './stacks.ts';

/** What failed and why, with the replay command and the path of the report. */
export function failureDetails(
  finding: Finding,
  suite: SuiteResult,
  paths: readonly string[],
  chalk: ChalkInstance,
): string[] {
  const status = displayStatus(finding);
  // The names of the anomalies are what `knownFailures` takes.
  const meaning = (finding.pattern.contract && violationOf(finding)?.because) ?? statusMeaning(status);
  const page = pageOf(finding, paths);
  const blocks = blocksOf(finding, suite);
  const lines = [
    ...blocks.flatMap((block) => (blocks.length > 1 ? ['', ...block] : block)),
    ...(blocks.length > 1 ? [''] : []),
    ...insideLines(finding, page),
    ...(page === undefined ? [] : [`report  ${page}`]),
  ];
  return [
    '',
    `${chalk[outcomeColors[outcomeOf(status)]](`${statusGlyph(status)} ${finding.pattern.id} ${statusLabel(status)}`)}  ${visible(meaning)}`,
    ...lines.map((line) => line && `     ${line}`),
  ];
}

/** The lines of each entry. Several violations are numbered. */
function blocksOf(finding: Finding, suite: SuiteResult): string[][] {
  const sweep = sweepOf(finding);
  const violations = violationsOf(finding);
  const isViolated = violationOf(finding) !== undefined;
  const ofViolations = violations.map((entry, index) => {
    const isHeadline = index === 0 && isViolated && sweep === undefined;
    const lines = isHeadline ? runDetails(finding, suite, remarksOn(entry)) : violationLines(entry, finding);
    const shrinkage = shrinkageOf(entry, finding);
    if (shrinkage) {
      lines.push(
        `shrunk  to ${shrinkage.size}, from:`,
        `        ${visible(shrinkage.original)}`,
        '        To check a fix, run this last command with --seeds 50, before and after the fix.',
      );
    }
    const heading = `${index + 1} of ${violations.length}: ${entry.anomaly.name}${entry.status === 'known' ? ' (a known failure)' : ''}`;
    return violations.length > 1 ? [heading, ...lines] : lines;
  });
  const open = openPointsOf(finding).map(({ name, text, replay }) => [
    `${name} is inconclusive: ${text}`,
    ...replayLines(replay, finding),
  ]);
  const remarks = sweep === undefined ? [] : pointRemarks(finding, sweep);
  const blocks = [...ofViolations, otherScenarios(finding, violations), ...open, remarks].filter(
    (lines) => lines.length > 0,
  );
  const isExplained = blocks.length > 0 && (isViolated || finding.outcome === 'INCONCLUSIVE');
  return isExplained ? blocks : [runDetails(finding, suite, []), ...blocks];
}

/** Explains the scenarios that failed only with anomalies that another one had too. The cause may be another. */
function otherScenarios(finding: Finding, violations: readonly ViolationEntry[]): string[] {
  if (finding.pattern.contract === undefined) return [];
  return finding.tests
    .filter(({ test, failure }) => failure === 'violation' && !violations.some(({ result }) => result.test === test))
    .flatMap((result) => [
      `Also in \`${result.test.name}\`: ${testSentence(result)}`,
      ...replayLines(testReplay(finding, result, 'fixed'), finding),
    ]);
}

function violationLines(entry: ViolationEntry, finding: Finding): string[] {
  const { id, name, because, comparison, cycle, reproduction = [] } = entry.anomaly;
  const replay = replayLines(entry.replay, finding);
  if (entry.result.sweep === undefined)
    return [
      entry.text,
      ...(cycle ? [cycleText(cycle)] : []),
      ...(entry.reproduction ?? []),
      ...remarksOn(entry),
      ...replay,
    ];
  return [
    because,
    ...reproduction,
    ...(comparison?.remedy ? [`The usual remedy for ${name}: ${comparison.remedy}`] : []),
    ...(id === undefined ? [] : [`finding ${id}`]),
    ...(entry.run.faults === 0 ? ['This happens without faults: the run injected none.'] : []),
    ...diskLines(finding, entry.run, entry.anomaly),
    ...replay,
  ].map(visible);
}

const remarksOn = (entry: ViolationEntry): string[] => [
  ...(isCrash(entry.anomaly) && entry.anomaly.id !== undefined ? [`finding ${entry.anomaly.id}`] : []),
  ...(entry.reproduction === undefined ? outageLines(entry.run.history, entry.anomaly) : []),
  // The heading has the number of trials with each failure.
  ...repeatLines(entry).slice(entry.result.search === undefined ? 0 : 1),
];

const replayLines = (replay: string | undefined, { world }: Finding): string[] =>
  replay === undefined ? [] : [`${world === 'process' ? 'rerun ' : 'replay'}  ${visible(replay)}`];

function runDetails(finding: Finding, suite: SuiteResult, remarks: readonly string[]): string[] {
  const shrunk = findingShrunk(finding);
  const isOfContract = finding.pattern.contract !== undefined && violationOf(finding) !== undefined;
  return [
    ...(isOfContract ? contractLines(finding, suite) : testLines(finding, suite)),
    ...remarks,
    ...replayLines(findingReplay(finding), finding),
    ...(shrunk === undefined ? [] : [`shrunk  to ${shrunk.size}:`, `        ${shrunk.replay}`]),
  ];
}

/** Only the decisive scenario: the list of results has the others, and the page has the advice. */
function contractLines(finding: Finding, suite: SuiteResult): string[] {
  const hasSteps = violationsOf(finding)[0]?.reproduction !== undefined;
  const situation = hasSteps ? undefined : findingSituation(finding, suite);
  return [findingSentence(finding), situation ?? [], proofLines(finding)].flat();
}

function testLines(finding: Finding, suite: SuiteResult): string[] {
  const isNamed = finding.tests.length > 1 || hasPairs(finding);
  const reasons = finding.tests
    .filter(({ outcome }) => outcome !== 'PASS')
    .flatMap((result) => [
      `${isNamed ? `${result.test.name}: ` : ''}${visible(result.because)}`,
      ...cycleLines(violationCycle(result)),
    ]);
  if (violationOf(finding) === undefined) return reasons;
  return [
    reasons,
    findingSentence(finding),
    findingBlame(finding, suite) ?? [],
    violationsOf(finding)[0]?.reproduction ?? [],
  ].flat();
}
