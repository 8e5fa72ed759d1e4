/** Plots the requests of the clients above those to each stub, on one scale. */
import { sumBy } from 'es-toolkit';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted, formatCount } from '#harness/core/measure/format';
import { durationText, faultText, timestampText } from '../../text.ts';
import { type Axis, timeAxis } from '../../timeline/axes.ts';
import type { Traffic } from '../../traffic.ts';
import { bars, barsKey } from './bars.ts';
import { band, characterWidth, frame, hatch, laneLabelWidth, timeScale } from './picture.ts';
import { Table } from './table.ts';

const top = 22;
const rowHeight = 88;
const barsHeight = 60;
const fewFaults = 8;
/** In pixels. Farther from its band, a number would be taken for that of another. */
const maxShift = 60;

export function TrafficPlot({
  traffic,
  position,
  width,
}: {
  traffic: Traffic;
  position: number;
  width: number;
}): VNode {
  const { step, faults, rows } = traffic;
  const end = step * (rows[0]?.bins.length ?? 1);
  const axis = timeAxis(0, end, Math.max(300, width - laneLabelWidth) - 12);
  const peak = Math.max(...rows.flatMap(({ bins }) => bins.map(({ sent }) => sent)));
  const floorOf = (row: number): number => top + (row + 1) * rowHeight;
  const bottom = floorOf(rows.length - 1);
  const pattern = `traffic-hatch-${position}`;
  const names = [...new Set(faults.map(faultText))];
  const titles = rows.map(
    ({ name, bins }) =>
      `${counted(
        sumBy(bins, ({ sent }) => sent),
        'request',
      )} ${name}`,
  );
  const scale = rows.map(
    (_, row) =>
      html`<text x="0" y=${floorOf(row) - barsHeight + 10} class="quiet">${formatCount(peak)}</text><text x="0" y=${floorOf(row)} class="quiet">0</text>`,
  );
  const picture = html`${hatch(pattern)}${faults.map((fault) => band(fault, axis, top, bottom, end, pattern))}${faultNumbers(faults, names, axis)}
    ${rows.map(
      ({ bins }, row) => html`${bars(bins, step, axis, floorOf(row), barsHeight / peak)}
        <text x="2" y=${floorOf(row) - barsHeight - 8} class="band-label">${titles[row]}</text>
        <line x1="0" x2=${axis.width} y1=${floorOf(row)} y2=${floorOf(row)} class="axis" />`,
    )}${timeScale(axis, bottom)}`;
  return html`<section class="goodput"><h3>Requests per ${durationText(step)}</h3>
    ${frame(titles.join(', '), axis.width + 12, bottom + 24, scale, picture)}
    ${barsKey('fault')}
    ${names.length > 0 && html`<details open=${names.length <= fewFaults}><summary>Faults by number</summary><ol>${names.map((name) => html`<li>${name}</li>`)}</ol></details>`}
    <details><summary>Show as table</summary><${Table} label="Requests" heads=${['from', ...rows.flatMap(({ name }) => [name, 'succeeded'])]}>
      ${rows[0]?.bins.map(
        (_, bin) => html`<tr><td class="number">${timestampText(bin * step)}</td>
          ${rows.map(({ bins }) => html`<td class="number">${bins[bin]?.sent}</td><td class="number">${bins[bin]?.succeeded}</td>`)}</tr>`,
      )}<//></details>
  </section>` as VNode;
}

/** Names would not fit above short faults. A number moves to the right if the one before it is in the way. */
function faultNumbers(faults: Traffic['faults'], names: readonly string[], axis: Axis): unknown[] {
  let free = 0;
  return faults.flatMap((fault) => {
    const text = String(names.indexOf(faultText(fault)) + 1);
    const x = Math.max(free, axis.x(fault.from));
    if (x - axis.x(fault.from) > maxShift) return [];
    free = x + (text.length + 1) * characterWidth;
    return [html`<text x=${x} y="14" class="band-label fault">${text}</text>`];
  });
}
