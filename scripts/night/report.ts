/** The night's report: as data for `report.json`, and as Markdown that is also readable in a terminal. */
import { defined } from '../../harness/core/util/defined.ts';
import { type Plan, type PlanOptions, stageOf, totalEstimate } from './plan.ts';
import type { Outcome } from './run.ts';

export interface Report {
  readonly date: string;
  readonly shard: string;
  /** `incomplete` if the night was interrupted, or if it tested nothing. */
  readonly result: 'passed' | 'failed' | 'incomplete';
  readonly seconds: number;
  readonly budgetSeconds?: number;
  readonly nightsPerCycle: number;
  readonly pieces: readonly PieceReport[];
  /** The pieces that belong to another night or shard. */
  readonly elsewhere: readonly { readonly name: string; readonly date: string; readonly shard: number }[];
}

interface PieceReport {
  readonly name: string;
  readonly status: Outcome['status'];
  readonly reason?: string;
  readonly estimateSeconds: number;
  readonly seconds?: number;
  readonly log?: string;
  /** Repeats the piece with the same seeds. */
  readonly command: string;
}

export const millisecondsPerDay = 86_400_000;
export const dateOf = (day: number): string => new Date(day * millisecondsPerDay).toISOString().slice(0, 10);

/** `h:mm:ss` */
export function clock(seconds: number): string {
  const whole = Math.round(seconds);
  const twoDigits = (count: number): string => String(Math.floor(count) % 60).padStart(2, '0');
  return `${Math.floor(whole / 3600)}:${twoDigits(whole / 60)}:${twoDigits(whole)}`;
}

const toSeconds = (milliseconds: number): number => Math.round(milliseconds / 1000);

export function createReport(
  plan: Plan,
  { day, budget, shard }: PlanOptions,
  outcomes: readonly Outcome[],
  { took, wasInterrupted }: { readonly took: number; readonly wasInterrupted: boolean },
): Report {
  const hasFailed = outcomes.some(({ status }) => status === 'failed');
  // The setup counts as work only if nothing else was planned.
  const work = outcomes.filter(({ piece }) => piece.schedule !== 'setup');
  const hasPassed = (work.length > 0 ? work : outcomes).some(({ status }) => status === 'passed');
  return {
    date: dateOf(day),
    shard: `${shard.index}/${shard.count}`,
    result: hasFailed ? 'failed' : hasPassed && !wasInterrupted ? 'passed' : 'incomplete',
    seconds: toSeconds(took),
    ...defined({ budgetSeconds: Number.isFinite(budget) ? toSeconds(budget) : undefined }),
    nightsPerCycle: plan.nights,
    pieces: outcomes.map(({ piece, status, reason, took, log }) => ({
      name: piece.name,
      status,
      estimateSeconds: toSeconds(piece.estimate),
      ...defined({ reason, seconds: took === undefined ? undefined : toSeconds(took), log }),
      command: `npm run test:night -- ${piece.name} --date ${dateOf(day)}`,
    })),
    elsewhere: plan.others
      .toSorted((a, b) => a.inNights - b.inNights || a.shard - b.shard)
      .map(({ piece, inNights, shard }) => ({ name: piece.name, date: dateOf(day + inNights), shard })),
  };
}

export function formatReport(report: Report): string {
  const { date, shard, result, seconds, budgetSeconds, pieces } = report;
  const withStatus = (status: Outcome['status']) => pieces.filter((piece) => piece.status === status);
  const counts = (['passed', 'failed', 'skipped', 'postponed'] as const).map(
    (status) => `${withStatus(status).length} ${status}`,
  );
  const rows = pieces.map((piece) => [
    piece.name,
    piece.reason === undefined ? piece.status : `${piece.status} (${piece.reason})`,
    clock(piece.estimateSeconds),
    piece.seconds === undefined ? '' : clock(piece.seconds),
  ]);
  const details = ({ name, reason, command, log }: PieceReport): string =>
    `- **${name}**: ${reason}\n  - Run it: \`${command}\`${log === undefined ? '' : `\n  - Log: \`${log}\``}`;
  const ofBudget = budgetSeconds === undefined ? '' : ` of ${clock(budgetSeconds)}`;
  return [
    `# Nightly suite, ${date}${shard === '1/1' ? '' : `, shard ${shard}`}: ${result}`,
    table(['Piece', 'Result', 'Estimate', 'Actual'], rows),
    ...section('Left for other nights and shards', describeElsewhere(report)),
    ...section('Planned, but not completed', [...withStatus('skipped'), ...withStatus('postponed')].map(details)),
    // The failures come last, where a terminal shows them.
    ...section('Failed', withStatus('failed').map(details)),
    `${counts.join(', ')} in ${clock(seconds)}${ofBudget}.\n`,
  ].join('\n\n');
}

export function formatPlan({ nights, tonight, others }: Plan, day: number): string {
  const rows = tonight.map(({ name, schedule, estimate }) => [name, schedule, clock(estimate / 1000)]);
  const stages = [...new Set(others.map(({ piece }) => stageOf(piece)))].sort();
  const rest = `\n${others.length} more pieces run on other nights or shards (${stages.join(', ')}). ${cycleOf(nights)}`;
  return [
    `# Plan for ${dateOf(day)}`,
    table(['Piece', 'Schedule', 'Estimate'], rows),
    `Estimated time: ${clock(totalEstimate(tonight) / 1000)}.${others.length === 0 ? '' : rest}\n`,
  ].join('\n\n');
}

const cycleOf = (nights: number): string =>
  nights === 1 ? 'Every piece runs every night.' : `Every piece runs once in ${nights} nights.`;

function describeElsewhere({ elsewhere, shard: own, nightsPerCycle }: Report): string[] {
  const groups = new Map<string, string[]>();
  for (const { name, date, shard } of elsewhere) {
    const when = own === '1/1' ? date : `${date}, shard ${shard}`;
    groups.set(when, [...(groups.get(when) ?? []), name]);
  }
  const lines = [...groups].map(([when, names]) => `- ${when}: ${names.sort().join(', ')}`);
  return lines.length === 0 ? [] : [`${cycleOf(nightsPerCycle)}\n`, ...lines];
}

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`## ${title}`, lines.join('\n')];

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((title, column) => Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)));
  return [head, widths.map((width) => '-'.repeat(width)), ...rows]
    .map((row) => `| ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |`)
    .join('\n');
}
