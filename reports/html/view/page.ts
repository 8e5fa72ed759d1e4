/**
 * The interactive part of a finding's page: the timeline, the pattern's description and the evidence. It is rendered statically
 * first, then hydrated by the app with the same data and state.
 */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import type { Anomaly } from '#harness/core/model/verdict';
import type { FlawPage } from '../../finding-page.ts';
import { statusClass, statusGlyph, statusLabel } from '../../status.ts';
import type { Shown } from '../../text.ts';
import { hasDescription, PatternCard } from './card.ts';
import { withCode } from './code.ts';
import { EvidenceSections } from './evidence.ts';
import { Goodput } from './goodput.ts';
import { CounterexampleSection } from './proof/counterexample.ts';
import { firstRun, opensWithPicture, type ViewProps } from './state.ts';
import { SummarySection } from './summary.ts';
import { Table } from './table.ts';
import { TrafficPlot } from './traffic.ts';

export function Page(props: ViewProps): VNode {
  const { page, state, actions } = props;
  const several = page.flaws.length > 1;
  const open = page.flaws[state.flaw];
  // Memoized because it scans all operations and most key presses do not affect it.
  const evidence = useMemo(
    () => open && html`<${EvidenceSections} ...${props} flaw=${open} several=${several} />`,
    [open, state.variant, state.width, state.live],
  );
  return html`${page.flaws.map((flaw, position) => {
    const isHeadline = position === 0 && opensWithPicture(page);
    const sections = sectionsOf(props, flaw, position, isHeadline);
    if (!several) return html`<div class="flaw">${sections}</div>`;
    const isOpen = position === state.flaw;
    const toggle = (event: Event): void => {
      const element = event.currentTarget as unknown as { open: boolean };
      if (element.open && !isOpen)
        actions.set({ flaw: position, variant: firstRun(flaw), selected: undefined, full: false });
    };
    return html`<details class="flaw" open=${isOpen} onToggle=${toggle}>
        <summary><h2><span class=${`status ${statusClass(flaw.status)}`}><span aria-hidden="true">${statusGlyph(flaw.status)}</span> ${statusLabel(flaw.status)}</span>
          <span class="name">${flaw.name}</span></h2>${!isHeadline && html`<span class="about">${withCode(flaw.sentence)}</span>`}</summary>
        ${sections}
      </details>`;
  })}
    ${hasDescription(page) ? html`<${PatternCard} page=${page} flaw=${open} />` : null}
    ${evidence}
    ${state.help ? html`<${Help} close=${() => actions.set({ help: false })} />` : null}` as unknown as VNode;
}

/** The picture that shows the failure comes first. */
function sectionsOf(props: ViewProps, flaw: FlawPage, position: number, isHeadline: boolean): unknown[] {
  const { page, state, slots } = props;
  const { verdicts = [], anomaly: main } = flaw[flaw.primary] ?? {};
  const anomalies = verdicts.flatMap((verdict) => verdict.anomalies);
  const comparisons = anomalies
    .filter(({ comparison }) => comparison !== undefined)
    .sort((a, b) => Number(b.id === main?.id) - Number(a.id === main?.id))
    .map((anomaly) =>
      unchanging(slots.ComparisonSection, { anomaly, isHeadline: isHeadline && anomaly.id === main?.id }),
    );
  const excerpt = html`<${SummarySection} ...${props} flaw=${flaw} position=${position} />${anomalies.map(excerptOf)}${anomalies.map(reproductionOf)}`;
  const proof = html`<${Counterexample} flaw=${flaw} variant=${position === state.flaw ? state.variant : firstRun(flaw)} />`;
  const evidence = main?.comparison ? comparisons.toSpliced(1, 0, excerpt, proof) : [excerpt, proof, ...comparisons];
  const goodput = html`<${Goodput} flaw=${flaw} position=${position} width=${state.width} />
    ${flaw.stability && unchanging(slots.Stability, { map: flaw.stability })}`;
  const isGoodputFailure = verdicts.some(({ checker, valid }) => checker === 'goodput' && valid === 'invalid');
  const [picture, ...rest] = isGoodputFailure ? [goodput, ...evidence] : [...evidence, goodput];
  const traffic =
    flaw.traffic && html`<${TrafficPlot} traffic=${flaw.traffic} position=${position} width=${state.width} />`;
  if (main === undefined) return [traffic, picture, ...rest];
  const others = unchanging(slots.FurtherEvidence, { state, flaw, position });
  return [picture, isHeadline && unchanging(slots.Particulars, { page }), traffic, ...rest, others];
}

/** Hydration leaves the content of an element with inner HTML as it is, so the app needs no code for it. */
const unchanging = <Props>(Component: ((props: Props) => unknown) | undefined, props: Props): unknown =>
  Component === undefined
    ? html`<div dangerouslySetInnerHTML=${{ __html: '' }} />`
    : html`<div><${Component} ...${props} /></div>`;

export function excerptOf({ excerpt }: Anomaly): VNode | null {
  if (excerpt === undefined) return null;
  return html`<section><${Table} label=${excerpt.title} caption=${excerpt.title} heads=${['event', 'what is wrong']}>
    ${excerpt.rows.map(({ text, remark }) => html`<tr class=${remark === undefined ? undefined : 'wrong'}><td class="mono">${text}</td><td>${remark}</td></tr>`)}
  <//></section>` as VNode;
}

function reproductionOf({ name, reproduction }: Anomaly): VNode | null {
  if (reproduction === undefined) return null;
  const [title, ...steps] = reproduction;
  return html`<section><h3>Steps to ${name}</h3><p>${title}</p><pre tabindex="0">${steps.join('\n')}</pre></section>` as VNode;
}

/** The counterexample of the shrunk run while that is displayed, otherwise that of the primary variant. */
function Counterexample({ flaw, variant }: { flaw: FlawPage; variant: Shown }): VNode | null {
  const run = (variant === 'shrunk' ? flaw.shrunk : undefined) ?? flaw[flaw.primary];
  return run === undefined || run.anomaly?.comparison ? null : (html`<${CounterexampleSection} run=${run} />` as VNode);
}

const keys: readonly (readonly [key: string, what: string])[] = [
  ['j / k', 'next / previous operation'],
  ['e', 'next anomaly'],
  ['f', 'next run'],
  ['t', 'toggle axis: order or time'],
  ['h', 'excerpt or full history'],
  ['n', 'next section'],
  ['Escape', 'close'],
];

function Help({ close }: { close: () => void }): VNode {
  return html`<div class="help" role="dialog" aria-modal="true" aria-labelledby="help-title">
    <h2 id="help-title">Keyboard shortcuts</h2>
    <dl>${keys.map(([key, what]) => html`<div><dt><kbd>${key}</kbd></dt><dd>${what}</dd></div>`)}</dl>
    <button ref=${(button: { focus(): void } | null) => button?.focus()} onClick=${close}>close</button>
  </div>` as VNode;
}
