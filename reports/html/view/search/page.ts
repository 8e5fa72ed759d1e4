/** The page of a search. All of it is static, apart from the viewer of each failure. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted } from '#harness/core/measure/format';
import { operationsByIndex } from '#reports/run-page';
import type { Case, SearchPage } from '#reports/search/page';
import { statusClass, statusGlyph, statusLabel } from '#reports/status';
import { withCode } from '../code.ts';
import { warningOf } from '../frame.ts';
import { excerptOf } from '../page.ts';
import { operationLine, Steps } from '../proof/counterexample.ts';
import { Cycle } from '../proof/cycle.ts';
import { commandLine } from './command.ts';
import { Coverage } from './coverage.ts';
import { Promises } from './promises.ts';
import { Viewer } from './viewer.ts';

export function SearchView({ page, costs }: { page: SearchPage; costs: unknown }): VNode {
  const { status, summary, cases, gaps, coverage } = page;
  const only = summary === undefined ? cases[0] : undefined;
  const failures = cases.filter(({ anomaly }) => anomaly !== undefined);
  const undecided = cases.slice(failures.length);
  // An open failure would push the others out of sight.
  const fold = (one: Case): VNode => foldedCase(one, cases.indexOf(one), failures.length <= 1 && one === cases[0]);
  const unlisted = page.undecided - undecided.length;
  return html`<main class="static search">
    <header class=${`verdict ${statusClass(status)}`}>
      <p class="crumb"><a href="./index.html">All patterns of this run</a></p>
      <h1><span class="word"><span aria-hidden="true">${statusGlyph(status)}</span> ${statusLabel(status)}</span> ${page.id}</h1>
      <p class="sentence">${withCode(summary ?? only?.sentence ?? '')}</p>
      ${page.warnings.map(warningOf)}
      ${only ? originOf(only) : page.replay && commandLine('Replay', page.replay)}
    </header>
    ${only ? detailsOf(only, 0) : failures.length > 0 && html`<section><h2>Failures</h2>${failures.map(fold)}</section>`}
    ${
      undecided.length > 0 &&
      html`<section><h2>Without a verdict</h2>${undecided.map(fold)}
        ${unlisted > 0 && html`<p class="quiet">And ${counted(unlisted, 'more run')}.</p>`}</section>`
    }
    ${failures.length === 0 && html`<${Promises} promises=${page.promises} />`}
    ${gaps.length > 0 && html`<section class="gaps"><h2>Not tested</h2><ul>${gaps.map((gap) => html`<li>${withCode(gap)}</li>`)}</ul></section>`}
    ${costs}
    ${
      failures.length > 0
        ? html`<details class="part"><summary><h2>${coverage.title}</h2></summary><${Coverage} coverage=${coverage} /></details>`
        : html`<section><h2>${coverage.title}</h2><${Coverage} coverage=${coverage} /></section>`
    }
    <details class="part"><summary><h2>Environment</h2></summary>
      <dl class="facts wide">${page.environment.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl></details>
    <div class="toast" role="status" />
  </main>` as VNode;
}

function foldedCase(one: Case, position: number, isOpen: boolean): VNode {
  const { status, label, sentence } = one;
  return html`<details class=${`case ${statusClass(status)}`} open=${isOpen}>
    <summary><span class="glyph" aria-hidden="true">${statusGlyph(status)}</span>
      <span>${withCode(sentence)} <span class="quiet">${label}</span></span></summary>
    ${originOf(one)}${detailsOf(one, position)}</details>` as VNode;
}

const originOf = ({ guarantee, origin, histories, replay }: Case): unknown =>
  html`${guarantee && html`<p class="guarantee"><b>The guarantee that broke:</b> ${withCode(guarantee)}</p>`}
    <p class="quiet origin">${origin}${histories.map(([name, file]) => html` <a href=${`./${encodeURI(file)}`}>${name}</a>`)}</p>${replay && commandLine('Replay', replay)}`;

function detailsOf(one: Case, position: number): unknown {
  const { trace, otherRuns, otherAnomalies } = one;
  return html`${one.anomaly && excerptOf(one.anomaly)}
    ${trace && html`<div class="viewer" data-case=${position}><${Viewer} trace=${trace} /></div>`}
    ${proofOf(one)}
    ${otherAnomalies.length > 0 && part('Other anomalies of this run', html`<ul>${otherAnomalies.map((text) => html`<li>${withCode(text)}</li>`)}</ul>`)}
    ${
      otherRuns.length > 0 &&
      part(
        'Other runs with this failure',
        otherRuns.map(([name, replay]) => commandLine(name, replay)),
      )
    }`;
}

function proofOf({ anomaly, history }: Case): unknown {
  const byIndex = operationsByIndex(history);
  if (anomaly?.cycle !== undefined)
    return part(
      'The cycle of transactions',
      html`<${Cycle} steps=${anomaly.cycle} line=${(index: number) => operationLine(byIndex, index)} />`,
    );
  const { counterexample } = anomaly ?? {};
  return (
    counterexample &&
    part('Why no order of the operations is valid', html`<${Steps} ...${{ counterexample, byIndex }} cap=${20} />`)
  );
}

const part = (title: string, content: unknown): unknown =>
  html`<details class="part"><summary><h2>${title}</h2></summary>${content}</details>`;
