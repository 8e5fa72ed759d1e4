/** What helps to find the cause of a page's first violation: a crashed node's last output, and the faults that suffice. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted } from '#harness/core/measure/format';
import { injectedFaults } from '#harness/core/measure/phases';
import type { FlawPage } from '#reports/finding-page';
import { faultText, visible } from '#reports/text';

/** Enough for an error with a short stack trace. */
const maxLines = 12;
const maxFaults = 3;

export function LastOutput({ flaw }: { flaw: FlawPage }): VNode | null {
  const { anomaly, history, trace } = flaw[flaw.primary] ?? {};
  if (anomaly?.name !== 'node-crashed' || history === undefined || trace === undefined) return null;
  const crash = history.events.findLast(({ kind, at }) => kind === 'crashed' && at <= (anomaly.at ?? history.endedAt));
  if (crash === undefined) return null;
  const lines = trace.logs.filter(({ node, at, text }) => node === crash.node && at <= crash.at && text.trim() !== '');
  if (lines.length === 0) return null;
  const output = lines.slice(-maxLines).map(({ text }) => visible(text));
  return html`<details open><summary>The last output of ${crash.node}</summary><pre tabindex="0">${output.join('\n')}</pre></details>` as VNode;
}

export function SufficientFaults({ flaw }: { flaw: FlawPage }): VNode | null {
  const { name, shrunk, shrinkage, hasBuggyVariant, fixed } = flaw;
  if (shrunk?.history === undefined || shrinkage === undefined || hasBuggyVariant) return null;
  // Of several anomalies, another one may have been shrunk, which needs other faults.
  if (fixed?.verdicts.some(({ anomalies }) => anomalies.some((one) => one.name !== fixed.anomaly?.name))) return null;
  const faults = injectedFaults(shrunk.history).map((fault) => visible(faultText(fault)));
  if (faults.length >= shrinkage.of.faults || faults.length > maxFaults) return null;
  const text =
    faults.length === 0
      ? 'without any fault'
      : `with only ${faults.length} of the ${counted(shrinkage.of.faults, 'fault')}: ${faults.join('; ')}`;
  return html`<p class="situation">The <a href=${`#${name}/shrunk`}>shrunk run</a> fails ${text}.</p>` as VNode;
}
