/**
 * Draws the excerpt as an SVG timeline: a lane per node, a lane per client with a box for each operation, and faults as hatched
 * bands behind them.
 *
 * Nothing depends on colour alone: an `ok` box is solid, a `fail` box is dashed, an `info` box has a jagged right edge, and a
 * violation is bold and has a cross.
 */

import { sumBy } from 'es-toolkit';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { truncate } from '#harness/core/measure/format';
import type { Fault, Nanos, Operation } from '#harness/core/model/types';
import { type Focus, membershipText, rowsText, stepsText } from '../../gist.ts';
import { faultText, requestText, resultText, timestampText } from '../../text.ts';
import { type Axis, orderAxis, timeAxis } from '../../timeline/axes.ts';
import { markLabel, type NodeLane, type Span } from '../../timeline/node-lanes.ts';
import {
  band,
  characterWidth,
  frame,
  hatch,
  laneLabelWidth,
  markWidth,
  momentLine,
  nodeLane,
  timeScale,
} from './picture.ts';

export interface Moment {
  readonly at: Nanos;
  readonly label: string;
  readonly kind: 'anomaly' | 'signal' | 'divergence';
}

export interface LanesProps {
  /** A prefix that keeps SVG ids unique within the page. */
  readonly id: string;
  readonly label: string;
  readonly axis: 'order' | 'time';
  readonly width: number;
  readonly from: Nanos;
  readonly to: Nanos;
  readonly endedAt: Nanos;
  readonly operations: readonly Operation[];
  /** Indices of the operations to mark as violations. */
  readonly wrong: ReadonlySet<number>;
  /** Selects the part of a long result that is drawn. */
  readonly focus: Focus;
  readonly faults: readonly Fault[];
  readonly nodes: readonly NodeLane[];
  readonly moments: readonly Moment[];
  readonly selected: number | undefined;
  hrefOf(index: number): string;
}

/** Up to this many spans are drawn wide enough for their full labels. */
const fewSpans = 8;
const shortSpanWidth = 54;
const nodeHeight = 30;
const processHeight = 42;
const labelHeight = 20;

/** Maximum lengths of a box's request and result. The first level that fits the width is used. */
type Level = readonly [request: number, answer: number];
const widest: Level = [30, 64];
const levels: readonly Level[] = [widest, [30, 34], [18, 18], [12, 10], [8, 6]];

function boxText(operation: Operation, level: Level, { wrong, focus, operations }: LanesProps): string {
  const steps = stepsText(operation, focus);
  if (steps !== undefined) return `#${operation.index} ${steps}`;
  const isWrong = wrong.has(operation.index);
  // A single violating operation is never shortened to make room for others.
  const [request, answer] = isWrong && wrong.size === 1 ? widest : level;
  const least = isWrong && operation.completion.type !== 'ok' ? 24 : 0; // keep errors long enough to be useful
  const rows = operation.input === null || (isWrong && wrong.size === 1) ? rowsText(operation, focus) : undefined;
  const subject = focus.read?.index === operation.index ? focus.read.text : undefined;
  const gist = subject ?? membershipText(operation, operations, focus) ?? rows;
  return `#${operation.index} ${requestText(operation, request)} ${gist ?? resultText(operation, Math.max(answer, least))}`;
}

const textWidth = (text: string): number => text.length * characterWidth + 14;

export function Lanes(props: LanesProps): VNode {
  const { operations, nodes, faults, moments, axis: kind } = props;
  const end = (operation: Operation): Nanos => operation.returnedAt ?? props.endedAt;
  const processes = [...new Set(operations.map(({ process }) => process))].sort((a, b) => a - b);
  const inside = (at: Nanos): Nanos => Math.min(props.to, Math.max(props.from, at));
  const visible = nodes
    .map((lane) => ({
      ...lane,
      spans: lane.spans
        .filter((span) => span.to >= props.from && span.from <= props.to)
        // Keep a span that starts at the very end visible.
        .map((span) => ({ ...span, from: inside(span.from), to: Math.max(inside(span.to), inside(span.from) + 1) })),
    }))
    .map((lane) => ({ ...lane, marks: lane.marks.filter(({ at }) => at >= props.from && at <= props.to).slice(0, 40) }))
    .filter((lane) => lane.spans.length > 0 || lane.marks.length > 0)
    .slice(0, 9);
  const spans = visible.flatMap((lane) => lane.spans);
  const spanWidth = ({ label }: Span): number =>
    spans.length <= fewSpans ? label.length * characterWidth + 10 : shortSpanWidth;
  const picture = Math.max(260, props.width - laneLabelWidth);
  const hasSpace = operations.length === 0 || visible.flatMap(({ marks }) => marks).length === 1;
  const named = visible.flatMap(({ marks }) => namedMarks(marks, props.to, hasSpace ? picture : 0));
  const others = [
    ...moments.map(({ at }) => at),
    ...faults.flatMap((fault) => [fault.from, ...(fault.until === undefined ? [] : [fault.until])]),
    props.from,
    props.to,
  ];
  const ordered = (level: Level): Axis =>
    orderAxis(
      [
        ...operations.map((operation) => ({
          from: operation.calledAt,
          to: end(operation),
          width: textWidth(boxText(operation, level, props)) + (props.wrong.has(operation.index) ? 14 : 0),
        })),
        ...spans.map((span) => ({ from: span.from, to: span.to, width: spanWidth(span) })),
        ...named,
      ],
      others,
      picture - 12,
    );
  const tried = levels.map((level) => ({ level, axis: ordered(level) }));
  const fitting =
    tried.find(({ axis }) => Math.round(axis.width) + 12 <= picture) ?? (tried.at(-1) as (typeof tried)[number]);
  const level = fitting.level;
  const axis = kind === 'time' ? timeAxis(props.from, props.to, picture - 12) : fitting.axis;
  const labels = placeLabels(faults, moments, axis);
  const top = (labels.rows + 1) * labelHeight;
  const height = top + visible.length * nodeHeight + processes.length * processHeight + 24;
  const width = Math.ceil(axis.width) + 12;
  const processTop = (process: number): number =>
    top + visible.length * nodeHeight + processes.indexOf(process) * processHeight;
  const bottom = height - 24;
  return frame(
    props.label,
    width,
    height,
    html`
      ${visible.map((lane, row) => html`<text x="0" y=${top + row * nodeHeight + 19}>${truncate(lane.label, 12)}</text>`)}
      ${processes.map((process) => {
        const contacted = new Set(
          operations.filter((operation) => operation.process === process).map(({ node }) => node),
        );
        return html`<text x="0" y=${processTop(process) + 18}>client ${process}</text>
          <text x="0" y=${processTop(process) + 33} class="quiet">at ${truncate([...contacted].join(', '), 9)}</text>`;
      })}`,
    html`
        ${hatch(`${props.id}-hatch`)}
        ${faults.map((fault) => band(fault, axis, top - 4, bottom, props.to, `${props.id}-hatch`))}
        ${visible.map((_, row) => rule(top + row * nodeHeight, width))}
        ${processes.map((process) => rule(processTop(process), width))}
        ${labels.placed.map(
          ({ text, x, row, kind: of }) =>
            html`<text x=${x + 4} y=${row * labelHeight + 15} class=${`band-label ${of}`}>${text}</text>`,
        )}
        ${moments.map((moment) => momentLine(axis.x(moment.at), labels.below(moment.label), bottom, moment.kind))}
        ${visible.map((lane, row) => nodeLane(lane, axis, top + row * nodeHeight, nodeHeight - 4))}
        ${operations.map((operation) => box(operation, boxText(operation, level, props), axis, processTop(operation.process), props))}
        ${timeScale(axis, bottom)}`,
  );
}

const rule = (y: number, width: number): unknown => html`<line x1="0" x2=${width} y1=${y} y2=${y} class="rule" />`;

/** Reserves room for each event's label, up to the next event. Returns nothing unless all labels fit. */
function namedMarks(marks: NodeLane['marks'], end: Nanos, space: number): { from: Nanos; to: Nanos; width: number }[] {
  const boxes = marks.map((mark, position) => ({
    from: mark.at,
    to: marks[position + 1]?.at ?? end,
    width: markWidth(markLabel(mark)),
  }));
  return sumBy(boxes, ({ width }) => width) <= space ? boxes.filter(({ from, to }) => from < to) : [];
}

interface Label {
  readonly text: string;
  readonly x: number;
  readonly row: number;
  readonly kind: string;
}

/** Puts each label above the lanes, in the first row in which it overlaps no other. */
function placeLabels(
  faults: readonly Fault[],
  moments: readonly Moment[],
  axis: Axis,
): { placed: Label[]; rows: number; below(text: string): number } {
  const longest = Math.max(40, Math.floor(axis.width / characterWidth) - 4);
  const wanted = [
    ...faults.map((fault) => {
      const failed = fault.struck.some((evidence) => !evidence.took) ? ' (did not take effect)' : '';
      return { text: truncate(`▨ ${faultText(fault)}${failed}`, longest), x: axis.x(fault.from), kind: 'fault' };
    }),
    ...moments.map(({ at, label, kind }) => ({ text: truncate(label, longest), x: axis.x(at), kind: kind as string })),
  ].sort((a, b) => a.x - b.x);
  const ends: number[] = [];
  const placed = wanted.map(({ text, x, kind }) => {
    const width = text.length * characterWidth + 10;
    const left = Math.max(0, Math.min(x, axis.width - width));
    let row = ends.findIndex((end) => end <= left);
    if (row < 0) row = ends.length;
    ends[row] = left + width;
    return { text, x: left, row, kind };
  });
  // A marker line starts below its own label, so that it does not cross it.
  const below = (text: string): number =>
    ((placed.find((label) => label.text === truncate(text, longest))?.row ?? 0) + 1) * labelHeight;
  return { placed, rows: ends.length, below };
}

function box(operation: Operation, text: string, axis: Axis, y: number, props: LanesProps): unknown {
  const x = axis.x(operation.calledAt);
  const width = Math.max(5, axis.x(operation.returnedAt ?? props.endedAt) - x);
  const wrong = props.wrong.has(operation.index);
  const fits = textWidth(text) + (wrong ? 14 : 0) <= width + 2;
  const classes = [
    'box',
    operation.completion.type,
    wrong ? 'invalid' : '',
    props.selected === operation.index ? 'selected' : '',
  ];
  const [top, height] = [y + 7, processHeight - 14];
  return html`<a href=${`#${props.hrefOf(operation.index)}`} class=${classes.filter(Boolean).join(' ')}
      aria-label=${`${wrong ? 'violation: ' : ''}operation ${operation.index}, client ${operation.process} at ${operation.node}: ${requestText(operation)} ${resultText(operation)}`}>
    <title>#${operation.index} ${requestText(operation)} ${resultText(operation)} · ${timestampText(operation.calledAt)}</title>
    <path d=${outline(operation, x, top, width, height)} class="shape" />
    ${fits ? html`<text x=${x + (wrong ? 20 : 7)} y=${top + 18}>${text}</text>` : null}
    ${wrong && width > 16 ? html`<path class="cross" d=${`M${x + 7},${top + 9} l9,10 m0,-10 l-9,10`} />` : null}
  </a>`;
}

/** An operation's box. The right edge is jagged if the outcome is unknown. */
function outline({ completion }: Operation, x: number, y: number, width: number, height: number): string {
  if (completion.type !== 'info') return `M${x},${y} h${width} v${height} h${-width} z`;
  const tooth = Math.min(6, width / 2);
  const step = height / 4;
  const teeth = `l${-tooth},${step} l${tooth},${step} `.repeat(2);
  return `M${x},${y} h${width} ${teeth}h${-width} z`;
}
