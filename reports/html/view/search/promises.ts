/** The promises that were in force, each with its witness. */

import { html } from 'htm/preact';
import type { PromiseRow } from '#reports/search/promises';
import { withCode } from '../code.ts';

export const Promises = ({ promises }: { promises: readonly PromiseRow[] }): unknown =>
  promises.length > 0 &&
  html`<section class="promises"><h2>What was promised</h2><table><tbody>${promises.map(
    ({ name, value, evidence, isUntested }) =>
      html`<tr class=${isUntested ? 'never' : undefined}><th scope="row">${value ? html`<code>${name}: ${value}</code>` : withCode(name)}</th><td>${withCode(evidence)}</td></tr>`,
  )}</tbody></table></section>`;
