/** What a search has covered: totals, curves over time, tables of counts, and the code that was never reached. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { formatCount } from '#harness/core/measure/format';
import type { CountTable, CoveragePage, Plot } from '#reports/search/coverage';
import { durationText } from '#reports/text';
import { shareBar } from '../bars.ts';
import { withCode } from '../code.ts';
import { ReachedCode } from '../reached-code.ts';

/** The rest of a table is folded. */
const openRows = 12;

export function Coverage({ coverage }: { coverage: CoveragePage }): unknown {
  const { totals, clock, plots, tables, sites, code, time, remarks } = coverage;
  const mostTries = Math.max(...sites.tables.flatMap(({ rows }) => rows.map(([, count]) => count)));
  return html`<dl class="totals">${totals.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
    ${plots.length > 0 && html`<div class="plots">${plots.map(plotOf)}</div><p class="hint">${clock}</p>`}
    ${tables.length > 0 && html`<h2>What was tried</h2><div class="counts">${tables.map((table) => tableOf(table))}</div>`}
    ${
      sites.summary &&
      html`<h2>Crash sites</h2><p class="quiet">${sites.summary}</p>
        <div class="counts sites">${sites.tables.map((table) => tableOf(table, mostTries))}</div>`
    }
    <${ReachedCode} programs=${code} />
    ${
      time &&
      html`<h2>Where the time went</h2><div class="counts">${tableOf(time.table)}</div>
        ${time.causes.map((cause) => html`<p>${withCode(cause)}</p>`)}`
    }
    ${remarks.length > 0 && html`<h2>Checks and measurements</h2><ul>${remarks.map((remark) => html`<li>${withCode(remark)}</li>`)}</ul>`}`;
}

/** The drawing stretches with the window, so its labels are outside it. */
function plotOf({ title, curves }: Plot): VNode {
  const points = curves.flat();
  const [end, highest] = [Math.max(1, ...points.map(([at]) => at)), Math.max(...points.map(([, count]) => count))];
  const unit = 10 ** Math.floor(Math.log10(highest)) / (highest < 10 ? 1 : 2);
  const top = Math.ceil(highest / unit) * unit;
  const lines = curves.map((curve) =>
    curve.map(([at, count]) => `${((100 * at) / end).toFixed(1)},${(100 - (100 * count) / top).toFixed(1)}`).join(' '),
  );
  const reachedAt = Math.min(...points.filter(([, count]) => count === highest).map(([at]) => at));
  return html`<figure class="growth"><figcaption>${title}</figcaption>
    <span class="top">${formatCount(top)}</span><span class="zero">0</span>
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label=${`${formatCount(highest)} after ${durationText(reachedAt)}`}>
      <path d="M0,0H100M0,50H100" />${lines.map((line) => html`<polyline points=${line} />`)}</svg>
    <span class="end">${durationText(end)}</span></figure>` as VNode;
}

function tableOf({ title, rows }: CountTable, highest = Math.max(...rows.map(([, count]) => count))): VNode {
  const table = (part: CountTable['rows']): unknown =>
    html`<table aria-label=${title}><tbody>${part.map(
      ([
        name,
        count,
        about,
      ]) => html`<tr class=${count === 0 ? 'never' : undefined}><th scope="row">${withCode(name)}${about && html` <small class="quiet">${about}</small>`}</th>
        <td class="number">${formatCount(count)}</td><td>${shareBar(count, highest)}</td></tr>`,
    )}</tbody></table>`;
  // What was never tried matters most, so it is not folded.
  const rest = rows.slice(openRows).filter(([, count]) => count > 0);
  const folded = rest.length > openRows / 2 ? rest : [];
  return html`<div><h3>${withCode(title)}</h3>${table(rows.filter((row) => !folded.includes(row)))}
    ${folded.length > 0 && html`<details><summary>${formatCount(folded.length)} more</summary>${table(folded)}</details>`}</div>` as VNode;
}
