/** The claims with their evidence: the refuted ones first, then all of them in their original order. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { claimStatuses, type JudgedClaim } from '../../../harness/core/model/claims.ts';
import { claimWords, countOf, tallyText } from '../../claims.ts';
import { visible } from '../../text.ts';
import { Table } from './table.ts';

export function ClaimsPage({ claims, version }: { claims: readonly JudgedClaim[]; version: string }): VNode {
  const required = claims.filter(({ isRequired }) => isRequired);
  const refuted = claims.filter(({ status }) => status === 'refuted');
  const chapters = [...new Set(claims.map(({ chapter }) => chapter))];
  return html`<main class="static index claims">
    <header class="verdict pass"><p class="crumb">pitchpole ${version}</p>
      <h1><span class="name">“Mechanism Specifications”: its claims, with their evidence</span></h1>
      <p class="sentence">${tallyText(claims)}.</p>
      <p class="meaning">The claims, their wording, their kinds and their assignment to experiments are model-labelled.</p>
    </header>
    <${Table} label="What the verdicts mean" heads=${['verdict', 'all', 'core', 'meaning']}>${claimStatuses.map(
      (
        status,
      ) => html`<tr><th scope="row" class=${`status ${status}`}>${claimWords[status].glyph} ${claimWords[status].word}</th>
        <td>${countOf(claims, status)}</td><td>${countOf(required, status)}</td><td>${claimWords[status].meaning}</td></tr>`,
    )}<//>
    <details><summary>How to read a verdict</summary><ul>${readings.map((text) => html`<li>${text}</li>`)}</ul></details>
    ${refuted.length === 0 ? null : html`<h2>Refuted</h2><ul class="refutations">${refuted.map(({ id, claim, line }) => html`<li><a href=${`#${id}`}>${claim}</a> <span class="of">line ${line}</span></li>`)}</ul>`}
    <p class="filter needs-js"><label>Filter <input type="search" id="filter" placeholder="cache confirmed, core …" /></label> <span id="filter-count" role="status"></span></p>
    ${chapters.map((name) => {
      const own = claims.filter(({ chapter }) => chapter === name);
      return html`<section class="mechanism"><h2>${name} <span class="of">${tallyText(own)}</span></h2><ul class="tiles">${own.map(tile)}</ul></section>`;
    })}
  </main>` as VNode;
}

const readings = [
  'Core claims are the failure patterns, detections, preventions, resolutions, guarantees and formulas, and the tables of recovery times, scaling limits, performance and selection. Each has a measurement or a reason.',
  'Experiments run pitchpole’s implementations of the mechanisms, not the products that the claims name. Unless a row says “on containers”, they run in the simulator on three seeds that must agree. The cost of work in the simulator is a setting.',
  'A guarantee is confirmed if it held in those runs. This is not a proof.',
  'A claim about what to monitor is confirmed if the metric distinguishes a failing run from a healthy one.',
  'A recommendation is confirmed if it achieves its purpose. Whether it is the best option is not measured.',
  'A time range is treated as an upper limit: a faster result confirms it.',
];

function tile({ id, line, kind, claim, status, because, command, isRequired }: JudgedClaim): VNode {
  const { glyph, word } = claimWords[status];
  const words = [id, kind, claim, word, isRequired ? 'core' : ''].join(' ').toLowerCase();
  return html`<li class=${`tile ${status}`} id=${id} data-words=${words}>
    <span class=${`status ${status}`}><span aria-hidden="true">${glyph}</span> ${word}</span>
    <div>${claim}<div class="of">line ${line} · ${kind} · <a href=${`#${id}`}>${id}</a></div></div>
    <div>${visible(because)}${command === undefined ? null : html`<code class="command">${command}</code>`}</div>
  </li>` as VNode;
}
