/** The results of a suite, as Markdown that is also readable in a terminal. */
import type { Options } from './options.ts';
import type { Piece } from './pieces.ts';
import { totalEstimate } from './plan.ts';
import { fileOf, type Result, readResult } from './results.ts';

interface ReportOptions extends Pick<Options, 'suite' | 'seed'> {
  readonly folder: string;
  readonly commit: string;
}

export function conclusionOf(pieces: readonly Piece[], folder: string): 'passed' | 'failed' | 'incomplete' {
  const statuses = pieces.map((piece) => readResult(folder, piece)?.status);
  if (statuses.includes('failed')) return 'failed';
  const isComplete = statuses.length > 0 && statuses.every((status) => status === 'passed');
  return isComplete ? 'passed' : 'incomplete';
}

export function formatReport(pieces: readonly Piece[], { suite, seed, folder, commit }: ReportOptions): string {
  const resultOf = (piece: Piece): Result | undefined => readResult(folder, piece);
  const withStatus = (status?: Result['status']): Piece[] =>
    pieces.filter((piece) => resultOf(piece)?.status === status);
  const passed = withStatus('passed');
  const failed = withStatus('failed');
  const notRun = withStatus(undefined);
  const onOtherCommits = passed.filter((piece) => resultOf(piece)?.commit !== commit);
  const counts = [
    `${passed.length} passed (${onOtherCommits.length} of them on another commit)`,
    `${failed.length} failed`,
    `${withStatus('skipped').length} skipped`,
    `${notRun.length} not run (estimate: ${clock(totalEstimate(notRun))})`,
  ];
  const sameSeed = seed === undefined ? '' : ` --seed ${seed}`;
  const howToRepeat = (piece: Piece): string =>
    `- \`npm run test:${suite} -- ${piece.name}${sameSeed}\`, log in \`${fileOf(folder, piece, 'log')}\``;
  const rows = pieces.map((piece) => rowOf(piece, resultOf(piece)));
  return [
    `# test:${suite} on ${commit}: ${conclusionOf(pieces, folder)}`,
    table(['Piece', 'Result', 'Commit', 'Estimate', 'Actual'], rows),
    // The failures come last, where a terminal shows them.
    ...section('Skipped', withStatus('skipped').map(howToRepeat)),
    ...section('Failed', failed.map(howToRepeat)),
    `${counts.join(', ')}.\n`,
  ].join('\n\n');
}

export function describeResult(result: Result | undefined): string {
  if (result === undefined) return 'not run';
  return result.reason === undefined ? result.status : `${result.status} (${result.reason})`;
}

/** `h:mm:ss` */
export function clock(seconds: number): string {
  const whole = Math.round(seconds);
  const twoDigits = (count: number): string => String(Math.floor(count) % 60).padStart(2, '0');
  return `${Math.floor(whole / 3600)}:${twoDigits(whole / 60)}:${twoDigits(whole)}`;
}

function rowOf({ name, estimate }: Piece, result: Result | undefined): string[] {
  const actual = result === undefined ? '' : clock(result.seconds);
  return [name, describeResult(result), result?.commit ?? '', clock(estimate), actual];
}

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`## ${title}`, lines.join('\n')];

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((title, column) => Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)));
  return [head, widths.map((width) => '-'.repeat(width)), ...rows]
    .map((row) => `| ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |`)
    .join('\n');
}
