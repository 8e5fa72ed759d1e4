/**
 * Plots goodput over time for each variant: requests sent and succeeded, the trigger, and the time to recover. This shows a
 * metastable failure, an overload that persists after its trigger.
 */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { formatCount } from '#harness/core/measure/format';
import type { Outcome } from '#harness/core/measure/series';
import type { Fault, History, Nanos } from '#harness/core/model/types';
import type { FlawPage } from '../../finding-page.ts';
import { outcomesOf, type RunPage } from '../../run-page.ts';
import { durationText, timestampText } from '../../text.ts';
import { type Axis, timeAxis } from '../../timeline/axes.ts';
import { bars, barsKey } from './bars.ts';
import { band, bandLabels, characterWidth, frame, hatch, laneLabelWidth, momentLine, timeScale } from './picture.ts';
import { Table } from './table.ts';

type Shown = RunPage & { readonly history: History };

const rowHeight = 132;
const barsHeight = 78;
const step: Nanos = 500_000_000;

interface Row {
  readonly run: Shown;
  readonly faults: readonly Fault[];
  /** When the last fault ended. */
  readonly triggerEnd: Nanos;
  readonly bins: readonly { readonly sent: number; readonly succeeded: number }[];
  /** When goodput recovered. */
  readonly recoveredAt: Nanos | undefined;
  readonly loadEnd: Nanos;
}

/** One row per run that has a goodput verdict and a trigger. */
function rowsOf(flaw: FlawPage): readonly Row[] {
  return [flaw.buggy, flaw.fixed].flatMap((run): Row[] => {
    if (run?.history === undefined || !run.verdicts.some(({ checker }) => checker === 'goodput')) return [];
    const faults = run.history.faults.filter(({ skipped, until }) => skipped === undefined && until !== undefined);
    if (faults.length === 0) return [];
    const calls = outcomesOf(run);
    const loadEnd = calls.reduce((latest, { calledAt }) => Math.max(latest, calledAt), 0);
    const triggerEnd = Math.max(...faults.map(({ until = 0 }) => until));
    const recoveredAt = recoveryTime(calls, triggerEnd, loadEnd);
    return [{ run: run as Shown, faults, triggerEnd, bins: binned(calls, loadEnd), recoveredAt, loadEnd }];
  });
}

/** The first time from which 90% of requests succeed, both in the next second and until the end. This tolerates a brief dip. */
function recoveryTime(calls: readonly Outcome[], triggerEnd: Nanos, end: Nanos): Nanos | undefined {
  const isHealthy = (from: Nanos, to: Nanos): boolean => {
    const sent = calls.filter(({ calledAt }) => calledAt >= from && calledAt < to);
    return sent.length > 0 && sent.filter(({ completion }) => completion.type === 'ok').length >= 0.9 * sent.length;
  };
  for (let at = triggerEnd; at < end; at += second / 10) {
    if (isHealthy(at, at + second) && isHealthy(at, end)) return at;
  }
  return undefined;
}

const second: Nanos = 1_000_000_000;

/** Bins by invocation time, so that a bin's successes never exceed its requests. */
function binned(calls: readonly Outcome[], end: Nanos): Row['bins'] {
  const bins = Array.from({ length: Math.max(1, Math.floor(end / step)) }, () => ({ sent: 0, succeeded: 0 }));
  for (const { calledAt, completion } of calls) {
    const bin = bins[Math.floor(calledAt / step)];
    if (bin === undefined) continue;
    bin.sent++;
    if (completion.type === 'ok') bin.succeeded++;
  }
  return bins;
}

export function Goodput({ flaw, position, width }: { flaw: FlawPage; position: number; width: number }): VNode | null {
  const rows = useMemo(() => rowsOf(flaw), [flaw]);
  if (rows.length === 0) return null;
  const end = Math.max(...rows.map(({ loadEnd }) => loadEnd));
  const axis = timeAxis(0, end, Math.max(300, width - laneLabelWidth) - 12);
  const peak = Math.max(1, ...rows.flatMap(({ bins }) => bins.map(({ sent }) => sent)));
  const bottom = rows.length * rowHeight;
  const pattern = `goodput-hatch-${position}`;
  const names = rows.map(
    ({ run }, row) => html`<text x="0" y=${row * rowHeight + 18} class="strong">${run.name}</text>
      <text x="0" y=${(row + 1) * rowHeight - barsHeight + 4} class="quiet">${formatCount((peak * 1e9) / step)}/s</text>
      <text x="0" y=${(row + 1) * rowHeight - 12} class="quiet">0</text>`,
  );
  const picture = html`${hatch(pattern)}${rows.map((row, index) => plot(row, index * rowHeight, axis, peak, pattern))}${timeScale(axis, bottom)}`;
  return html`<section class="goodput"><h3>Goodput</h3>
    ${rows.map((row) => html`<p>${sentenceOf(row)}</p>`)}
    ${frame(`Requests and successes per second. ${rows.map(sentenceOf).join(' ')}`, axis.width + 12, bottom + 24, names, picture)}
    ${barsKey('trigger')}
    <details><summary>Show as table</summary><${Table} label="Goodput" heads=${['from', ...rows.flatMap(({ run }) => [`${run.name}: sent`, 'succeeded'])]}>
      ${rows[0]?.bins.map(
        (_, bin) => html`<tr><td class="number">${timestampText(bin * step)}</td>
        ${rows.map(({ bins }) => html`<td class="number">${bins[bin]?.sent ?? '–'}</td><td class="number">${bins[bin]?.succeeded ?? '–'}</td>`)}</tr>`,
      )}<//></details>
  </section>` as VNode;
}

function sentenceOf({ run, triggerEnd, recoveredAt, loadEnd }: Row): string {
  const prefix = `In the ${run.name}, the trigger ended at ${durationText(triggerEnd)} and goodput`;
  if (recoveredAt === undefined)
    return `${prefix} had not recovered when the load ended, ${durationText(loadEnd - triggerEnd)} later.`;
  return recoveredAt <= triggerEnd
    ? `${prefix} recovered immediately.`
    : `${prefix} recovered ${durationText(recoveredAt - triggerEnd)} later.`;
}

function plot(row: Row, top: number, axis: Axis, peak: number, pattern: string): unknown {
  const { faults, triggerEnd, recoveredAt, bins, loadEnd } = row;
  const floor = top + rowHeight - 10;
  const until = recoveredAt ?? loadEnd;
  const text =
    recoveredAt === undefined
      ? `down for ${durationText(loadEnd - triggerEnd)}`
      : recoveredAt <= triggerEnd
        ? 'recovered immediately'
        : `recovered after ${durationText(recoveredAt - triggerEnd)}`;
  const lines = top + rowHeight - barsHeight - 20;
  const x = Math.max(0, Math.min(axis.x(triggerEnd) + 6, axis.width - text.length * characterWidth - 8));
  return html`<g>
    ${bars(bins, step, axis, floor, barsHeight / peak)}
    ${faults.map((fault) => band(fault, axis, lines, floor, loadEnd, pattern))}
    ${bandLabels(faults, axis, top + 15)}
    ${momentLine(axis.x(triggerEnd), lines - 12, floor, recoveredAt === undefined ? 'anomaly' : '')}
    <path class=${`span-line${recoveredAt === undefined ? ' anomaly' : ''}`} d=${`M${axis.x(triggerEnd)},${lines} H${Math.max(axis.x(triggerEnd) + 2, axis.x(until))}`} />
    <text x=${x} y=${lines - 4} class=${`band-label${recoveredAt === undefined ? ' anomaly' : ''}`}>${text}</text>
    <line x1="0" x2=${axis.width} y1=${floor} y2=${floor} class="axis" />
  </g>`;
}
