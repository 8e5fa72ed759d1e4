/**
 * What moves in the page of a finding, in the order in which a person reads: the picture, why and how to prevent it, then
 * the evidence. Rendered once by the server and taken over by the app, from the same page and state.
 */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import type { FlawPage } from '../../model.ts';
import { statusClass, statusGlyph, statusLabel } from '../../status.ts';
import type { Shown } from '../../text.ts';
import { PatternCard } from './card.ts';
import { EvidenceSections } from './evidence.ts';
import { Goodput } from './goodput.ts';
import { Stability } from './stability.ts';
import { firstRun, type ViewProps } from './state.ts';
import { CounterexampleSection, SummarySection } from './summary.ts';

export function Page(props: ViewProps): VNode {
  const { page, state, actions } = props;
  const several = page.flaws.length > 1;
  const open = page.flaws[state.flaw];
  // It counts all operations, and most keys change nothing in it.
  const evidence = useMemo(
    () => open && html`<${EvidenceSections} ...${props} flaw=${open} several=${several} />`,
    [open, state.twin, state.width, state.live],
  );
  return html`${page.flaws.map((flaw, place) => {
    const goodput = html`<${Goodput} flaw=${flaw} place=${place} width=${state.width} />
        ${flaw.stability === undefined ? null : html`<${Stability} map=${flaw.stability} />`}`;
    const story = html`<${SummarySection} ...${props} flaw=${flaw} place=${place} />
        <${Counterexample} flaw=${flaw} twin=${place === state.flaw ? state.twin : firstRun(flaw)} />`;
    // The first picture is the one of the failure.
    const isOfGoodput = flaw[flaw.told]?.verdicts.some(
      ({ checker, valid }) => checker === 'goodput' && valid === 'invalid',
    );
    const sections = isOfGoodput ? [goodput, story] : [story, goodput];
    if (!several) return html`<div class="flaw">${sections}</div>`;
    const isOpen = place === state.flaw;
    const toggle = (event: Event): void => {
      const element = event.currentTarget as unknown as { open: boolean };
      if (element.open && !isOpen) actions.set({ flaw: place, twin: firstRun(flaw), selected: undefined, full: false });
    };
    return html`<details class="flaw" open=${isOpen} onToggle=${toggle}>
        <summary><h2><span class=${`status ${statusClass(flaw.status)}`}><span aria-hidden="true">${statusGlyph(flaw.status)}</span> ${statusLabel(flaw.status)}</span>
          <span class="name">${flaw.name}</span></h2><span class="about">${flaw.sentence}</span></summary>
        ${sections}
      </details>`;
  })}
    ${page.world === 'process' ? null : html`<${PatternCard} page=${page} flaw=${open} />`}
    ${evidence}
    ${state.help ? html`<${Help} close=${() => actions.set({ help: false })} />` : null}` as unknown as VNode;
}

/** Of the smallest run while that is looked at, else of the variant whose evidence counts. */
function Counterexample({ flaw, twin }: { flaw: FlawPage; twin: Shown }): VNode | null {
  const run = (twin === 'shrunk' ? flaw.shrunk : undefined) ?? flaw[flaw.told];
  return run === undefined ? null : (html`<${CounterexampleSection} run=${run} />` as VNode);
}

const keys: readonly (readonly [key: string, what: string])[] = [
  ['j / k', 'next / previous operation'],
  ['e', 'next anomaly'],
  ['f', 'next run'],
  ['t', 'order or time'],
  ['h', 'excerpt or full history'],
  ['n', 'next section'],
  ['Escape', 'close'],
];

function Help({ close }: { close: () => void }): VNode {
  return html`<div class="help" role="dialog" aria-modal="true" aria-labelledby="help-title">
    <h2 id="help-title">Keys</h2>
    <dl>${keys.map(([key, what]) => html`<div><dt><kbd>${key}</kbd></dt><dd>${what}</dd></div>`)}</dl>
    <button ref=${(button: { focus(): void } | null) => button?.focus()} onClick=${close}>close</button>
  </div>` as VNode;
}
