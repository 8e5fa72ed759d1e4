/** The pages of `pitchpole serve`: the run list and the comparison of two runs. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted, formatCount } from '../../harness/core/measure/format.ts';
import { Table } from '../html/view/table.ts';
import {
  countOutcomes,
  type DisplayStatus,
  needsAttention,
  outcomeClass,
  outcomeGlyphs,
  statusClass,
  statusGlyph,
  statusLabel,
} from '../status.ts';
import { durationText } from '../text.ts';
import {
  type Change,
  changesBetween,
  dateOf,
  type Overview,
  type PatternResult,
  type RunSummary,
  type Trend,
} from './overview.ts';

/** The number of results shown in a trend. */
const shownPoints = 20;

const Status = ({ status }: { status: DisplayStatus }): VNode =>
  html`<span class=${`status ${statusClass(status)}`}><span aria-hidden="true">${statusGlyph(status)}</span> ${statusLabel(status)}</span>` as VNode;

const reportOf = (run: string, page: string): string => `./runs/${encodeURIComponent(run)}/${encodeURIComponent(page)}`;

/** @param disconnected true if the server stopped responding, so the data may be stale */
export function RunsPage({ overview, disconnected = false }: { overview: Overview; disconnected?: boolean }): VNode {
  const { root, live, runs, older, trends } = overview;
  return html`<main class="live index">
    <header class="verdict"><p class="crumb">${root}</p><h1>Runs</h1>
      <p role="status">${disconnected ? 'The server is not responding. Restart `pitchpole serve`.' : ''}</p></header>
    ${live.map((run) => html`<${Live} key=${run.id} run=${run} />`)}
    ${runs.length === 0 ? html`<p>No finished runs yet. Start one with <code>npx pitchpole run</code>.</p>` : html`<${Runs} runs=${runs} />`}
    ${older === 0 ? null : html`<p class="quiet">${counted(older, 'older run')} not shown.</p>`}
    ${trends.length === 0 ? null : html`<${Trends} trends=${trends} />`}
  </main>` as VNode;
}

function Live({ run }: { run: Overview['live'][number] }): VNode {
  const { id, world, patterns, done, running } = run;
  const all = running.findLast((progress) => progress.all !== undefined)?.all;
  const bad = done.filter(({ status }) => needsAttention(status));
  return html`<section><h2>Running now: ${dateOf(id)}</h2>
    <p><progress aria-label="Patterns finished" max=${patterns.length} value=${done.length}></progress>
      ${` ${formatCount(done.length)} of ${counted(patterns.length, 'pattern')} in ${world === 'sim' ? 'the simulator' : world}`}${all === undefined ? '' : `, ${formatCount(all.done)} of ${counted(all.planned, 'run')}`}</p>
    <ul class="plain">${running.map(
      ({ pattern, done: finished, planned, doing }) =>
        html`<li key=${pattern}><code>${pattern}</code>: ${formatCount(finished)} of ${counted(planned, 'run')}${doing === undefined ? '' : `, ${doing}`}</li>`,
    )}</ul>
    ${bad.length === 0 ? null : html`<ul class="plain">${bad.map(({ pattern, status, sentence }) => html`<li key=${pattern}><${Status} status=${status} /> <code>${pattern}</code>: ${sentence}</li>`)}</ul>`}
  </section>` as VNode;
}

function Runs({ runs }: Pick<Overview, 'runs'>): VNode {
  const heads = [
    'before',
    'after',
    'run',
    'result',
    'seeds',
    'runs',
    'operations',
    'faults',
    'inconclusive',
    'duration',
  ];
  return html`<section><h2>Finished runs</h2>
    <form action="./compare">
      <${Table} label="Finished runs" heads=${heads}>${runs.map(({ id, folder, summary, unreadable }, position) => {
        if (summary === undefined)
          return html`<tr key=${id}><td></td><td></td><td>${id}</td><td colspan="7">${unreadable}</td></tr>`;
        const { statuses, seeds, runs: count, operations, faults, unknowns, milliseconds } = summary;
        const choose = (name: string, chosen: boolean): VNode =>
          html`<td><input type="radio" name=${name} value=${id} defaultChecked=${chosen} aria-label=${`${name}: ${id}`} /></td>` as VNode;
        const sums = [seeds, count, operations, faults, unknowns].map(formatCount);
        return html`<tr key=${id}>${choose('before', position === 1)}${choose('after', position === 0)}
          <td>${summary.hasPage ? html`<a href=${reportOf(id, 'index.html')}>${dateOf(id)}</a>` : dateOf(id)}<div class="quiet">${summary.command}${folder === undefined ? '' : ` (in ${folder})`}</div></td>
          <td>${countOutcomes(statuses).map(([outcome, number]) => html`<div class=${`status ${outcomeClass(outcome)}`}>${outcomeGlyphs[outcome]} ${formatCount(number)} ${outcome}</div>`)}${summary.interrupted ? html`<div class="quiet">interrupted</div>` : null}</td>
          ${[...sums, durationText(milliseconds * 1e6)].map((text) => html`<td class="number">${text}</td>`)}</tr>`;
      })}<//>
      ${runs.length < 2 ? null : html`<button>Compare selected runs</button>`}
    </form></section>` as VNode;
}

function Trends({ trends }: Pick<Overview, 'trends'>): VNode {
  const isFailing = ({ points }: Trend): boolean => points.slice(-1).some(({ status }) => needsAttention(status));
  return html`<section><h2>Trends</h2>
    <p class="quiet">The last ${shownPoints} results of each pattern, newest on the right.</p>
    <${Table} label="Trends by pattern" heads=${['pattern', 'results', 'now']}>${trends
      .toSorted((a, b) => Number(isFailing(b)) - Number(isFailing(a)))
      .map(
        (trend) => html`<tr key=${trend.pattern}><td><code>${trend.pattern}</code></td>
          <td class="trend">${pointsOf(trend)}</td><td>${sinceText(trend)}${trend.measurements.map((line) => html`<br />${line}`)}</td></tr>`,
      )}<//></section>` as VNode;
}

/** Links only the latest result and those that did not pass, to limit the number of tab stops. */
function pointsOf({ page, points }: Trend): VNode[] {
  const shown = points.slice(-shownPoints);
  return shown.map(({ run, status, hasPage }, position) => {
    const words = `${dateOf(run)}: ${statusLabel(status)}`;
    const mark = html`<span aria-hidden="true">${statusGlyph(status)}</span><span class="sr">${words} </span>`;
    const about = { key: run, class: `status ${statusClass(status)}`, title: words };
    return hasPage && (position === shown.length - 1 || needsAttention(status))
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
  const runs = counted(points.length - before - 1, 'run');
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
    ['inconclusive', ({ unknowns }) => formatCount(unknowns)],
    ['duration', ({ milliseconds }) => durationText(milliseconds * 1e6)],
  ];
  const sides = [before, after];
  const name = ({ id, summary }: Compared): VNode | string =>
    summary.hasPage ? (html`<a href=${reportOf(id, 'index.html')}>${dateOf(id)}</a>` as VNode) : dateOf(id);
  const heads = ['', `before: ${dateOf(before.id)}`, `after: ${dateOf(after.id)}`];
  const table = (label: string, listed: readonly Change[]): VNode =>
    html`<${Table} label=${label} heads=${heads}>${listed.map(
      (change) => html`<tr><th scope="row"><code>${change.pattern}</code></th>
        <td><${Result} run=${before} result=${change.before} /></td><td><${Result} run=${after} result=${change.after} /></td></tr>`,
    )}<//>` as VNode;
  return html`<main class="live index">
    <header class="verdict"><p class="crumb"><a href="./">All runs</a></p><h1>Run comparison</h1>
      <p class="sentence">${different.length === 0 ? 'Every pattern has the same result in both runs.' : `The result changed for ${formatCount(different.length)} of ${counted(changes.length, 'pattern')}.`}</p></header>
    ${different.length === 0 ? null : html`<section><h2>Changed</h2>${table('Changed', different)}</section>`}
    <section><h2>Runs</h2><${Table} label="Runs" heads=${heads}>
      <tr><th scope="row">report</th>${sides.map((side) => html`<td>${name(side)}</td>`)}</tr>
      ${rows.map(([label, value]) => html`<tr><th scope="row">${label}</th>${sides.map(({ summary }) => html`<td>${value(summary)}</td>`)}</tr>`)}<//></section>
    ${same.length === 0 ? null : html`<section><h2>Unchanged</h2>${table('Unchanged', same)}</section>`}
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
