/** The answers about a user's configuration, on the index page. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { type ConfigurationReport, type GuaranteeResult, placeText } from '#harness/core/model/configuration-report';
import type { Finding } from '#targets/catalogue/results';
import {
  changeText,
  configurationTitle,
  currentSettings,
  guaranteeGlyph,
  guaranteeLabels,
  guaranteeOutcome,
  guaranteeText,
  settingCounts,
  startText,
  stateLabels,
  versionText,
} from '../../configuration.ts';
import { pageName } from '../../model.ts';
import { outcomeClass } from '../../status.ts';
import { visible } from '../../text.ts';
import { Table } from './table.ts';

export function ConfigurationSections(props: { report: ConfigurationReport; findings: readonly Finding[] }): VNode {
  const { report, findings } = props;
  const { start, guarantees, settings, adaptations } = report;
  const log = start.log === undefined ? null : html` <a href=${`./${start.log}`}>The log of ${start.node}</a>`;
  const guaranteeTable = html`<section><h2>What does it guarantee under faults?</h2>
    <${Table} label="Guarantees" heads=${['guarantee', 'result', 'fault', 'your settings', 'what would change it']}>
      ${guarantees.map((row) => guaranteeRow(row, findings))}<//></section>`;
  const settingTable = html`<section><h2>Is each setting in effect?</h2><p>${settingCounts(settings)}.</p>
    <${Table} label="Settings" heads=${['place', 'role', 'setting', 'state', 'detail']}>${settings.map(
      (setting) => html`<tr>${cells(placeText(setting), setting.role)}
        <td class="mono">${visible(`${setting.name} ${setting.value}`)}</td>${cells(stateLabels[setting.state], setting.detail)}</tr>`,
    )}<//></section>`;
  const adaptationTable = html`<section><h2>What was adapted?</h2>
    <${Table} label="Adaptations" heads=${['place', 'change', 'reason']}>${adaptations.map(
      (one) =>
        html`<tr>${cells(placeText(one))}<td class="mono">${visible(changeText(one) ?? '')}</td>${cells(one.because)}</tr>`,
    )}<//></section>`;
  return html`<div class="configuration">
    <section><h2>Does it start?</h2><p>${visible(configurationTitle(report))}. ${visible(versionText(report))}</p><p>${visible(startText(start))}${log}</p></section>
    ${guarantees.length === 0 ? null : guaranteeTable}
    ${settings.length === 0 ? null : settingTable}
    ${adaptations.length === 0 ? null : adaptationTable}
  </div>` as VNode;
}

const cells = (...texts: readonly (string | undefined)[]): unknown =>
  texts.map((text = '') => html`<td>${visible(text).split('`').map(asCodeIfOdd)}</td>`);

const asCodeIfOdd = (part: string, index: number): unknown => (index % 2 === 0 ? part : html`<code>${part}</code>`);

function guaranteeRow(row: GuaranteeResult, findings: readonly Finding[]): VNode {
  const finding = findings.find(({ pattern }) => pattern.id === row.pattern);
  const label = guaranteeLabels[row.guarantee];
  const status = `status ${outcomeClass(guaranteeOutcome(row) ?? 'SKIPPED')}`;
  return html`<tr><th scope="row"><span class=${status}>${guaranteeGlyph(row)}</span>${' '}
    ${finding === undefined ? label : html`<a href=${`./${pageName(finding)}`}>${label}</a>`}</th>
    ${cells(guaranteeText(row), row.when, currentSettings(row), row.advice)}</tr>` as VNode;
}
