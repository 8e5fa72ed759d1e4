/** The stability map: a table of load against trigger duration that shows whether goodput recovered. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { formatCount } from '#harness/core/measure/format';
import type { StabilityField, StabilityMap } from '#targets/catalogue/stability/model';
import type { VariantName } from '#targets/catalogue/tests';
import { durationText, jsonText } from '../../text.ts';

const glyphs = { back: '✓', away: '✕', overloaded: '–' } as const;

export function Stability({ map }: { map: StabilityMap }): VNode {
  const { trigger, watched, fields } = map;
  const options = Object.entries(trigger.options).map(([name, value]) => `, ${name} ${jsonText(value)}`);
  return html`<section class="stability"><h3>Stability map</h3>
    <p>Trigger: ${trigger.nemesis}${options}. ${sentenceOf(map)}</p>
    <div class="columns">${(['buggy', 'fixed'] as const).map((variant) => {
      const rows = fields[variant];
      return rows === undefined ? null : html`<${Grid} name=${nameOf(variant, map)} rows=${rows} map=${map} />`;
    })}</div>
    <p class="key"><span><span class="field back">✓</span> recovered, with the recovery time</span>
      <span><span class="field away">✕</span> not recovered ${durationText(watched)} after the trigger</span>
      <span><span class="field overloaded">–</span> overloaded even without a trigger</span></p>
  </section>` as VNode;
}

/** Without a buggy variant to compare with, the system under test is not called "fixed". */
const nameOf = (variant: VariantName, { fields }: StabilityMap): string =>
  fields.buggy === undefined ? 'system under test' : `${variant} variant`;

function sentenceOf(map: StabilityMap): string {
  const { fields, watched } = map;
  const counts = (['buggy', 'fixed'] as const).flatMap((variant) => {
    const all = fields[variant]?.flat();
    if (all === undefined) return [];
    return [
      `${all.filter(({ outcome }) => outcome === 'away').length} of ${all.length} cases of the ${nameOf(variant, map)}`,
    ];
  });
  return `Goodput did not recover within ${durationText(watched)} in ${counts.join(' and in ')}.`;
}

function Grid(props: { name: string; rows: readonly (readonly StabilityField[])[]; map: StabilityMap }): VNode {
  const { name, rows, map } = props;
  const { lengths, rates } = map;
  const row = (position: number): unknown => html`<tr><th scope="row">${secondsText(lengths[position] ?? 0)}</th>
    ${rows[position]?.map((field) => html`<td class=${`field ${field.outcome}`}><span aria-hidden="true">${glyphs[field.outcome]}</span>${wordOf(field)}</td>`)}</tr>`;
  return html`<div class="scroll map" tabindex="0" role="group" aria-label=${`Stability map of the ${name}`}><table>
    <caption>${name}: trigger duration (rows) by requests per second (columns)</caption>
    <tbody>${lengths.map((_, position) => row(lengths.length - 1 - position))}</tbody>
    <tfoot><tr><td></td>${rates.map((rate) => html`<th scope="col">${formatCount(Math.round(rate))}</th>`)}</tr></tfoot></table></div>` as VNode;
}

/** A cell's text, including an alternative to its colour and symbol for screen readers. */
function wordOf({ outcome, after }: StabilityField): unknown {
  if (outcome === 'back')
    return after === undefined ? html`<span class="sr">recovered</span>` : html` <small>${secondsText(after)}</small>`;
  return html`<span class="sr">${outcome === 'away' ? 'not recovered' : 'overloaded'}</span>`;
}

const secondsText = (time: number): string => `${(time / 1e9).toFixed(1)} s`;
