/** Fits what led to an anomaly into a few rows, by putting entries that are alike into one. */

import { formatCount, truncate } from '../../harness/core/measure/format.ts';
import type { Interval } from '../../harness/core/measure/phases.ts';
import type { History } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { visible } from '../text.ts';
import { type Entry, entriesOf } from './entries.ts';
import { type Folding, fold, foldings, type Group, withWholeSeriesWrong } from './fold.ts';

export interface Row extends Pick<Entry, 'kind' | 'text' | 'outcome'> {
  /** 0, or 1 more than that of the row that made these requests. */
  readonly depth: number;
  readonly result: string;
  /** One for each entry, in order of their start. */
  readonly bars: readonly Interval[];
  readonly isWrong: boolean;
  /** The index of its first operation. */
  readonly operation?: number;
}

export interface Waterfall {
  readonly rows: readonly Row[];
  /** The number of rows that did not fit. */
  readonly leftOut: number;
}

const maxText = 160;
const maxValues = 3;

export function waterfallOf(history: History, anomaly: Anomaly, maxRows: number): Waterfall {
  const entries = withWholeSeriesWrong(entriesOf(history, anomaly));
  for (const folding of foldings) {
    const rows = rowsOf(entries, folding, 0);
    if (rows.length <= maxRows) return { rows, leftOut: 0 };
  }
  const all = rowsOf(entries, 'sort', 0);
  const kept = mostTelling(all, anomaly, maxRows);
  return { rows: all.filter((row) => kept.has(row)), leftOut: all.length - kept.size };
}

/** The violation, the rest of its proof, and then what surrounds it. */
const ranks = { wrong: 0, cited: 1, operation: 2, fault: 2, request: 2, node: 3 };

function rankOf({ isWrong, operation, kind }: Row, anomaly: Anomaly): number {
  if (isWrong) return ranks.wrong;
  if (operation !== undefined && anomaly.operations.includes(operation)) return ranks.cited;
  return ranks[kind];
}

/** The rows with the lowest ranks. Among equals, the later ones. */
function mostTelling(rows: readonly Row[], anomaly: Anomaly, count: number): ReadonlySet<Row> {
  let parent = { rank: 0, position: 0 };
  const ranked = rows.map((row, position) => {
    if (row.depth === 0) parent = { rank: rankOf(row, anomaly), position };
    // A request never outranks its operation. Only the first one comes before other operations of the proof.
    const rank = position <= parent.position + 1 ? parent.rank : Math.max(parent.rank, ranks.request);
    return { row, rank, position: parent.position };
  });
  const best = ranked.sort((a, b) => a.rank - b.rank || b.position - a.position);
  // An operation that is cut off from its requests would seem to have made none.
  const isCutOff = best[count - 1]?.row.depth === 0 && best[count]?.position === best[count - 1]?.position;
  return new Set(best.slice(0, isCutOff ? count - 1 : count).map(({ row }) => row));
}

function rowsOf(entries: readonly Entry[], folding: Folding, depth: number): Row[] {
  return fold(entries, folding).flatMap((group) => {
    const children = group.flatMap((entry) => entry.children ?? []).sort((a, b) => a.from - b.from);
    // The requests of several operations have no order that is worth showing.
    const inner = group.length > 1 && folding === 'series' ? 'alike' : folding;
    return [rowOf(group, depth), ...rowsOf(children, inner, depth + 1)];
  });
}

function rowOf(group: Group, depth: number): Row {
  const [{ kind, outcome, operation, isWrong = false }] = group;
  return {
    kind,
    depth,
    text: visible(truncate(textOf(group), maxText)),
    result: visible(truncate(resultOf(group), maxText)),
    bars: group.map(({ from, to }) => ({ from, to })),
    isWrong,
    ...defined({ outcome, operation: operation?.index }),
  };
}

/** The end of `→ 5; no request to db`. */
const noRequestRemark = /; no request to .*$/;

/** Many values are counted, or they would push a remark such as "no request" out of sight. */
function resultOf(group: Group): string {
  const results = distinct(group.map(({ result }) => result));
  if (results.length <= maxValues || group[0].outcome !== 'ok' || group[0].kind !== 'operation')
    return results.join(', ');
  const remarks = distinct(results.map((result) => noRequestRemark.exec(result)?.[0] ?? ''));
  return remarks.length === 1 ? `→ ${formatCount(results.length)} different values${remarks[0]}` : results.join(', ');
}

/** `#3 write k1 5 at n1`, or `12 × write k1 at n1, n2 (4 at once)` */
function textOf(group: Group): string {
  const [{ kind, operation }] = group;
  const text = withNodes(commonText(group), group);
  if (group.length === 1) return operation === undefined ? text : `#${operation.index} ${text}`;
  if (kind === 'fault') return `${text} (${formatCount(group.length)} faults)`;
  const peak = mostAtOnce(group);
  return `${formatCount(group.length)} × ${text}${peak > 1 ? ` (${formatCount(peak)} at once)` : ''}`;
}

function withNodes(text: string, group: Group): string {
  const nodes = distinct(group.map(({ node }) => node))
    .sort()
    .join(', ');
  if (nodes === '') return text;
  return group[0].kind === 'request' ? `${nodes} → ${text}` : `${text} at ${nodes}`;
}

function commonText(group: Group): string {
  const [{ kind, sort }] = group;
  const texts = distinct(group.map(({ text }) => text));
  if (texts.length === 1 || kind === 'fault') return texts.join('; ');
  const keys = distinct(group.map(({ operation }) => operation?.key));
  return keys.length === 1 ? `${sort} ${keys[0]}` : sort;
}

const distinct = (texts: readonly (string | undefined)[]): string[] => [
  ...new Set(texts.flatMap((text) => text ?? [])),
];

function mostAtOnce(intervals: readonly Interval[]): number {
  const changes = intervals.flatMap(({ from, to }) => [
    { at: from, by: 1 },
    { at: to, by: -1 },
  ]);
  let [open, most] = [0, 0];
  for (const { by } of changes.sort((a, b) => a.at - b.at || a.by - b.by)) {
    open += by;
    most = Math.max(most, open);
  }
  return most;
}
