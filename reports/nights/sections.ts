/** The sections of the index that compare a suite with earlier nights. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import type { MeasurementTrend } from '../../harness/core/nights/model.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { Table } from '../html/view/table.ts';
import { pageName } from '../model.ts';
import { dateOf } from '../server/overview.ts';
import {
  amountText,
  changeRows,
  changesHeading,
  measurementsHeading,
  notableMeasurements,
  sourceText,
  trendText,
} from './changes.ts';

/** In pixels. */
const plot = { height: 24, step: 8, bar: 6 };

export function ChangesSection({ suite }: { suite: SuiteResult }): VNode | null {
  const { changes } = suite;
  const heading = changes && changesHeading(changes);
  if (changes === undefined || heading === undefined) return null;
  const failures = changeRows(changes).map(
    ({ label, pattern, what, nights }) =>
      html`<tr><td><b>${label}</b></td><td>${linkTo(pattern, suite)}</td><td>${what}</td><td class="mono">${nights}</td></tr>`,
  );
  const worse = changes.measurements
    .filter(({ isWorse }) => isWorse)
    .map(
      (trend) =>
        html`<tr><td><b>worse</b></td><td>${linkTo(trend.pattern, suite)}</td><td>${trend.name} ${trendText(trend)}</td><td>${plotOf(trend, suite)}</td></tr>`,
    );
  const rows = [...failures, ...worse];
  return html`<section class="changes"><h2>${heading}</h2>
    ${rows.length > 0 && html`<${Table} label="Changes" heads=${['change', 'pattern', 'what', 'oldest to newest']}>${rows}<//>`}</section>` as VNode;
}

export function MeasurementsSection({ suite }: { suite: SuiteResult }): VNode | null {
  const rows = notableMeasurements(suite).map(
    (trend) => html`<tr><td>${linkTo(trend.pattern, suite)}</td><td>${trend.name}</td><td>${trendText(trend)}</td>
      <td>${plotOf(trend, suite)}</td><td>${sourceText(trend)}</td></tr>`,
  );
  if (rows.length === 0) return null;
  return html`<section><h2>${measurementsHeading}</h2>
    <${Table} label="Measurements" heads=${['pattern', 'measurement', 'worst', 'oldest to newest', 'run']}>${rows}<//></section>` as VNode;
}

/** A skipped pattern has no page. */
function linkTo(id: string, { findings }: SuiteResult): VNode | string {
  const finding = findings.find(({ pattern, skipped }) => pattern.id === id && skipped === undefined);
  return finding === undefined ? id : (html`<a href=${`./${pageName(finding)}`}>${id}</a>` as VNode);
}

function plotOf({ earlier, value: latest, unit, isWorse }: MeasurementTrend, { changes, id }: SuiteResult): VNode {
  const values = [...earlier, latest];
  const highest = Math.max(Number.MIN_VALUE, ...values.map((value) => value ?? 0));
  const texts = values.map((value) => (value === null ? 'not measured' : amountText(value, unit)));
  const bars = values.map((value, index) => {
    if (value === null) return null;
    const height = Math.max(1, Math.round((plot.height * value) / highest));
    const fill = isWorse && index === earlier.length ? 'var(--invalid)' : 'var(--text-quiet)';
    return html`<rect x=${index * plot.step} y=${plot.height - height} width=${plot.bar} height=${height} fill=${fill}>
      <title>${dateOf(changes?.nights[index] ?? id)}: ${texts[index]}</title></rect>`;
  });
  return html`<svg role="img" aria-label=${texts.join(', ')} width=${values.length * plot.step} height=${plot.height}>${bars}</svg>` as VNode;
}
