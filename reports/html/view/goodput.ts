/**
 * Goodput over time, a row a variant: how many calls came, and how many of them were answered; when the trigger was there, and how long
 * after its end all went well again. An overload that outlives its trigger is seen at a glance.
 */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { formatCount } from '../../../harness/core/measure/format.ts';
import type { Outcome } from '../../../harness/core/measure/series.ts';
import type { Fault, History, Nanos } from '../../../harness/core/model/types.ts';
import type { FlawPage } from '../../model.ts';
import { outcomesOf, type RunPage } from '../../run-page.ts';
import { type Axis, timeAxis } from '../../summary.ts';
import { durationText, momentText } from '../../text.ts';
import { band, bandLabels, characterWidth, frame, hatch, laneLabelWidth, momentLine, timeScale } from './picture.ts';
import { Table } from './table.ts';

type Shown = RunPage & { readonly history: History };

const rowHeight = 132;
const barsHeight = 78;
const step: Nanos = 500_000_000;

interface Row {
  readonly run: Shown;
  readonly faults: readonly Fault[];
  /** When the last fault was gone. */
  readonly gone: Nanos;
  readonly bins: readonly { readonly due: number; readonly answered: number }[];
  /** When all went well again after it. */
  readonly back: Nanos | undefined;
  readonly loadEnd: Nanos;
}

/** Where goodput was what a checker looked at, and there was a trigger. */
function rowsOf(flaw: FlawPage): readonly Row[] {
  return [flaw.flawed, flaw.fixed].flatMap((run): Row[] => {
    if (run?.history === undefined || !run.verdicts.some(({ checker }) => checker === 'goodput')) return [];
    const faults = run.history.faults.filter(({ skipped, until }) => skipped === undefined && until !== undefined);
    if (faults.length === 0) return [];
    const calls = outcomesOf(run);
    const loadEnd = calls.reduce((latest, { calledAt }) => Math.max(latest, calledAt), 0);
    const gone = Math.max(...faults.map(({ until = 0 }) => until));
    const back = backAt(calls, gone, loadEnd);
    return [{ run: run as Shown, faults, gone, bins: binned(calls, loadEnd), back, loadEnd }];
  });
}

/** The first moment from which on nine of ten calls are answered, in the next second and to the end: a short dip later is no relapse. */
function backAt(calls: readonly Outcome[], gone: Nanos, end: Nanos): Nanos | undefined {
  const isServed = (from: Nanos, to: Nanos): boolean => {
    const some = calls.filter(({ calledAt }) => calledAt >= from && calledAt < to);
    return some.length > 0 && some.filter(({ completion }) => completion.type === 'ok').length >= 0.9 * some.length;
  };
  for (let at = gone; at < end; at += second / 10) {
    if (isServed(at, at + second) && isServed(at, end)) return at;
  }
  return undefined;
}

const second: Nanos = 1_000_000_000;

/** By when they were called, so that what was answered is always a part of what came. */
function binned(calls: readonly Outcome[], end: Nanos): Row['bins'] {
  const bins = Array.from({ length: Math.max(1, Math.floor(end / step)) }, () => ({ due: 0, answered: 0 }));
  for (const { calledAt, completion } of calls) {
    const bin = bins[Math.floor(calledAt / step)];
    if (bin === undefined) continue;
    bin.due++;
    if (completion.type === 'ok') bin.answered++;
  }
  return bins;
}

export function Goodput({ flaw, place, width }: { flaw: FlawPage; place: number; width: number }): VNode | null {
  const rows = useMemo(() => rowsOf(flaw), [flaw]);
  if (rows.length === 0) return null;
  const end = Math.max(...rows.map(({ loadEnd }) => loadEnd));
  const axis = timeAxis(0, end, Math.max(300, width - laneLabelWidth) - 12);
  const peak = Math.max(1, ...rows.flatMap(({ bins }) => bins.map(({ due }) => due)));
  const bottom = rows.length * rowHeight;
  const pattern = `goodput-hatch-${place}`;
  const names = rows.map(
    ({ run }, row) => html`<text x="0" y=${row * rowHeight + 18} class="strong">${run.name}</text>
      <text x="0" y=${(row + 1) * rowHeight - barsHeight + 4} class="quiet">${formatCount((peak * 1e9) / step)}/s</text>
      <text x="0" y=${(row + 1) * rowHeight - 12} class="quiet">0</text>`,
  );
  const picture = html`${hatch(pattern)}${rows.map((row, index) => plot(row, index * rowHeight, axis, peak, pattern))}${timeScale(axis, bottom)}`;
  return html`<section class="goodput"><h3>Goodput</h3>
    ${rows.map((row) => html`<p>${sentenceOf(row)}</p>`)}
    ${frame(`Calls a second, and how many of them were answered. ${rows.map(sentenceOf).join(' ')}`, axis.width + 12, bottom + 24, names, picture)}
    <p class="key"><span><svg width="26" height="14" aria-hidden="true"><g class="bars"><path class="ok" d="M2,1 h22 v12 h-22 z" /></g></svg> answered</span>
      <span><svg width="26" height="14" aria-hidden="true"><path class="lost" d="M2,1 h22 v12 h-22 z" /></svg> called and not answered</span>
      <span><svg width="26" height="14" aria-hidden="true"><path class="hatch-stroke" d="M2,13 l12,-12 M9,13 l12,-12 M16,13 l8,-8" /></svg> trigger</span></p>
    <details><summary>Show as table</summary><${Table} label="Goodput" heads=${['from', ...rows.flatMap(({ run }) => [`${run.name}: called`, 'answered'])]}>
      ${rows[0]?.bins.map(
        (_, bin) => html`<tr><td class="number">${momentText(bin * step)}</td>
        ${rows.map(({ bins }) => html`<td class="number">${bins[bin]?.due ?? '–'}</td><td class="number">${bins[bin]?.answered ?? '–'}</td>`)}</tr>`,
      )}<//></details>
  </section>` as VNode;
}

function sentenceOf({ run, gone, back, loadEnd }: Row): string {
  const begin = `The ${run.name}: the trigger was gone after ${durationText(gone)}, and goodput was`;
  if (back === undefined) return `${begin} still down when the load ended, ${durationText(loadEnd - gone)} later.`;
  return back <= gone ? `${begin} there at once.` : `${begin} back ${durationText(back - gone)} later.`;
}

function plot(row: Row, top: number, axis: Axis, peak: number, pattern: string): unknown {
  const { faults, gone, back, bins, loadEnd } = row;
  const floor = top + rowHeight - 10;
  const bars = (count: (bin: Row['bins'][number]) => number): string =>
    bins
      .map((bin, place) => {
        const [from, to] = [round(axis.x(place * step)), round(axis.x((place + 1) * step))];
        const height = round((count(bin) / peak) * barsHeight);
        return `M${from},${floor} v${-height} H${to} v${height} z`;
      })
      .join('');
  const until = back ?? loadEnd;
  const text =
    back === undefined
      ? `down for ${durationText(loadEnd - gone)}`
      : back <= gone
        ? 'there at once'
        : `back after ${durationText(back - gone)}`;
  const lines = top + rowHeight - barsHeight - 20;
  const x = Math.max(0, Math.min(axis.x(gone) + 6, axis.width - text.length * characterWidth - 8));
  return html`<g>
    <path class="lost" d=${bars(({ due }) => due)} /><g class="bars"><path class="ok" d=${bars(({ answered }) => answered)} /></g>
    ${faults.map((fault) => band(fault, axis, lines, floor, loadEnd, pattern))}
    ${bandLabels(faults, axis, top + 15)}
    ${momentLine(axis.x(gone), lines - 12, floor, back === undefined ? 'anomaly' : '')}
    <path class=${`span-line${back === undefined ? ' anomaly' : ''}`} d=${`M${axis.x(gone)},${lines} H${Math.max(axis.x(gone) + 2, axis.x(until))}`} />
    <text x=${x} y=${lines - 4} class=${`band-label${back === undefined ? ' anomaly' : ''}`}>${text}</text>
    <line x1="0" x2=${axis.width} y1=${floor} y2=${floor} class="axis" />
  </g>`;
}

/** A tenth of a pixel is enough, and makes small pages. */
const round = (length: number): number => Math.round(length * 10) / 10;
