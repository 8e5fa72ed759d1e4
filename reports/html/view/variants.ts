/**
 * Compares the two variants on one time axis: node states, operation outcomes, the first divergence, and the switches that
 * differ.
 */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { formatCount, truncate } from '#harness/core/measure/format';
import { type Bin, binsOf } from '#harness/core/measure/series';
import type { History } from '#harness/core/model/types';
import type { FlawPage } from '../../finding-page.ts';
import { outcomesOf, type RunPage } from '../../run-page.ts';
import { durationText, timestampText } from '../../text.ts';
import { type Axis, timeAxis } from '../../timeline/axes.ts';
import { nodeLanes } from '../../timeline/node-lanes.ts';
import { band, bandLabels, frame, hatch, laneLabelWidth, momentLine, nodeLane, timeScale } from './picture.ts';
import { momentsOf } from './summary.ts';
import { Table } from './table.ts';

const laneHeight = 20;
const barsHeight = 56;
const headHeight = 26;

export function VariantTable({ flaw, width }: { flaw: FlawPage; width: number }): VNode {
  const runs = [flaw.buggy, flaw.fixed].filter((run) => run?.history !== undefined) as (RunPage & {
    history: History;
  })[];
  const endedAt = Math.max(0, ...runs.map(({ history }) => history.endedAt));
  const sameSeed = flaw.buggy?.seed === flaw.fixed?.seed;
  return html`<div class="variants">
    ${
      flaw.switches.length === 0
        ? null
        : html`<p>The only difference: ${flaw.about}.</p>
    <${Table} label="Differences between the variants" heads=${['switch', 'buggy', 'fixed']}>
      ${flaw.switches.map(({ name, buggy, fixed }) => html`<tr><td><code>${name}</code></td><td><code>− ${buggy}</code></td><td><code>+ ${fixed}</code></td></tr>`)}<//>`
    }
    <p>${sameSeed ? 'Same seed, same faults. ' : ''}${
      flaw.divergence === undefined
        ? runs.length < 2
          ? ''
          : 'The first divergence is unknown.'
        : `First divergence at ${timestampText(flaw.divergence.at)}: ${flaw.divergence.what}.`
    } <span class="quiet">${flaw.tried}.</span></p>
    ${runs.length === 0 ? html`<p>The histories were not kept.</p>` : html`<${Picture} runs=${runs} endedAt=${endedAt} width=${width} divergence=${flaw.divergence?.at} />`}
  </div>` as VNode;
}

function Picture(props: {
  runs: readonly (RunPage & { history: History })[];
  endedAt: number;
  width: number;
  divergence: number | undefined;
}): VNode {
  const { runs, endedAt, width, divergence } = props;
  const picture = Math.max(300, width - laneLabelWidth);
  const axis = timeAxis(0, endedAt, picture - 12);
  const bins = runs.map((run) => binsOf(outcomesOf(run), endedAt, Math.max(40, Math.floor(picture / 8))));
  const peak = Math.max(1, ...bins.flat().map(({ ok, fail, info }) => ok + fail + info));
  const lanes = runs.map(({ history }) =>
    nodeLanes(history)
      .filter(({ spans, marks }) => spans.length + marks.length > 0)
      .slice(0, 9),
  );
  const heightOf = (row: number): number => headHeight + (lanes[row]?.length ?? 0) * laneHeight + barsHeight + 12;
  const tops = runs.map((_, row) => runs.slice(0, row).reduce((sum, _run, index) => sum + heightOf(index), 0));
  const bottom = runs.reduce((sum, _, index) => sum + heightOf(index), 0);
  const height = bottom + 24;
  const step = bins[0]?.[0] === undefined ? 0 : bins[0][0].to - bins[0][0].from;
  const label = `The ${runs.map(({ name }) => name).join(' and the ')} over ${durationText(endedAt)}`;
  return html`<div>${frame(
    label,
    picture,
    height,
    runs.map(
      ({ name }, row) => html`<text x="0" y=${(tops[row] ?? 0) + 18} class="strong">${name}</text>
        ${lanes[row]?.map(({ label }, lane) => html`<text x="0" y=${(tops[row] ?? 0) + headHeight + lane * laneHeight + 14}>${truncate(label, 12)}</text>`)}
        <text x="0" y=${(tops[row] ?? 0) + heightOf(row) - 34} class="quiet">operations</text>
        <text x="0" y=${(tops[row] ?? 0) + heightOf(row) - 19} class="quiet">per ${durationText(step).replace(/\.0+ /, ' ')}</text>`,
    ),
    html`
        ${hatch('variants-hatch')}
        ${runs.map((run, row) => variantRow(run, tops[row] ?? 0, heightOf(row), axis, lanes[row] ?? [], bins[row] ?? [], peak))}
        ${divergence === undefined ? null : momentLine(axis.x(divergence), 0, bottom, 'divergence')}
        ${timeScale(axis, bottom)}`,
  )}
    <p class="quiet">Solid bars: ok. Hollow: failed. Light: unknown. The tallest bar is ${formatCount(peak)} operations. ${divergence === undefined ? '' : 'Dashed line: first divergence. '}${runs.some(({ anomaly }) => anomaly !== undefined) ? 'Bold line: anomaly.' : ''}${runs.some(({ signal }) => signal !== undefined) ? ' Dotted line: signal.' : ''}</p></div>` as VNode;
}

function variantRow(
  run: RunPage & { history: History },
  top: number,
  height: number,
  axis: Axis,
  lanes: ReturnType<typeof nodeLanes>,
  bins: readonly Bin[],
  peak: number,
): unknown {
  const { history } = run;
  const floor = top + height - 12;
  const scale = (count: number): number => (count / peak) * barsHeight;
  const injected = history.faults.filter(({ skipped }) => skipped === undefined);
  const above = top + headHeight - 6;
  const bars = (from: (bin: Bin) => number, count: (bin: Bin) => number): string =>
    bins
      .filter((bin) => count(bin) > 0)
      .map((bin) => {
        const width = Math.max(1, axis.x(bin.to) - axis.x(bin.from) - 1);
        return `M${axis.x(bin.from)},${floor - scale(from(bin))} h${width} v${-scale(count(bin))} h${-width} z`;
      })
      .join('');
  return html`<g>
    ${injected.map((fault) => band(fault, axis, above, floor, history.endedAt, 'variants-hatch'))}
    ${bandLabels(injected, axis, top + 15)}
    ${lanes.map((lane, row) => nodeLane(lane, axis, top + headHeight + row * laneHeight, laneHeight))}
    <g class="bars"><path class="ok" d=${bars(
      () => 0,
      ({ ok }) => ok,
    )} /><path class="fail" d=${bars(
      ({ ok }) => ok,
      ({ fail }) => fail,
    )} />
      <path class="info" d=${bars(
        ({ ok, fail }) => ok + fail,
        ({ info }) => info,
      )} /></g>
    ${momentsOf(run).map(({ at, kind }) => momentLine(axis.x(at), above, floor, kind))}
    <line x1="0" x2=${axis.width} y1=${floor} y2=${floor} class="axis" />
  </g>`;
}
