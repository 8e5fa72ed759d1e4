/** The short form of the table of costs. */

import { counted } from '../../harness/core/measure/format.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { wrap } from '../terminal/wrap.ts';
import { visible } from '../text.ts';
import { adviceItems } from './advice.ts';
import { type Cell, type CostRow, costRows, costsOfServices, type ServiceCosts } from './table.ts';

const shortRows = 8;
const heads = ['', 'times', 'lost', 'stale', 'no writes', 'median', 'no reads'];

export const costLines = (findings: readonly Finding[], isVerbose: boolean): string[] =>
  costsOfServices(findings).flatMap((service) => linesOf(service, isVerbose));

function linesOf({ target, world, costs }: ServiceCosts, isVerbose: boolean): string[] {
  const all = costRows(costs).filter(
    ({ cells: [times, ...others] }) => times?.text || others.some(({ worst }) => worst),
  );
  const rows = isVerbose || all.length <= shortRows + 1 ? all : all.slice(0, shortRows);
  const more = rows.length < all.length ? ` The report has ${counted(all.length - rows.length, 'more row')}.` : '';
  const clock = world === 'sim' ? 'simulated' : 'real';
  const legend = `The lost writes and stale reads that were noticed, and the longest ${clock} time without service. After + stands how much longer it may have been.${more}`;
  return [
    '',
    `What each fault cost ${visible(target)}`,
    ...aligned([heads, ...rows.map(cellsOf)]),
    ...wrap('  ', legend, 98),
    ...adviceLines(target, costs),
  ];
}

function adviceLines(target: string, costs: ServiceCosts['costs']): string[] {
  const lines = adviceItems(costs).flatMap(({ heading, paragraphs }) => [
    ...wrap('  ', heading, 98),
    ...paragraphs.flatMap((paragraph) => wrap('    - ', paragraph, 98)),
  ]);
  return lines.length === 0 ? [] : ['', `What governs that in ${visible(target)}`, ...lines];
}

function cellsOf({ label, cells }: CostRow): string[] {
  const [times, lost, stale, noWrites, median, noReads] = cells;
  return [visible(label), ...[times, lost, stale, noWrites, median, noReads].map(cellText)];
}

export const cellText = (cell: Cell | undefined): string =>
  cell?.margin === undefined ? (cell?.text ?? '') : `${cell.text} ${cell.margin}`;

function aligned(rows: readonly (readonly string[])[]): string[] {
  const widths = heads.map((_, column) => Math.max(...rows.map((cells) => cells[column]?.length ?? 0)));
  const padded = (text: string, column: number): string =>
    column === 0 ? text.padEnd(widths[column] ?? 0) : text.padStart(widths[column] ?? 0);
  return rows.map((cells) => `  ${cells.map(padded).join('  ')}`.trimEnd());
}
