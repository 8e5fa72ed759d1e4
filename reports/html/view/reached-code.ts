/** The functions that a search never reached, by package. It is rendered statically. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted, formatCount } from '#harness/core/measure/format';
import { countsOf, type PackageCode, type ProgramCode } from '#harness/core/search/reached-code';
import { codeSentence, missedIn } from '../../reached-code.ts';
import { visible } from '../../text.ts';
import { shareBar } from './bars.ts';

/** Beyond these, only the program's own packages are listed at once. */
const openPackages = 6;

export function ReachedCode({ programs }: { programs: readonly ProgramCode[] }): VNode | null {
  if (programs.length === 0) return null;
  return html`<section class="packages"><h2>Code that was never reached</h2>${programs.map(programPart)}</section>` as VNode;
}

function programPart(code: ProgramCode): unknown {
  const incomplete = code.packages.filter((one) => missedIn(one).length > 0);
  const open = incomplete.filter(({ isOwn }, position) => isOwn || position < openPackages);
  const others = incomplete.slice(open.length);
  return html`<p class="quiet">${visible(codeSentence(code))}</p>
    ${open.map(packagePart)}
    ${others.length > 0 && html`<details><summary>${counted(others.length, 'more package')} of dependencies</summary>${others.map(packagePart)}</details>`}`;
}

function packagePart(one: PackageCode): unknown {
  const { reached, all } = countsOf([one]);
  const files = one.files.filter(({ missed }) => Object.keys(missed).length > 0);
  return html`<details class="package"><summary><code>${visible(one.name)}</code> <span>${formatCount(all - reached)} of ${formatCount(all)} not reached ${shareBar(all - reached, all)}</span></summary>
    ${files.map(({ path, missed }) => html`<p>${path && html`<b>${visible(path.split('/').at(-1) ?? '')}</b> `}<span class="mono">${visible(Object.keys(missed).join(', '))}</span></p>`)}
  </details>`;
}
