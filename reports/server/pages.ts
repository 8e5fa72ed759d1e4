/** The pages of `pitchpole serve`: all runs with what goes on just now, and two runs side by side. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { formatCount } from '../../harness/core/measure/format.ts';
import { Table } from '../html/view/table.ts';
import {
  countOutcomes,
  type DisplayStatus,
  needsAttention,
  outcomeGlyphs,
  statusClass,
  statusGlyph,
  statusLabel,
} from '../status.ts';
import { durationText, plural } from '../text.ts';
import {
  type Change,
  changesBetween,
  dateOf,
  type Overview,
  type PatternResult,
  type RunSummary,
  type Trend,
} from './overview.ts';

/** Results of a pattern that fit side by side. */
const shownPoints = 20;

const Status = ({ status }: { status: DisplayStatus }): VNode =>
  html`<span class=${`status ${statusClass(status)}`}><span aria-hidden="true">${statusGlyph(status)}</span> ${statusLabel(status)}</span>` as VNode;

const reportOf = (run: string, page: string): string => `./runs/${encodeURIComponent(run)}/${encodeURIComponent(page)}`;

/** @param lost the server does not answer any more; what is shown may be old */
export function RunsPage({ overview, lost = false }: { overview: Overview; lost?: boolean }): VNode {
  const { root, live, runs, older, trends } = overview;
  return html`<main class="live index">
    <header class="verdict"><p class="crumb">${root}</p><h1>Runs</h1>
      <p role="status">${lost ? 'The server does not answer any more: start `pitchpole serve` again.' : ''}</p></header>
    ${live.map((run) => html`<${Live} key=${run.id} run=${run} />`)}
    ${runs.length === 0 ? html`<p>There is no finished run here yet. Start one with <code>npx pitchpole run</code>.</p>` : html`<${Runs} runs=${runs} />`}
    ${older === 0 ? null : html`<p class="quiet">${plural(older, 'older run')} not shown.</p>`}
    ${trends.length === 0 ? null : html`<${Trends} trends=${trends} />`}
  </main>` as VNode;
}

function Live({ run }: { run: Overview['live'][number] }): VNode {
  const { id, world, patterns, done, running } = run;
  const all = running.findLast((progress) => progress.all !== undefined)?.all;
  const bad = done.filter(({ status }) => needsAttention(status));
  return html`<section><h2>Running now: ${dateOf(id)}</h2>
    <p><progress aria-label="Patterns finished" max=${patterns.length} value=${done.length}></progress>
      ${` ${formatCount(done.length)} of ${plural(patterns.length, 'pattern')} in ${world === 'sim' ? 'the simulator' : world}`}${all === undefined ? '' : `, ${formatCount(all.done)} of ${plural(all.planned, 'run')}`}</p>
    <ul class="plain">${running.map(
      ({ pattern, done: finished, planned, doing }) =>
        html`<li key=${pattern}><code>${pattern}</code>: ${formatCount(finished)} of ${plural(planned, 'run')}${doing === undefined ? '' : `, ${doing}`}</li>`,
    )}</ul>
    ${bad.length === 0 ? null : html`<ul class="plain">${bad.map(({ pattern, status, sentence }) => html`<li key=${pattern}><${Status} status=${status} /> <code>${pattern}</code>: ${sentence}</li>`)}</ul>`}
  </section>` as VNode;
}

function Runs({ runs }: Pick<Overview, 'runs'>): VNode {
  const heads = ['before', 'after', 'run', 'result', 'seeds', 'runs', 'operations', 'faults', 'unknown', 'took'];
  return html`<section><h2>Finished runs</h2>
    <form action="./compare">
      <${Table} label="Finished runs" heads=${heads}>${runs.map(({ id, summary, unreadable }, place) => {
        if (summary === undefined)
          return html`<tr key=${id}><td></td><td></td><td>${id}</td><td colspan="7">${unreadable}</td></tr>`;
        const { statuses, seeds, runs: count, operations, faults, unknowns, milliseconds } = summary;
        const choose = (name: string, chosen: boolean): VNode =>
          html`<td><input type="radio" name=${name} value=${id} defaultChecked=${chosen} aria-label=${`${name}: ${id}`} /></td>` as VNode;
        const sums = [seeds, count, operations, faults, unknowns].map(formatCount);
        return html`<tr key=${id}>${choose('before', place === 1)}${choose('after', place === 0)}
          <td>${summary.hasPage ? html`<a href=${reportOf(id, 'index.html')}>${dateOf(id)}</a>` : dateOf(id)}<div class="quiet">${summary.command}</div></td>
          <td>${countOutcomes(statuses).map(([outcome, number]) => html`<div class=${`status ${outcome.toLowerCase()}`}>${outcomeGlyphs[outcome]} ${formatCount(number)} ${outcome}</div>`)}${summary.interrupted ? html`<div class="quiet">interrupted</div>` : null}</td>
          ${[...sums, durationText(milliseconds * 1e6)].map((text) => html`<td class="number">${text}</td>`)}</tr>`;
      })}<//>
      ${runs.length < 2 ? null : html`<button>Compare the two chosen runs</button>`}
    </form></section>` as VNode;
}

function Trends({ trends }: Pick<Overview, 'trends'>): VNode {
  const isFailing = ({ points }: Trend): boolean => points.slice(-1).some(({ status }) => needsAttention(status));
  return html`<section><h2>Trends</h2>
    <p class="quiet">What each pattern came to in its last ${shownPoints} runs, the newest on the right.</p>
    <${Table} label="Trends by pattern" heads=${['pattern', 'results', 'now']}>${trends
      .toSorted((a, b) => Number(isFailing(b)) - Number(isFailing(a)))
      .map(
        (trend) => html`<tr key=${trend.pattern}><td><code>${trend.pattern}</code></td>
          <td class="trend">${pointsOf(trend)}</td><td>${sinceText(trend)}</td></tr>`,
      )}<//></section>` as VNode;
}

/** Only what is worth a look is a link: nobody wants to step through a thousand of them. */
function pointsOf({ page, points }: Trend): VNode[] {
  const shown = points.slice(-shownPoints);
  return shown.map(({ run, status, hasPage }, place) => {
    const words = `${dateOf(run)}: ${statusLabel(status)}`;
    const mark = html`<span aria-hidden="true">${statusGlyph(status)}</span><span class="sr">${words} </span>`;
    const about = { key: run, class: `status ${statusClass(status)}`, title: words };
    return hasPage && (place === shown.length - 1 || needsAttention(status))
      ? (html`<a ...${about} href=${reportOf(run, page)}>${mark}</a>` as VNode)
      : (html`<span ...${about}>${mark}</span>` as VNode);
  });
}

/** `FAIL (regressed) since 2026-12-20 02:00 (3 runs); before that PASS (reproduced)` */
function sinceText({ points }: Trend): string {
  const now = points.at(-1)?.status ?? 'skipped';
  const words = statusLabel(now);
  const before = points.findLastIndex(({ status }) => status !== now);
  const [last, first] = [points[before], points[before + 1]];
  if (first === undefined || last === undefined)
    return points.length === 1 ? words : `${words} in all ${points.length} runs`;
  const runs = plural(points.length - before - 1, 'run');
  return `${words} since ${dateOf(first.run)} (${runs}); before that ${statusLabel(last.status)}`;
}

export function ComparePage({ before, after }: { before: Compared; after: Compared }): VNode {
  const changes = changesBetween(before.summary, after.summary);
  const [same, different] = [changes.filter(isSame), changes.filter((change) => !isSame(change))];
  const rows: readonly (readonly [name: string, value: (summary: RunSummary) => string])[] = [
    ['command', ({ command }) => command],
    ['pitchpole', ({ version }) => version],
    ['world', ({ world }) => world],
    ['seeds', ({ seeds }) => formatCount(seeds)],
    ['runs', ({ runs }) => formatCount(runs)],
    ['operations', ({ operations }) => formatCount(operations)],
    ['faults', ({ faults }) => formatCount(faults)],
    ['unknown', ({ unknowns }) => formatCount(unknowns)],
    ['took', ({ milliseconds }) => durationText(milliseconds * 1e6)],
  ];
  const sides = [before, after];
  const name = ({ id, summary }: Compared): VNode | string =>
    summary.hasPage ? (html`<a href=${reportOf(id, 'index.html')}>${dateOf(id)}</a>` as VNode) : dateOf(id);
  const heads = ['', ...sides.map(({ id }) => dateOf(id))];
  const table = (label: string, listed: readonly Change[]): VNode =>
    html`<${Table} label=${label} heads=${heads}>${listed.map(
      (change) => html`<tr><th scope="row"><code>${change.pattern}</code></th>
        <td><${Result} run=${before} result=${change.before} /></td><td><${Result} run=${after} result=${change.after} /></td></tr>`,
    )}<//>` as VNode;
  return html`<main class="live index">
    <header class="verdict"><p class="crumb"><a href="./">All runs</a></p><h1>Two runs side by side</h1>
      <p class="sentence">${different.length === 0 ? 'Every pattern came to the same in both runs.' : `${plural(different.length, 'pattern')} of ${formatCount(changes.length)} came to something else.`}</p></header>
    ${different.length === 0 ? null : html`<section><h2>What differs</h2>${table('What differs', different)}</section>`}
    <section><h2>The runs</h2><${Table} label="The runs" heads=${heads}>
      <tr><th scope="row">report</th>${sides.map((side) => html`<td>${name(side)}</td>`)}</tr>
      ${rows.map(([label, value]) => html`<tr><th scope="row">${label}</th>${sides.map(({ summary }) => html`<td>${value(summary)}</td>`)}</tr>`)}<//></section>
    ${same.length === 0 ? null : html`<section><h2>What is the same</h2>${table('What is the same', same)}</section>`}
  </main>` as VNode;
}

export interface Compared {
  readonly id: string;
  readonly summary: RunSummary;
}

const isSame = ({ before, after }: Change): boolean => before?.status === after?.status;

function Result({ run, result }: { run: Compared; result: PatternResult | undefined }): VNode {
  if (result === undefined) return html`<span class="quiet">not in this run</span>` as VNode;
  const status = html`<${Status} status=${result.status} />`;
  const isLinked = run.summary.hasPage && result.status !== 'skipped';
  return html`<div>${isLinked ? html`<a href=${reportOf(run.id, result.page)}>${status}</a>` : status}<div>${result.sentence}</div></div>` as VNode;
}
