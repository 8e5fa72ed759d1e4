/** The errors found in the specification, then all claims with their evidence in their original order. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { claimStatuses, type EvaluatedClaim } from '#targets/claims/model';
import { claimLabels, countExperiments, errorsOf, tallyText, withStatus } from '../../claims.ts';
import { visible } from '../../text.ts';
import { Table } from './table.ts';

export function ClaimsPage({ claims, version }: { claims: readonly EvaluatedClaim[]; version: string }): VNode {
  const required = claims.filter(({ isRequired }) => isRequired);
  const errors = errorsOf(claims);
  const chapters = [...new Set(claims.map(({ chapter }) => chapter))];
  return html`<main class="static index claims">
    <header class="verdict pass"><p class="crumb">pitchpole ${version}</p>
      <h1><span class="name">“Mechanism Specifications”: its claims, with their evidence</span></h1>
      <p class="sentence">${tallyText(claims)}.</p>
      <p class="meaning">The claims, their wording, their kinds and their assignment to experiments are model-labelled.</p>
    </header>
    ${errors.length === 0 ? null : html`<h2>What is wrong in the specification</h2><ol>${errors.map(errorItem)}</ol>`}
    <h2>All claims</h2>
    <${Table} label="What the verdicts mean" heads=${['verdict', 'claims', 'experiments', 'core claims', 'meaning']}>${claimStatuses.map(
      (status) => {
        const { glyph, word, meaning } = claimLabels[status];
        const group = withStatus(claims, status);
        return html`<tr><th scope="row" class=${`status ${status}`}>${glyph} ${word}</th>
          <td>${group.length}</td><td>${countExperiments(group)}</td><td>${withStatus(required, status).length}</td><td>${meaning}</td></tr>`;
      },
    )}<//>
    <details><summary>How to read a verdict</summary><ul>${notes.map((text) => html`<li>${text}</li>`)}</ul></details>
    <p class="filter needs-js"><label>Filter <input type="search" id="filter" placeholder="cache confirmed, core …" /></label> <span id="filter-count" role="status"></span></p>
    ${chapters.map((name) => {
      const own = claims.filter(({ chapter }) => chapter === name);
      return html`<section class="mechanism"><h2>${name} <span class="of">${tallyText(own)}</span></h2><ul class="tiles">${own.map(tile)}</ul></section>`;
    })}
  </main>` as VNode;
}

const notes = [
  'Experiments run our own implementations of the mechanisms, not the products that the specification names. They run in the simulator unless a row says “on containers”.',
  'A verdict needs three seeds to agree. A guarantee that held in those runs is not proven.',
  'A figure is confirmed only if it holds across a sweep of the settings that it depends on, or was measured on containers. Simulated time never decides a real duration or rate.',
  'Claims that share an experiment are not independent results.',
  'Core claims are the failure patterns, detections, preventions, resolutions, guarantees and formulas, and the tables of recovery times, scaling limits, performance and selection. Each has an experiment or a specific reason for having none.',
];

const errorItem = ([text, refuted]: readonly [string, readonly EvaluatedClaim[]]): VNode =>
  html`<li><p>${text} ${refuted.map(({ id, line }) => html`<a href=${`#${id}`}>Line ${line}</a>. `)}</p></li>` as VNode;

function tile({ id, line, kind, claim, status, because, command, isRequired }: EvaluatedClaim): VNode {
  const { glyph, word } = claimLabels[status];
  const words = [id, kind, claim, word, isRequired ? 'core' : ''].join(' ').toLowerCase();
  return html`<li class=${`tile ${status}`} id=${id} data-words=${words}>
    <span class=${`status ${status}`}><span aria-hidden="true">${glyph}</span> ${word}</span>
    <div>${claim}<div class="of">line ${line} · ${kind} · <a href=${`#${id}`}>${id}</a></div></div>
    <div>${visible(because)}${command === undefined ? null : html`<code class="command">${command}</code>`}</div>
  </li>` as VNode;
}
