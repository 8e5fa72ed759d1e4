/**
 * The header and footer of a finding's page: the verdict, the replay command and the environment. They are rendered statically.
 * The app only handles the copy button.
 */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted } from '#harness/core/measure/format';
import type { FindingPage } from '../../finding-page.ts';
import { statusClass, statusGlyph, statusLabel } from '../../status.ts';
import { visible } from '../../text.ts';
import { withCode } from './code.ts';
import { Particulars } from './particulars.ts';
import { LastOutput, SufficientFaults } from './proof/clues.ts';
import { entryList } from './proof/entry-list.ts';
import { opensWithPicture } from './state.ts';

export function Head({ page }: { page: FindingPage }): VNode {
  const { violations, openPoints } = page;
  const [flaw] = page.flaws;
  // The sentence of an error does not describe a violation that came before it.
  const hasList = violations.length > (opensWithPicture(page) ? 1 : 0);
  const prefix = page.status === 'reproduced' ? html`<span class="quiet">Expected failure · </span>` : null;
  return html`<header class=${`verdict ${statusClass(page.status)}`}>
    <p class="crumb"><a href=${`./${page.index}`}>All patterns of this run</a></p>
    <h1><span class="word"><span aria-hidden="true">${statusGlyph(page.status)}</span> ${statusLabel(page.status)}</span>
      <span class="name">${headingOf(page)}</span> <span class="id">${page.id}</span></h1>
    ${!(hasList && opensWithPicture(page)) && html`<p class="sentence">${prefix}${withCode(page.sentence)}</p>`}
    ${hasList && entryList(counted(violations.length, 'finding'), violations, page.replay)}
    ${openPoints.length > 0 && entryList('Inconclusive points', openPoints, page.replay)}
    ${page.warnings.map(warningOf)}
    ${page.situation && html`<p class="situation">${hasList && html`<b>Finding 1: </b>`}${withCode(page.situation)}</p>`}
    ${page.situation && flaw && html`<${SufficientFaults} flaw=${flaw} /><${LastOutput} flaw=${flaw} />`}
    ${
      page.replay === undefined
        ? null
        : html`<div class="replay"><span class="quiet">${page.world === 'process' ? 'Run again' : 'Replay'}</span> <code>${page.replay}</code>
      <button class="needs-js">copy</button></div>`
    }
    ${!opensWithPicture(page) && html`<${Particulars} page=${page} />`}
  </header>` as VNode;
}

export const warningOf = (text: string): VNode => html`<p><b>Warning:</b> ${withCode(visible(text))}</p>` as VNode;

/** A title names what a test looks for. On its own, it would read as what the test found. */
function headingOf(page: FindingPage): string {
  const { contract, target, title } = page;
  return contract !== undefined && opensWithPicture(page)
    ? `${target} broke its ${contract} contract`
    : `Test: ${title}`;
}

export function Foot({ page }: { page: FindingPage }): VNode {
  return html`<section><h2>Environment</h2>
    <dl class="facts wide">${page.environment.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}
      <div><dt>pitchpole</dt><dd>${page.version}</dd></div><div><dt>run</dt><dd>${page.run}</dd></div></dl></section>
    <footer class="quiet">pitchpole ${page.version}, run ${page.run}. <span class="needs-js">Press <kbd>?</kbd> for keyboard shortcuts.</span></footer>` as unknown as VNode;
}
