/** The sections below the excerpt: the variant comparison, rates and latencies, checker results and raw data. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { counted, formatCount } from '#harness/core/measure/format';
import { percentile } from '#harness/core/measure/latency';
import { binsOf } from '#harness/core/measure/series';
import { assembledNote } from '#harness/core/model/types';
import type { FlawPage } from '../../finding-page.ts';
import { outcomesOf, type RunPage } from '../../run-page.ts';
import { durationText, timestampText, validityGlyphs } from '../../text.ts';
import { BreakdownTables } from './breakdown.ts';
import { breakdownIn, RecoveryTable } from './card.ts';
import type { ViewProps } from './state.ts';
import { Table } from './table.ts';
import { VariantTable } from './variants.ts';

export function EvidenceSections(props: ViewProps & { flaw: FlawPage; several: boolean }): VNode {
  const { flaw, several, state, slots } = props;
  // The shrunk run is too short for meaningful rates, so show those of the original run.
  const run = (state.variant === 'shrunk' ? undefined : flaw[state.variant]) ?? flaw[flaw.primary];
  const runs = [flaw.buggy, flaw.fixed].filter((candidate) => candidate !== undefined);
  const of = several ? html`<span class="of"> ${flaw.name}</span>` : null;
  const rates = useMemo(() => run && html`<${RateSentence} run=${run} />`, [run]);
  const breakdown = run && breakdownIn(flaw, run);
  return html`<div>
    ${breakdown && html`<section><h2>Outcomes by node and by action${of}</h2>${rates}<${BreakdownTables} breakdown=${breakdown} /></section>`}
    <section><h2>${runs.length > 1 ? 'Run comparison' : 'Full run'}${of}</h2><${VariantTable} flaw=${flaw} width=${state.width} /></section>
    ${
      run === undefined || breakdown === undefined
        ? null
        : html`<section><h2>Latency, rate and recovery${of}</h2>
      ${slots.Plots === undefined ? null : html`<${slots.Plots} key=${`${flaw.name}-${run.variant}`} run=${run} breakdown=${breakdown} width=${state.width} />`}
      <details><summary>Show as table</summary><${RateTable} run=${run} /></details>
      <${RecoveryTable} run=${run} breakdown=${breakdown} /></section>`
    }
    <section><h2>Checkers${of}</h2>${runs.map((shown) => html`<${Checkers} run=${shown} />`)}</section>
    <section><h2>Raw data${of}</h2>${runs.map((shown) => html`<${Raw} ...${props} run=${shown} />`)}</section>
  </div>` as VNode;
}

function RateSentence({ run }: { run: RunPage }): VNode {
  const outcomes = outcomesOf(run);
  const count = (type: string): number => outcomes.filter(({ completion }) => completion.type === type).length;
  const latencies = outcomes
    .filter(({ completion, returnedAt }) => completion.type === 'ok' && returnedAt !== undefined)
    .map(({ calledAt, returnedAt = calledAt }) => returnedAt - calledAt);
  const at = (share: number): string => durationText(percentile(latencies, share) ?? 0);
  return html`<p>${`The ${run.name} had ${counted(outcomes.length, 'operation')} in ${durationText(run.history?.endedAt ?? 0)}: ${formatCount(count('ok'))} ok, ${formatCount(count('fail'))} failed, ${formatCount(count('info'))} unknown.${
    latencies.length === 0 ? '' : ` Latency of successful operations: median ${at(0.5)}, p99 ${at(0.99)}.`
  }`}</p>` as VNode;
}

function RateTable({ run }: { run: RunPage }): VNode {
  const bins = useMemo(() => binsOf(outcomesOf(run), run.history?.endedAt ?? 0, 40), [run]);
  const time = (value: number | undefined): string => (value === undefined ? '–' : durationText(value));
  const heads = ['from', 'to', 'ok', 'failed', 'unknown', 'median', '99th percentile', 'slowest'];
  return html`<${Table} label="Rates and latencies" heads=${heads}>${bins.map(
    ({ from, to, ok, fail, info, median, p99, slowest }) =>
      html`<tr>${[timestampText(from), timestampText(to), ok, fail, info, time(median), time(p99), time(slowest)].map((text) => html`<td class="number">${text}</td>`)}</tr>`,
  )}<//>` as VNode;
}

function Checkers({ run }: { run: RunPage }): VNode {
  return html`<div class="checkers"><h3>${run.name}, seed <code>${run.seed}</code></h3>
    ${assembled(run).map((proof) => html`<p class="quiet">Before the first operation: ${proof}.</p>`)}
    ${run.inconclusiveReasons.map((reason) => html`<p>Inconclusive: ${reason}</p>`)}
    <ul class="plain">${run.verdicts.map(
      ({ checker, valid, isSkipped, summary, anomalies, details }) => html`<li>
      ${isSkipped ? html`<span class="validity quiet">SKIPPED</span>` : html`<span class=${`validity ${valid}`}><span aria-hidden="true">${validityGlyphs[valid]}</span> ${validityLabels[valid]}</span>`} <b>${checker}</b>: ${summary}
      ${
        anomalies.length > 1
          ? html`<details><summary>${counted(anomalies.length, 'anomaly', 'anomalies')}</summary>
        <ul>${anomalies.map((anomaly) => html`<li><b>${anomaly.name}</b>${anomaly.at === undefined ? '' : ` at ${timestampText(anomaly.at)}`}: ${anomaly.because}</li>`)}</ul></details>`
          : null
      }
      ${details === undefined ? null : html`<details><summary>Details</summary><pre tabindex="0">${details}</pre></details>`}
    </li>`,
    )}</ul></div>` as VNode;
}

const validityLabels = { valid: 'PASS', invalid: 'FAIL', unknown: 'INCONCLUSIVE' } as const;

/** The evidence that the nodes of a third-party system formed a cluster. */
const assembled = ({ history }: RunPage): readonly string[] =>
  (history?.events ?? []).flatMap(({ name, data }) => (name === assembledNote ? [String(data)] : []));

function Raw({ run, page, actions }: ViewProps & { run: RunPage }): VNode {
  const shown = run.history?.operations.length ?? 0;
  return html`<p><b>${run.name}</b>, seed <code>${run.seed}</code>:
    ${run.file === undefined ? ` the history was ${run.omitted ? 'omitted, and the command below regenerates it' : 'not stored'}; ` : html` <a href=${`./${encodeURI(run.file)}`}>stored history</a>, `}
    <button class="needs-js" onClick=${() => actions.download(run, page)} disabled=${run.history === undefined}>download JSONL</button>
    ${` showing ${formatCount(shown)} of ${counted(run.totals.operations, 'operation')}`}${run.totals.messages > 0 ? `, ${counted(run.totals.messages, 'message')} in the stored file only` : ''}.
    ${run.hash === undefined ? null : html` Hash <code>${run.hash}</code>.`}
    ${Object.entries(run.logs ?? {}).map(([node, file]) => html`${' '}<a href=${`./${encodeURI(file)}`}>log of ${node}</a>`)}
    <br /><code>${run.replay}</code></p>` as VNode;
}
