/** The description of a pattern, and what this run measured next to the figures of the pattern's source. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { faultStartText } from '#harness/core/measure/fault-times';
import type { Breakdown } from '../../breakdown.ts';
import type { FindingPage, FlawPage } from '../../finding-page.ts';
import type { RunPage } from '../../run-page.ts';
import { durationText, faultText, timestampText } from '../../text.ts';
import { Table } from './table.ts';

/** False for a user's own service or program: the headline already says all that is known about such a test. */
export const hasDescription = ({ world, card, source, flaws }: FindingPage): boolean =>
  world !== 'process' &&
  ((card?.causes ?? card?.detection ?? card?.prevention ?? card?.resolution) !== undefined ||
    source !== card?.section ||
    flaws.some(({ hasBuggyVariant, claims }) => hasBuggyVariant || claims.length > 0));

export function PatternCard({ page, flaw }: { page: FindingPage; flaw: FlawPage | undefined }): VNode {
  const { card, source } = page;
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['Symptoms', card?.symptoms],
    ['Usual causes', card?.causes],
    ['Detection', card?.detection],
    ['Prevention', card?.prevention],
    ['Resolution', card?.resolution],
  ];
  return html`<section class="card">
    <h2>About this test</h2>
    ${source === undefined ? null : html`<p class="quiet">Source: ${source}</p>`}
    ${card === undefined ? null : html`<dl class="quotes">${rows.flatMap(([name, text]) => (text === undefined ? [] : [html`<div><dt>${name}</dt><dd>${text}</dd></div>`]))}</dl>`}
    ${flaw === undefined ? null : html`<${Measured} page=${page} flaw=${flaw} />`}
  </section>` as VNode;
}

const agreement: Readonly<Record<FlawPage['claims'][number]['status'], string>> = {
  confirmed: 'This run agrees',
  refuted: 'This run disagrees',
  unknown: 'This run does not decide it',
};

function Measured({ page, flaw }: { page: FindingPage; flaw: FlawPage }): VNode {
  const { card } = page;
  // Simulated times say nothing about real ones, so they are not put side by side.
  const cited = (figure: string | undefined): string =>
    figure === undefined || page.world === 'sim' ? '' : ` (source: ${figure})`;
  return html`<div>
    <h3>Measured${page.flaws.length > 1 ? ` with ${flaw.name}` : ''}</h3>
    <dl class="quotes">
      <div><dt>${flaw.switches.length === 0 ? 'Scenario' : 'Missing safeguard'}</dt><dd>${flaw.about}${flaw.switches.length === 0 ? null : html` <code>${flaw.switches.map(({ name, fixed, buggy }) => `${name}: ${buggy} → ${fixed}`).join(', ')}</code>`}</dd></div>
      ${flaw.documentation === undefined ? null : html`<div><dt>Documentation</dt><dd>${flaw.documentation}</dd></div>`}
      <div><dt>Result</dt><dd>${flaw.because}</dd></div>
      ${flaw.signal === undefined ? null : html`<div><dt>Signal</dt><dd><${SignalLine} flaw=${flaw} /></dd></div>`}
      ${flaw.resolution === undefined ? null : html`<div><dt>Resolution tried</dt><dd>${flaw.resolution.quote}: ${flaw.resolution.outcome}.${flaw.resolution.file === undefined ? null : html` <a href=${`./${encodeURI(flaw.resolution.file)}`}>history</a>`}</dd></div>`}
      ${flaw.claims.map(({ id, quote, status, measured }) => html`<div><dt>Claim</dt><dd>${quote}. ${agreement[status]}${measured === undefined ? '' : `: ${measured}`}. A single run may only reflect its settings; <code>pitchpole claims ${id}</code> gives the verdict.</dd></div>`)}
      ${flaw.signal === undefined || flaw.buggy === undefined ? null : html`<div><dt>Detection time</dt><dd>${detection(flaw.buggy)}${cited(card?.detectionTime)}</dd></div>`}
      ${flaw.recovery === '' ? null : html`<div><dt>Recovery time</dt><dd>${flaw.recovery}${cited(card?.recoveryTime)}</dd></div>`}
    </dl>
  </div>` as VNode;
}

function SignalLine({ flaw }: { flaw: FlawPage }): VNode {
  const describe = (run: RunPage | undefined): string =>
    run === undefined
      ? 'not run'
      : run.signal === undefined
        ? 'did not fire'
        : `fired at ${timestampText(run.signal.at)} (${run.signal.because})`;
  return html`<span><b>${flaw.signal?.name}</b> (${flaw.signal?.quote}). Buggy: ${describe(flaw.buggy)}. Fixed: ${describe(flaw.fixed)}.</span>` as VNode;
}

/** The time from the most recent fault to the signal. */
function detection(run: RunPage | undefined): string {
  const signal = run?.signal;
  if (signal === undefined) return 'the signal did not fire';
  const fault = run?.history?.faults.filter(({ from, skipped }) => from <= signal.at && skipped === undefined).at(-1);
  return fault === undefined
    ? `${durationText(signal.at)} after the start`
    : `${durationText(signal.at - fault.from)} after the fault (${faultText(fault)})`;
}

export const breakdownIn = ({ breakdowns }: FlawPage, { variant }: RunPage): Breakdown | undefined =>
  variant === 'shrunk' ? undefined : breakdowns[variant];

/** How each fault affected the clients. */
export function RecoveryTable({ run, breakdown }: { run: RunPage; breakdown: Breakdown }): VNode | null {
  const { history } = run;
  if (history === undefined || history.faults.length === 0) return null;
  const recoveries = new Map(breakdown.recoveries.map((recovered) => [recovered.fault, recovered]));
  const heads = ['fault', 'from', 'to', 'longest time without a success', 'recovery time', 'evidence of effect'];
  const caption = `Faults in the ${run.name}. Recovery time is from the end of a fault to the first successful operation. Both times include any in which no request was sent.`;
  return html`<${Table} label=${caption} caption=${caption} heads=${heads}>
    ${history.faults.map((fault) => {
      const recovered = recoveries.get(fault.id);
      const gap = recovered?.longestGap;
      return html`<tr><td>${faultText(fault)}</td><td class="number">${faultStartText(fault, timestampText)}</td>
        <td class="number">${fault.until === undefined ? 'not healed' : timestampText(fault.until)}</td>
        <td class="number">${gap === undefined ? '–' : gap.to === undefined ? `${durationText(breakdown.loadEnd - gap.from)} (until the load ended)` : durationText(gap.to - gap.from)}</td>
        <td class="number">${recovered?.afterHeal === undefined ? '–' : durationText(recovered.afterHeal)}</td>
        <td>${[...fault.struck, ...fault.healed].map(({ took, how }) => html`<div>${took ? '✓' : '✕'} ${how}</div>`)}</td></tr>`;
    })}<//>` as VNode;
}
