/** The stability map as tables: load across, length of the trigger upwards, and in each field whether goodput came back. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { formatCount } from '../../../harness/core/measure/format.ts';
import type { StabilityField, StabilityMap } from '../../../harness/core/model/stability.ts';
import { durationText, jsonText } from '../../text.ts';

const glyphs = { back: '✓', away: '✕', overloaded: '–' } as const;

export function Stability({ map }: { map: StabilityMap }): VNode {
  const { trigger, watched, fields } = map;
  const options = Object.entries(trigger.options).map(([name, value]) => `, ${name} ${jsonText(value)}`);
  return html`<section class="stability"><h3>Where goodput comes back</h3>
    <p>Trigger: ${trigger.nemesis}${options}. ${sentenceOf(map)}</p>
    <div class="columns">${(['flawed', 'fixed'] as const).map((twin) => {
      const rows = fields[twin];
      return rows === undefined ? null : html`<${Grid} name=${`${twin} variant`} rows=${rows} map=${map} />`;
    })}</div>
    <p class="key"><span><span class="field back">✓</span> back, after so long</span>
      <span><span class="field away">✕</span> still away ${durationText(watched)} after the trigger</span>
      <span><span class="field overloaded">–</span> too much without any trigger</span></p>
  </section>` as VNode;
}

function sentenceOf({ fields, watched }: StabilityMap): string {
  const away = (['flawed', 'fixed'] as const).flatMap((twin) => {
    const all = fields[twin]?.flat();
    if (all === undefined) return [];
    return [`${all.filter(({ outcome }) => outcome === 'away').length} of ${all.length} fields of the ${twin} variant`];
  });
  return `Goodput stays away for ${durationText(watched)} and longer in ${away.join(' and in ')}.`;
}

function Grid(props: { name: string; rows: readonly (readonly StabilityField[])[]; map: StabilityMap }): VNode {
  const { name, rows, map } = props;
  const { lengths, rates } = map;
  const row = (place: number): unknown => html`<tr><th scope="row">${secondsText(lengths[place] ?? 0)}</th>
    ${rows[place]?.map((field) => html`<td class=${`field ${field.outcome}`}><span aria-hidden="true">${glyphs[field.outcome]}</span>${wordOf(field)}</td>`)}</tr>`;
  return html`<div class="scroll map" tabindex="0" role="group" aria-label=${`Stability map of the ${name}`}><table>
    <caption>${name}: trigger upwards, calls a second across</caption>
    <tbody>${lengths.map((_, place) => row(lengths.length - 1 - place))}</tbody>
    <tfoot><tr><td></td>${rates.map((rate) => html`<th scope="col">${formatCount(Math.round(rate))}</th>`)}</tr></tfoot></table></div>` as VNode;
}

/** What is seen as a colour and a mark is said, too. */
function wordOf({ outcome, after }: StabilityField): unknown {
  if (outcome === 'back')
    return after === undefined ? html`<span class="sr">back</span>` : html` <small>${secondsText(after)}</small>`;
  return html`<span class="sr">${outcome === 'away' ? 'stays away' : 'overloaded'}</span>`;
}

const secondsText = (time: number): string => `${(time / 1e9).toFixed(1)} s`;
