/** What the terminal says about each failure after the list of results. */
import type { ChalkInstance } from 'chalk';
import type { Finding, SuiteResult } from '../harness/core/model/finding.ts';
import { proofLines } from './contract.ts';
import {
  displayStatus,
  findingBlame,
  findingReplay,
  findingSentence,
  findingShrunk,
  findingSituation,
  hasPairs,
  otherViolations,
  pageOf,
  sweepOf,
  violationCycle,
  violationOf,
} from './model.ts';
import { pointDetails } from './points.ts';
import { outcomeColors, outcomeOf, statusGlyph, statusLabel, statusMeaning } from './status.ts';
import { cycleLines, visible } from './text.ts';

/** What failed and why, with the replay command and the path of the report. */
export function failureDetails(
  finding: Finding,
  suite: SuiteResult,
  paths: readonly string[],
  chalk: ChalkInstance,
): string[] {
  const status = displayStatus(finding);
  const sweep = finding.outcome === 'ERROR' ? undefined : sweepOf(finding);
  const points = sweep === undefined ? [] : pointDetails(finding, sweep);
  // The names of the anomalies are what `knownFailures` takes.
  const meaning = (finding.pattern.contract && violationOf(finding)?.because) ?? statusMeaning(status);
  const page = pageOf(finding, paths);
  const lines = [
    ...(points.length > 0 ? points : runDetails(finding, suite)),
    ...(page === undefined ? [] : [`report  ${page}`]),
  ];
  return [
    '',
    `${chalk[outcomeColors[outcomeOf(status)]](`${statusGlyph(status)} ${finding.pattern.id} ${statusLabel(status)}`)}  ${visible(meaning)}`,
    ...lines.map((line) => `     ${line}`),
  ];
}

function runDetails(finding: Finding, suite: SuiteResult): string[] {
  const replay = findingReplay(finding);
  const shrunk = findingShrunk(finding);
  const isOfContract = finding.pattern.contract !== undefined && violationOf(finding) !== undefined;
  return [
    ...(isOfContract ? contractLines(finding, suite) : testLines(finding, suite)),
    ...(replay === undefined ? [] : [`${finding.world === 'process' ? 'rerun ' : 'replay'}  ${replay}`]),
    ...(shrunk === undefined ? [] : [`shrunk  to ${shrunk.size}:`, `        ${shrunk.replay}`]),
  ];
}

/** Only the decisive scenario: the list of results has the others, and the page has the advice. */
const contractLines = (finding: Finding, suite: SuiteResult): string[] =>
  [
    findingSentence(finding),
    findingSituation(finding, suite) ?? [],
    proofLines(finding),
    otherViolations(finding),
  ].flat();

function testLines(finding: Finding, suite: SuiteResult): string[] {
  const isNamed = finding.tests.length > 1 || hasPairs(finding);
  const reasons = finding.tests
    .filter(({ outcome }) => outcome !== 'PASS')
    .flatMap((result) => [
      `${isNamed ? `${result.test.name}: ` : ''}${visible(result.because)}`,
      ...cycleLines(violationCycle(result)),
    ]);
  if (violationOf(finding) === undefined) return reasons;
  return [reasons, findingSentence(finding), findingBlame(finding, suite) ?? [], otherViolations(finding)].flat();
}
