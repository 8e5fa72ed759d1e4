/** What the terminal shows of a test of points: a table for each action, and what was left open. */

import type { ChalkInstance } from 'chalk';
import { callFaults } from '../../harness/core/faults/cluster.ts';
import { isRecordedStep } from '../../harness/core/model/flow-step.ts';
import { type PointResult, pointTotals, type Sweep } from '../../harness/core/test/points.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import type { Finding, RunResult, TestResult } from '../../targets/catalogue/results.ts';
import { coverageText } from '../partial.ts';
import { outcomeColors, outcomeGlyphs, outcomes } from '../status.ts';
import { visible } from '../text.ts';

const minColumnWidth = 13;
const countWidth = 6;

/** A row for each call and a column for each fault, followed by what has no points. A listing has only the IDs. */
export function pointTables(
  { points, notes, isListing }: Sweep,
  chalk: ChalkInstance,
  isBrief = false,
  isVerbose = false,
): string[] {
  const remarks = [...notes.map((note) => chalk.dim(`   ${visible(note)}`)), ...(notes.length > 0 ? [''] : [])];
  if (isListing) return [...points.map(({ id }) => visible(id)).sort(), '', ...remarks];
  if (isBrief) return remarks;
  // A column for each route of a suite would fit no terminal, and neither would a row for each file operation.
  if (!isVerbose && points.some(({ action, states }) => isRecordedStep(action) || states !== undefined))
    return [...countsByAction(points, chalk), '', ...remarks];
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

/** `✕ 1  ✓ 3  – 12  suite.POST /carts` for each action. */
function countsByAction(points: readonly PointResult[], chalk: ChalkInstance): string[] {
  const used = outcomes.filter((outcome) => points.some((point) => point.outcome === outcome));
  return groupsOf(points, ({ action }) => action).map((own) => {
    const cells = used.map((outcome) => {
      const { length } = own.filter((point) => point.outcome === outcome);
      return chalk[outcomeColors[outcome]](
        (length === 0 ? '' : `${outcomeGlyphs[outcome]} ${length}`).padEnd(countWidth),
      );
    });
    return `   ${cells.join('')}${visible(own[0].action)}`;
  });
}

/** Returns a function that leaves out the notes and sentences that an earlier test of the same service had too. */
export function withoutRepeats(): (finding: Finding) => Finding {
  const seen = new Set<string>();
  return (finding) => {
    const isNew = (line: string): boolean => {
      const key = `${finding.target} ${line}`;
      if (seen.has(key)) return false;
      seen.add(key);
      return true;
    };
    const tests = finding.tests.map((test) => {
      const { sweep } = test;
      return sweep
        ? { ...test, sweep: { ...sweep, notes: sweep.notes.filter(isNew), account: sweep.account.filter(isNew) } }
        : test;
    });
    return { ...finding, tests };
  };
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

/** Why runs are inconclusive, unless a point has the same reason, and how to try more points. */
export function pointRemarks(
  finding: Finding,
  { runs, points, isOutOfTime }: NonNullable<TestResult['sweep']>,
): string[] {
  const ofPoints = points.filter(({ outcome }) => outcome === 'INCONCLUSIVE').flatMap(({ because }) => because ?? []);
  const doubts = [...new Set(runs.flatMap(doubtsOf))].filter(
    (doubt) => !ofPoints.some((because) => doubt.endsWith(because)),
  );
  const hasMore =
    finding.outcome === 'FAIL' &&
    runs.length === 1 &&
    !isOutOfTime &&
    // `crash-states` always goes on.
    points.some(({ outcome, states }) => outcome === 'SKIPPED' && states === undefined);
  return [...doubts, ...(hasMore ? ['Add --keep-going to try the remaining points after a failure.'] : [])].map(
    visible,
  );
}
