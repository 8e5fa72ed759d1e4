/** The proof of an anomaly as numbered steps: a counterexample, a cycle or a list of operations. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted, formatCount } from '#harness/core/measure/format';
import type { Operation } from '#harness/core/model/types';
import type { Anomaly, Counterexample } from '#harness/core/model/verdict';
import { type Focus, transactionText } from '#reports/gist';
import { operationsByIndex, type RunPage } from '#reports/run-page';
import { withLast } from '#reports/summary';
import { requestText, resultText, timestampText, visible } from '#reports/text';
import { focusIn } from '../summary.ts';
import { Cycle } from './cycle.ts';

/** The number of final steps that are shown expanded. */
const shownSteps = 6;

/** @param picture the excerpt of an anomaly that the page has not drawn yet */
export function CounterexampleSection({ run, picture }: { run: RunPage; picture?: VNode }): VNode | null {
  const { anomaly } = run;
  if (anomaly === undefined) return null;
  const { counterexample, cycle } = anomaly;
  // A plain list of the evidence would only repeat the waterfall.
  const isListed = run.waterfall === undefined;
  if (!isListed && (counterexample ?? cycle ?? picture) === undefined) return null;
  const byIndex = operationsByIndex(run.history);
  const line = (index: number): VNode => operationLine(byIndex, index);
  return html`<section class="counterexample">
    <h3>${cycle !== undefined ? 'Cycle' : counterexample === undefined ? 'Evidence' : 'Counterexample'}: ${anomaly.name}</h3>
    <p>${anomaly.because}</p>
    ${picture}
    ${run.cause === undefined ? null : html`<p><strong>Cause:</strong> ${run.cause.because}${run.cause.at === undefined ? '' : ` (${run.cause.name}, ${timestampText(run.cause.at)})`}</p>`}
    ${
      cycle !== undefined
        ? html`<${Cycle} steps=${cycle} line=${line} />`
        : counterexample === undefined
          ? isListed && html`<${EvidenceList} anomaly=${anomaly} focus=${focusIn(run)} byIndex=${byIndex} />`
          : html`<${Steps} counterexample=${counterexample} byIndex=${byIndex} />`
    }
  </section>` as VNode;
}

type ByIndex = ReadonlyMap<number, Operation>;

export const operationLine = (byIndex: ByIndex, index: number, result?: string): VNode => {
  const operation = byIndex.get(index);
  if (operation === undefined) return html`<span class="mono">#${index} (not included in this page)</span>` as VNode;
  const text =
    transactionText(operation) ?? html`${requestText(operation)} <b>${result ?? resultText(operation, 60)}</b>`;
  return html`<span><span class="mono">#${index} ${text}</span>
    <span class="quiet"> client ${operation.process} at ${operation.node}, ${timestampText(operation.calledAt)} to ${operation.returnedAt === undefined ? '(open)' : timestampText(operation.returnedAt)}</span></span>` as VNode;
};

function EvidenceList({
  anomaly,
  focus: { read },
  byIndex,
}: {
  anomaly: Anomaly;
  focus: Focus;
  byIndex: ByIndex;
}): VNode | null {
  const atMost = 12;
  if (anomaly.operations.length === 0) return null;
  const more = anomaly.operations.length - atMost;
  return html`<ul class="steps plain">
    ${withLast(anomaly.operations, atMost).map((index, position) =>
      read === undefined || read.index === index
        ? html`<li class="blocked"><span class="cross-mark" aria-hidden="true">✕</span><div>${operationLine(byIndex, index, read?.text)}</div></li>`
        : html`<li><span class="number-mark">${position + 1}</span><div>${operationLine(byIndex, index)}</div></li>`,
    )}
    ${more > 0 ? html`<li class="more">showing ${atMost} of ${formatCount(anomaly.operations.length)} operations</li>` : null}
  </ul>` as VNode;
}

/** @param cap the number of earlier steps that can be unfolded */
export function Steps({
  counterexample,
  byIndex,
  cap = 200,
}: {
  counterexample: Counterexample;
  byIndex: ByIndex;
  cap?: number;
}): VNode {
  const { stations, state, blocked, model, key } = counterexample;
  const hidden = Math.max(0, stations.length - shownSteps);
  const item = (step: Counterexample['stations'][number], position: number): VNode =>
    html`<li><span class="number-mark">${position + 1}</span><div>${operationLine(byIndex, step.operation)}
      <div class="state">state after: <code>${visible(step.state)}</code></div></div></li>` as VNode;
  return html`<div>
    <p class="quiet">The longest valid order of the operations${key === undefined ? '' : ` on ${key}`} for a ${model}${' '}
      (${counted(stations.length, 'step')}), followed by the operations that cannot come next.</p>
    ${
      hidden > 0
        ? html`<details><summary>${counted(hidden, 'earlier step')}</summary>
      <ol class="steps">${hidden > cap ? html`<li class="more">showing the last ${cap} of ${formatCount(hidden)}</li>` : null}
        ${stations.slice(Math.max(0, hidden - cap), hidden).map((step, position) => item(step, Math.max(0, hidden - cap) + position))}</ol></details>`
        : null
    }
    <ol class="steps">
      ${stations.slice(hidden).map((step, position) => item(step, hidden + position))}
      <li class="state-before">state at this point: <code>${visible(state)}</code></li>
      ${blocked.slice(0, 8).map(
        ({ operation, why }) => html`<li class="blocked"><span class="cross-mark" aria-hidden="true">✕</span>
        <div><strong>cannot come next: </strong>${operationLine(byIndex, operation)}<div class="why">${visible(why)}</div></div></li>`,
      )}
      ${blocked.length > 8 ? html`<li class="more">showing 8 of ${formatCount(blocked.length)} operations that cannot come next</li>` : null}
    </ol>
  </div>` as VNode;
}
