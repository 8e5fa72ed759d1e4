/** The result of `pitchpole crash <service>`, which is also the format of `--json`, and its text for the terminal. */
import { Chalk } from 'chalk';
import { type CallFault, callFaults } from '../../harness/core/faults/cluster.ts';
import type { Validity } from '../../harness/core/model/verdict.ts';
import { relativePath } from '../../harness/core/util/shell.ts';
import { durationText, plural, visible } from '../../reports/text.ts';
import type { Context } from '../context.ts';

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

export interface CrashResult {
  readonly service: string;
  readonly seed: number;
  readonly outcome: 'PASS' | 'FAIL' | 'INCONCLUSIVE';
  readonly milliseconds: number;
  readonly points: readonly PointOutcome[];
  /** What was seen but has no points. */
  readonly notes: readonly string[];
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
    const rows = [...new Set(own.map(({ call }) => call))].map((call) => {
      const cells = callFaults.map((fault) => {
        const kinds = own.filter((point) => point.call === call && point.fault === fault).map((point) => point.outcome);
        return (
          kinds.map((kind) => paint(kind, glyphs[kind])).join('') + ' '.repeat(Math.max(1, columnWidth - kinds.length))
        );
      });
      return ` ${`  ${visible(call)}`.padEnd(width)}  ${cells.join('')}`.trimEnd();
    });
    const heading = ` ${action.padEnd(width)}  ${callFaults.map((fault) => fault.padEnd(columnWidth)).join('')}`;
    return ['', chalk.bold(heading.trimEnd()), ...rows];
  });
  const count = (kind: PointOutcome['outcome'], text: string): string[] => {
    const found = points.filter((point) => point.outcome === kind).length;
    return found === 0 ? [] : [`${found} ${text}`];
  };
  const counts = [
    ...count('FAIL', 'failed'),
    ...count('INCONCLUSIVE', 'inconclusive'),
    ...count('PASS', 'passed'),
    ...count('SKIPPED', 'not tried'),
  ];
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
  const totals = points.length === 0 ? 'no point was tried' : `${plural(points.length, 'point')}: ${counts.join(', ')}`;
  const hasMore = outcome === 'FAIL' && runs.length === 1 && points.some((point) => point.outcome === 'SKIPPED');
  return [
    ...table,
    ...notes.map((note) => chalk.dim(`   ${visible(note)}`)),
    '',
    ` ${paint(outcome, glyphs[outcome])} ${service}  ${paint(outcome, outcome)}  ${totals} (${durationText(milliseconds * 1e6)})`,
    ...details,
    ...(hasMore ? ['', chalk.dim(' Add --keep-going to try the remaining points after a failure.')] : []),
    '',
  ].join('\n');
}
