/** Draws a failure on one time axis: the steps on top, and below them a lane for each node. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { truncate } from '#harness/core/measure/format';
import type { Bar, Lane } from '#reports/search/lanes';
import type { CaseTrace } from '#reports/search/trace';
import { timestampText } from '#reports/text';
import { type StretchedAxis, stretchedAxis } from '#reports/timeline/stretched-axis';
import { type Moment, timeId } from './moments.ts';

interface Props {
  readonly trace: CaseTrace;
  readonly moment: Moment;
  readonly width: number;
  choose(id: string): void;
}

interface Pointed {
  readonly clientX: number;
  readonly currentTarget: { getBoundingClientRect(): { readonly left: number } };
  readonly target: { closest(selector: string): { getAttribute(name: string): string | null } | null };
}

/** All in pixels. `margin` is the room at each end of the axis. */
const size = { character: 6.7, line: 20, bar: 16, head: 34, gap: 10, margin: 16, badge: 22, tick: 76, key: 8 };

export function Timeline({ trace, moment, width, choose }: Props): VNode {
  const namesWidth = Math.min(width / 4, 12 + 8 * Math.max(5, ...trace.lanes.map(({ name }) => name.length)));
  const { axis, height, names, drawing } = useMemo(() => layOut(trace, width - namesWidth), [trace, width]);
  const cursor = axis.x(moment.at);
  const point = ({ clientX, currentTarget, target }: Pointed): void => {
    const x = clientX - currentTarget.getBoundingClientRect().left - size.margin;
    choose(target.closest('[data-row]')?.getAttribute('data-row') ?? timeId(axis.timeAt(x)));
  };
  const press = (event: { key: string; preventDefault(): void }): void => {
    const x = { ArrowLeft: cursor - size.key, ArrowRight: cursor + size.key, Home: 0, End: axis.width }[event.key];
    if (x === undefined) return;
    event.preventDefault();
    choose(timeId(axis.timeAt(x)));
  };
  return html`<div class="chart">
      <svg class="names" width=${namesWidth} height=${height} aria-hidden="true">${names}</svg>
      <div class="track" role="slider" tabindex="0" aria-label="Time" onKeyDown=${press} aria-valuetext=${timestampText(moment.at)}
        aria-valuemin=${trace.from / 1e9} aria-valuemax=${trace.to / 1e9} aria-valuenow=${moment.at / 1e9}>
        <svg width=${axis.width + 2 * size.margin} height=${height} onClick=${point} aria-hidden="true">
          <g transform=${`translate(${size.margin})`}>${drawing}
            <path class="cursor" d=${`M${cursor},${size.head - 6}V${height - size.line}`} /></g></svg></div></div>
    <p class="hint">Short intervals are stretched${axis.width > width - namesWidth && ', and the timeline scrolls sideways'}. Choose a step or any moment: click it, or press <kbd>↑</kbd> <kbd>↓</kbd> in the list and <kbd>←</kbd> <kbd>→</kbd> on the timeline.</p>` as unknown as VNode;
}

function layOut({ from, to, rows, lanes }: CaseTrace, room: number) {
  const ends = lanes.flatMap(({ roles, bars }) => [...roles, ...bars]).flatMap((bar) => [bar.from, bar.to]);
  const times = [from, to, ...rows.map(({ at }) => at), ...ends.filter((at) => from < at && at < to)];
  const steps = rows.filter(({ kind }) => kind === 'step' || kind === 'end');
  const axis = stretchedAxis(times, Math.max(Math.floor(room) - 2 * size.margin, steps.length * size.badge));
  let bottom = size.head;
  const placed = lanes.map((lane) => {
    const top = bottom;
    const { lines, shapes } = laneOf(lane, axis);
    bottom += lines * size.line + size.gap;
    return { name: lane.name, top, shapes };
  });
  const names = [{ name: 'steps', top: -2 }, ...placed].map(
    ({ name, top }, position) => html`<text class=${position === 0 ? 'quiet' : 'strong'} y=${top + 19}>${name}</text>`,
  );
  const rule = (y: number): unknown =>
    html`<path class="rule" d=${`M${-size.margin},${y}H${axis.width + size.margin}`} />`;
  const drawing = html`${stepsOf(steps, axis, bottom)}${rule(bottom)}${ticksOf(axis, bottom)}
    ${placed.map(({ top, shapes }) => html`${rule(top)}<g transform=${`translate(0,${top + 7})`}>${shapes}</g>`)}`;
  return { axis, height: bottom + size.line, names, drawing };
}

/** Steps that are close move apart, and a line leads from each to its time. */
function stepsOf(steps: CaseTrace['rows'], axis: StretchedAxis, bottom: number): unknown[] {
  const places: number[] = [];
  for (const [position, { at }] of steps.entries()) {
    const latest = axis.width - (steps.length - 1 - position) * size.badge;
    places.push(Math.min(latest, Math.max(axis.x(at), (places.at(-1) ?? -size.badge) + size.badge)));
  }
  return steps.map(
    ({ id, at, mark, isWrong }, position) => html`<g class=${isWrong ? 'pin wrong' : 'pin'}>
      <path d=${`M${places[position]},22L${axis.x(at)},${size.head - 2}V${bottom}`} />
      <g data-row=${id}><circle cx=${places[position]} cy="13" r="10" /><text x=${places[position]} y="17" textLength=${mark.length > 2 ? 16 : undefined} lengthAdjust="spacingAndGlyphs">${mark}</text></g></g>`,
  );
}

function ticksOf(axis: StretchedAxis, y: number): unknown[] {
  let last = -size.tick;
  return axis.moments.flatMap((at, position) => {
    const x = axis.x(at);
    const edge = position === 0 ? 'first' : position === axis.moments.length - 1 ? 'last' : '';
    if (edge === '' && (x - last < size.tick || axis.width - x < size.tick)) return [];
    last = x;
    const shift = { first: -size.margin, last: size.margin, '': 0 }[edge];
    return html`<path class="axis" d=${`M${x},${y}v4`} /><text class=${`tick ${edge}`} x=${x + shift} y=${y + 16}>${timestampText(at)}</text>`;
  });
}

/** The roles take the first line. Each other bar takes the first line that has room for it and its label. */
function laneOf({ roles, bars }: Lane, axis: StretchedAxis): { lines: number; shapes: unknown[] } {
  // A restart may take no time, and the next role would cover it.
  const inOrder = roles.toSorted((a, b) => Number(a.kind === 'down') - Number(b.kind === 'down'));
  const shapes = inOrder.map((bar) => {
    const { left, length } = extentOf(bar, axis);
    const room = Math.floor((length - 8) / size.character);
    return shapeOf(bar, { left, length, line: 0, label: room < 4 ? '' : truncate(bar.label, room), labelAt: left + 5 });
  });
  const taken = roles.length === 0 ? [] : [Number.POSITIVE_INFINITY];
  for (const bar of bars) {
    const { left, length } = extentOf(bar, axis);
    const text = bar.label.length * size.character;
    // Inside the bar, or after it, or before it, or else across its start.
    const [inside, after, before] = [left + 5, left + length + 4, left - text - 4];
    const across = Math.max(-size.margin, Math.min(inside, axis.width + size.margin - text));
    const labelAt = text + 10 <= length ? inside : after + text <= axis.width ? after : before >= 0 ? before : across;
    const free = taken.findIndex((end) => end <= Math.min(left, labelAt));
    const line = free < 0 ? taken.length : free;
    taken[line] = Math.max(left + length, labelAt + text + 6);
    shapes.push(shapeOf(bar, { left, length, line, label: bar.label, labelAt }));
  }
  return { lines: Math.max(1, taken.length), shapes };
}

/** A bar that goes on beyond the axis runs into its margin. */
function extentOf({ from, to }: Bar, { x, moments, width }: StretchedAxis): { left: number; length: number } {
  const left = from < (moments[0] ?? 0) ? -size.margin : x(from);
  const right = to > (moments.at(-1) ?? 0) ? width + size.margin : x(to);
  return { left, length: Math.max(4, right - left) };
}

interface Place {
  readonly left: number;
  readonly length: number;
  readonly line: number;
  readonly label: string;
  readonly labelAt: number;
}

const shapeOf = (bar: Bar, { left, length, line, label, labelAt }: Place): unknown =>
  html`<g class=${`bar ${bar.kind}`} data-row=${bar.row}>${bar.label && html`<title>${bar.label}</title>`}
    <rect x=${left} y=${line * size.line} width=${length} height=${size.bar} rx="3" />
    <text x=${labelAt} y=${line * size.line + 12}>${label}</text></g>`;
