/** The functions that a search never reached, by package. It is rendered statically. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { formatCount } from '#harness/core/measure/format';
import type { Finding } from '#harness/core/model/finding';
import { countsOf, type PackageCode, type ProgramCode } from '#harness/core/search/reached-code';
import { codeOf, codeSentence, missedIn } from '../../reached-code.ts';
import { plural } from '../../text.ts';

export function ReachedCode({ finding }: { finding: Finding }): VNode | null {
  const programs = codeOf(finding);
  if (programs.length === 0) return null;
  return html`<section><h2>Code that was never reached</h2>${programs.map(programPart)}</section>` as VNode;
}

function programPart(code: ProgramCode): unknown {
  const incomplete = code.packages.filter((one) => missedIn(one).length > 0);
  const own = incomplete.filter(({ isOwn }) => isOwn);
  const others = incomplete.filter(({ isOwn }) => !isOwn);
  return html`<p>${codeSentence(code)}</p>
    ${own.map(packagePart)}
    ${others.length > 0 && html`<details><summary>${plural(others.length, 'package')} of dependencies</summary>${others.map(packagePart)}</details>`}`;
}

function packagePart(one: PackageCode): unknown {
  const { reached, all } = countsOf([one]);
  const files = one.files.filter(({ missed }) => Object.keys(missed).length > 0);
  return html`<details class="package"><summary><code>${one.name}</code>: ${formatCount(all - reached)} of ${formatCount(all)}</summary>
    ${files.map(({ path, missed }) => html`<p>${path && html`<b>${path.split('/').at(-1)}</b> `}<span class="mono">${Object.keys(missed).join(', ')}</span></p>`)}
  </details>`;
}
