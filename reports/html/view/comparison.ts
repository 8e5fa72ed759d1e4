/** A finding that needed no invariant: the statements of its requests side by side, and their effect beside the usual one. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import type { Anomaly } from '../../../harness/core/model/verdict.ts';
import { shellWord } from '../../../harness/core/util/shell.ts';
import { visible } from '../../text.ts';
import { withCode } from './code.ts';

export function ComparisonSection({ anomaly }: { anomaly: Anomaly }): VNode | null {
  if (anomaly.comparison === undefined) return null;
  const { requests, statements, runs, rows, remedy } = anomaly.comparison;
  const differenceRows = rows.map(
    ({ subject, cells }) =>
      html`<tr><th scope="row" class="mono">${visible(subject)}</th>${cells.map((cell, index) => html`<td class=${index === 0 ? 'hit' : undefined}>${visible(cell)}</td>`)}</tr>`,
  );
  const statementRows = statements.map(({ request, text, fault }) => {
    const content = html`${fault !== undefined && html`<b>${fault}:</b> `}<span class="mono">${visible(text)}</span>`;
    return html`<tr>${requests.map((_, index) => html`<td class=${index === request && fault !== undefined ? 'hit' : undefined}>${index === request && content}</td>`)}</tr>`;
  });
  return html`<section class="comparison">
    <h3>${anomaly.name} <span class="quiet mono">${anomaly.id}</span></h3>
    <p>${withCode(anomaly.because)}</p>
    ${table(['What differs', ...runs], differenceRows)}
    ${table(requests, statementRows)}
    <p><strong>The usual remedy:</strong> ${withCode(remedy)}</p>
    <p class="quiet">Repeat it with <code>--point ${shellWord(visible(anomaly.point ?? ''))}</code></p>
  </section>` as VNode;
}

const table = (heads: readonly string[], rows: readonly unknown[]): unknown =>
  rows.length > 0 &&
  html`<table><thead><tr>${heads.map((name) => html`<th scope="col">${visible(name)}</th>`)}</tr></thead><tbody>${rows}</tbody></table>`;
