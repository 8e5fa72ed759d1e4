/** What the terminal shows of a test of points: a table for each action, and each violation with its own replay command. */

import type { ChalkInstance } from 'chalk';
import { callFaults } from '../harness/core/faults/cluster.ts';
import type { Finding, RunResult, TestResult } from '../harness/core/model/finding.ts';
import { type PointResult, pointTotals, type Sweep } from '../harness/core/test/points.ts';
import { distinctViolations } from './blame.ts';
import { coverageText } from './partial.ts';
import { pointReplay } from './replay-command.ts';
import { outcomeColors, outcomeGlyphs } from './status.ts';
import { visible } from './text.ts';

const minColumnWidth = 13;

/** A row for each call and a column for each fault, followed by what has no points. A listing has only the IDs. */
export function pointTables({ points, notes, isListing }: Sweep, chalk: ChalkInstance, isBrief = false): string[] {
  const remarks = [...notes.map((note) => chalk.dim(`   ${visible(note)}`)), ...(notes.length > 0 ? [''] : [])];
  if (isListing) return [...points.map(({ id }) => visible(id)).sort(), '', ...remarks];
  if (isBrief) return remarks;
  const width = Math.max(0, ...points.flatMap(({ action, call }) => [action.length, visible(call).length + 2]));
  const tables = [...new Set(points.map(({ action }) => action))].flatMap((action) => {
    const own = points.filter((point) => point.action === action);
    const used = own.map(({ fault }) => fault);
    const faults = [...new Set([...callFaults.filter((fault) => used.includes(fault)), ...used])];
    const columnWidth = Math.max(minColumnWidth, ...faults.map((fault) => fault.length + 2));
    const cellOf = (found: readonly PointResult[]): string =>
      found.map(({ outcome }) => chalk[outcomeColors[outcome]](outcomeGlyphs[outcome])).join('') +
      ' '.repeat(Math.max(1, columnWidth - found.length));
    const rows = [...new Set(own.map(({ call }) => call))].map((call) => {
      const cells = faults.map((fault) => cellOf(own.filter((point) => point.call === call && point.fault === fault)));
      return ` ${`  ${visible(call)}`.padEnd(width)}  ${cells.join('')}`.trimEnd();
    });
    const heading = ` ${action.padEnd(width)}  ${faults.map((fault) => fault.padEnd(columnWidth)).join('')}`;
    return [chalk.bold(heading.trimEnd()), ...rows, ''];
  });
  return [...tables, ...remarks];
}

/** How many points were tried, and the notes. Empty for a test without points. */
export const pointSummary = ({ tests }: Finding): readonly string[] =>
  tests.flatMap(({ sweep, outcome }) =>
    sweep
      ? [
          `${pointTotals(sweep)}${sweep.partial ? ` (partial): ${coverageText([sweep], outcome === 'FAIL')}` : ''}`,
          ...sweep.notes,
        ]
      : [],
  );

/** Why a run without a violation is inconclusive. */
export function doubtsOf({ valid, verdicts, doubts }: RunResult): string[] {
  const undecided = verdicts.filter((verdict) => verdict.valid === 'unknown' && verdict.checker !== 'coverage');
  return valid === 'invalid' ? [] : [...doubts, ...undecided.map(({ summary }) => summary)];
}

/** The distinct violations of each point, and the reasons why a run is inconclusive. */
export function pointDetails(finding: Finding, { runs, points }: NonNullable<TestResult['sweep']>): string[] {
  const details = runs.flatMap((run) => {
    const { seed, valid, faults } = run;
    if (valid !== 'invalid')
      return doubtsOf(run).filter((doubt) => runs.find((one) => doubtsOf(one).includes(doubt)) === run);
    const anomalies = distinctViolations(run).map(([first]) => first);
    return [...new Set(anomalies.map(({ point }) => point))].flatMap((point) => [
      ...anomalies
        .filter((anomaly) => anomaly.point === point)
        .flatMap(({ because, id, name, comparison }) => [
          because,
          ...(comparison?.remedy ? [`The usual remedy for ${name}: ${comparison.remedy}`] : []),
          ...(id === undefined ? [] : [`finding ${id}`]),
        ]),
      ...(faults === 0 ? ['This happens without faults: the run injected none.'] : []),
      `replay  ${pointReplay(finding, seed, point)}`,
    ]);
  });
  const hasMore =
    finding.outcome === 'FAIL' && runs.length === 1 && points.some(({ outcome }) => outcome === 'SKIPPED');
  // The doubts of a run that failed are not among its details.
  const open = finding.outcome === 'FAIL' ? points.filter(({ outcome }) => outcome === 'INCONCLUSIVE') : [];
  return [
    ...details,
    ...open.map(({ id, because }) => `${id} is inconclusive: ${because}`),
    ...(hasMore ? ['Add --keep-going to try the remaining points after a failure.'] : []),
  ].map(visible);
}
