/** The result of `pitchpole crash <service>`, which is also the format of `--json`, and its text for the terminal. */
import { Chalk } from 'chalk';
import type { Context } from '../../controller/context.ts';
import { type CallFault, callFaults, stubFaults } from '../../harness/core/faults/cluster.ts';
import { formatCount } from '../../harness/core/measure/format.ts';
import type { Validity } from '../../harness/core/model/verdict.ts';
import { relativePath } from '../../harness/core/util/shell.ts';
import type { Coverage } from '../../harness/service/crash/coverage.ts';
import { durationText, plural, visible } from '../../reports/text.ts';

export interface PointOutcome {
  readonly id: string;
  readonly action: string;
  readonly call: string;
  readonly fault: CallFault;
  readonly window: string;
  readonly outcome: 'PASS' | 'FAIL' | 'INCONCLUSIVE' | 'SKIPPED';
  readonly because?: string;
  /** What each injection was seen to hit. */
  readonly evidence?: readonly string[];
  readonly milliseconds?: number;
}

export interface Violation {
  readonly anomaly: string;
  readonly because: string;
  /** Null if no fault is to blame. */
  readonly point: string | null;
  readonly replay: string;
}

/** One start of the containers. */
export interface RunSummary {
  readonly valid: Validity;
  readonly faults: number;
  readonly violations: readonly Violation[];
  readonly doubts: readonly string[];
  readonly history: string;
  readonly report: string;
}

/** What was tried, and what was left out. */
export interface Sweep {
  /** Some points were not tried, or calls that may matter have none. */
  readonly partial: boolean;
  readonly points: readonly PointOutcome[];
  /** Of the last start of the service. Null if the test ended during discovery. */
  readonly calls: Coverage | null;
  /** How long late effects were watched for after the last point. */
  readonly watchedMilliseconds: number;
  /** What was seen but has no points. */
  readonly notes: readonly string[];
}

export interface CrashResult extends Sweep {
  readonly service: string;
  readonly seed: number;
  readonly outcome: 'PASS' | 'FAIL' | 'INCONCLUSIVE';
  readonly milliseconds: number;
  readonly runs: readonly RunSummary[];
}

const glyphs = { PASS: '✓', FAIL: '✕', INCONCLUSIVE: '?', SKIPPED: '-' } as const;
const colors = { PASS: 'green', FAIL: 'red', INCONCLUSIVE: 'yellow', SKIPPED: 'dim' } as const;
const columnWidth = 13;

export function crashText({ stdout, folder }: Context, result: CrashResult): string {
  const { service, outcome, points, notes, runs, milliseconds } = result;
  const chalk = new Chalk({ level: stdout.colors });
  const paint = (kind: PointOutcome['outcome'], text: string): string => chalk[colors[kind]](text);
  const width = Math.max(0, ...points.flatMap(({ action, call }) => [action.length, visible(call).length + 2]));
  const table = [...new Set(points.map(({ action }) => action))].flatMap((action) => {
    const own = points.filter((point) => point.action === action);
    const faults = [...callFaults, ...stubFaults.filter((fault) => own.some((point) => point.fault === fault))];
    const rows = [...new Set(own.map(({ call }) => call))].map((call) => {
      const cells = faults.map((fault) => {
        const kinds = own.filter((point) => point.call === call && point.fault === fault).map((point) => point.outcome);
        return (
          kinds.map((kind) => paint(kind, glyphs[kind])).join('') + ' '.repeat(Math.max(1, columnWidth - kinds.length))
        );
      });
      return ` ${`  ${visible(call)}`.padEnd(width)}  ${cells.join('')}`.trimEnd();
    });
    const heading = ` ${action.padEnd(width)}  ${faults.map((fault) => fault.padEnd(columnWidth)).join('')}`;
    return ['', chalk.bold(heading.trimEnd()), ...rows];
  });
  const details = runs.flatMap(({ violations, doubts, faults, report }) => [
    ...violations
      .filter(({ point }, index) => violations.findIndex((other) => other.point === point) === index)
      .flatMap(({ because, replay }) => [
        `     ${visible(because)}`,
        ...(faults === 0 ? ['     This happens without faults: the run injected none.'] : []),
        `     ${chalk.dim('replay')}  ${visible(replay)}`,
      ]),
    ...doubts.map((doubt) => `     ${visible(doubt)}`),
    `     ${chalk.dim('report')}  ${relativePath(report, folder)}`,
  ]);
  const label = outcome === 'PASS' && result.partial ? 'PASS (partial)' : outcome;
  const hasMore = outcome === 'FAIL' && runs.length === 1 && points.some((point) => point.outcome === 'SKIPPED');
  return [
    ...table,
    ...notes
      .filter((note) => !runs.some(({ doubts }) => doubts.includes(note)))
      .map((note) => chalk.dim(`   ${visible(note)}`)),
    '',
    ` ${paint(outcome, glyphs[outcome])} ${service}  ${paint(outcome, label)}  ${totalsOf(result)} (${durationText(milliseconds * 1e6)})`,
    ...accountOf(result).map((line) => chalk.dim(`     ${line}`)),
    ...details,
    ...(hasMore ? ['', chalk.dim(' Add --keep-going to try the remaining points after a failure.')] : []),
    '',
  ].join('\n');
}

/** For the report. */
export const sweepText = (sweep: Sweep): string =>
  [`${totalsOf(sweep)}.`, ...accountOf(sweep), ...sweep.notes.map((note) => `${note}.`)].join(' ');

function totalsOf({ points }: Sweep): string {
  const words = { FAIL: 'failed', INCONCLUSIVE: 'inconclusive', PASS: 'passed', SKIPPED: 'not tried' };
  const counts = Object.entries(words).flatMap(([kind, text]) => {
    const found = points.filter(({ outcome }) => outcome === kind).length;
    return found === 0 ? [] : [`${found} ${text}`];
  });
  return points.length === 0 ? 'no point was tried' : `${plural(points.length, 'point')}: ${counts.join(', ')}`;
}

function accountOf({ calls, watchedMilliseconds: watched }: Sweep): readonly string[] {
  if (calls === null) return [];
  const counts = [
    `${formatCount(calls.withPoints)} with points`,
    `${formatCount(calls.background)} in the background`,
    `${formatCount(calls.reads)} for the invariants`,
    `${formatCount(calls.leftOut)} left out`,
  ];
  return [
    `Recorded ${plural(calls.recorded, 'call')}: ${counts.join(', ')}.`,
    ...(watched === 0 ? [] : [`Watched ${durationText(watched * 1e6)} for late effects.`]),
  ];
}
