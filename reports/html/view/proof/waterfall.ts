/** Draws what led to a contract's violation as a browser draws its requests: a row for each, with a bar on a common axis. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted } from '#harness/core/measure/format';
import type { Interval } from '#harness/core/measure/phases';
import type { Nanos } from '#harness/core/model/types';
import { durationText, timestampText } from '#reports/text';
import type { Row, Waterfall } from '#reports/waterfall/rows';
import type { ViewState } from '../state.ts';

interface Props extends Pick<ViewState, 'axis' | 'selected'> {
  readonly waterfall: Waterfall;
  /** When the violation showed. */
  readonly at: Nanos | undefined;
  hrefOf(index: number): string;
}

/** In percent of the axis. */
const leastWidth = 0.8;

export function WaterfallPicture({ waterfall: { rows, leftOut }, at, axis, selected, hrefOf }: Props): VNode {
  const bars = rows.flatMap((row) => row.bars);
  const x = positionsOf([...bars.flatMap(({ from, to }) => [from, to]), ...(at === undefined ? [] : [at])], axis);
  const moment =
    at !== undefined &&
    !rows.some(({ isWrong }) => isWrong) &&
    html`<line class="moment anomaly" x1=${`${x(at)}%`} x2=${`${x(at)}%`} y2="100%" />`;
  const rowOf = (row: Row): unknown => {
    const { kind, depth, text, result, operation, isWrong, outcome } = row;
    const classes = [kind, isWrong && 'wrong', operation !== undefined && operation === selected && 'chosen'];
    const indent = depth > 0 ? `${'  '.repeat(depth)}↳ ` : '';
    const mark = indent + (isWrong ? '✕ ' : kind === 'fault' ? '▨ ' : '');
    return html`<tr class=${classes.filter(Boolean).join(' ')}>
      <td class="number">${timestampText(row.bars[0]?.from ?? 0)}</td>
      <td title=${text} colspan=${result === '' ? 2 : 1}>${mark}${operation === undefined ? text : html`<a href=${`#${hrefOf(operation)}`}>${text}</a>`}</td>
      ${result !== '' && html`<td title=${result} class=${outcome}>${result}</td>`}
      <td class="number">${longestText(row.bars)}</td>
      <td><svg class=${outcome ?? kind} aria-hidden="true">${moment}${barsOf(row.bars, x)}</svg></td></tr>`;
  };
  return html`<div class="waterfall" tabindex="0" role="group" aria-label="What led to the violation"><table>
      <thead><tr>${['Start', 'Operation, ↳ its requests, ▨ fault', 'Result', 'Took', axis === 'time' ? 'To scale' : 'In order, not to scale'].map((head) => html`<th scope="col">${head}</th>`)}</tr></thead>
      <tbody>${rows.map(rowOf)}</tbody></table></div>
    <p class="key">Red marks where the violation showed.${rows.some(({ kind }) => kind === 'fault') && ' Gray rows (▨) are the faults around that time, related or not.'}${leftOut > 0 && ` Not shown: ${counted(leftOut, 'more row')}.`}</p>` as unknown as VNode;
}

function longestText(bars: readonly Interval[]): string {
  const longest = bars.reduce((most, { from, to }) => Math.max(most, to - from), 0);
  return longest === 0 ? '' : `${bars.length > 1 ? '≤ ' : ''}${durationText(longest)}`;
}

/** Bars that would cover each other exactly are drawn once. */
function barsOf(bars: readonly Interval[], x: (at: Nanos) => number): unknown[] {
  const distinct = new Map(bars.map((bar) => [`${Math.round(x(bar.from))} ${Math.round(x(bar.to))}`, bar]));
  return [...distinct.values()].map(
    ({ from, to }) =>
      html`<rect x=${`${x(from)}%`} width=${`${Math.max(leastWidth, x(to) - x(from)).toFixed(1)}%`} y="5" height="12" />`,
  );
}

/** In percent. On the order axis, a gap takes the square root of its length, so that milliseconds stay visible beside seconds. */
function positionsOf(moments: readonly Nanos[], axis: ViewState['axis']): (at: Nanos) => number {
  const sorted = [...new Set(moments)].sort((a, b) => a - b);
  const offsets = new Map<Nanos, number>();
  let total = 0;
  for (const [position, at] of sorted.entries()) {
    const gap = at - (sorted[position - 1] ?? at);
    total += axis === 'time' ? gap : Math.sqrt(gap);
    offsets.set(at, total);
  }
  return (at) => Number((((100 - leastWidth) * (offsets.get(at) ?? 0)) / (total || 1)).toFixed(1));
}
