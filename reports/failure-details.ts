/** What the terminal says about each failure after the list of results. */
import type { ChalkInstance } from 'chalk';
import type { Finding, SuiteResult } from '../harness/core/model/finding.ts';
import { proofLines, symptomLines } from './contract.ts';
import {
  displayStatus,
  findingBlame,
  findingReplay,
  findingSentence,
  findingShrunk,
  hasPairs,
  otherViolations,
  pageOf,
  sweepOf,
  violationCycle,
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
  const page = pageOf(finding, paths);
  const lines = [
    ...(points.length > 0 ? points : runDetails(finding, suite)),
    ...(page === undefined ? [] : [`report  ${page}`]),
  ];
  return [
    '',
    `${chalk[outcomeColors[outcomeOf(status)]](`${statusGlyph(status)} ${finding.pattern.id} ${statusLabel(status)}`)}  ${statusMeaning(status)}`,
    ...lines.map((line) => `     ${line}`),
  ];
}

function runDetails(finding: Finding, suite: SuiteResult): string[] {
  const replay = findingReplay(finding);
  const blame = findingBlame(finding, suite);
  const others = otherViolations(finding);
  const shrunk = findingShrunk(finding);
  return [
    ...finding.tests
      .filter(({ outcome }) => outcome !== 'PASS')
      .flatMap((result) => [
        `${finding.tests.length > 1 || hasPairs(finding) ? `${result.test.name}: ` : ''}${visible(result.because)}`,
        ...cycleLines(violationCycle(result)),
      ]),
    ...(blame === undefined && others.length === 0 ? [] : [findingSentence(finding)]),
    ...proofLines(finding),
    ...(blame === undefined ? [] : [blame]),
    ...others,
    ...symptomLines(finding),
    ...(replay === undefined ? [] : [`${finding.world === 'process' ? 'rerun ' : 'replay'}  ${replay}`]),
    ...(shrunk === undefined ? [] : [`shrunk  to ${shrunk.size}:`, `        ${shrunk.replay}`]),
  ];
}
