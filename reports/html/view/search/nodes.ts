/** The nodes at one moment: their states side by side, their stacks, their logs around that time, and the faults in effect. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { Nanos } from '#harness/core/model/types';
import { isProgramFrame } from '#harness/core/trace/fold-stacks';
import type { NodeStacks, StackGroup } from '#harness/core/trace/stacks';
import type { Line, Log, NodeRecords } from '#reports/search/records';
import type { CaseTrace } from '#reports/search/trace';
import { durationText, timestampText, visible } from '#reports/text';
import { commandLine } from './command.ts';
import { type Moment, timeId } from './moments.ts';

const linesAtFirst = { before: 5, after: 2 };
/** Enough for an error with a short stack trace. */
const linesOfCrash = { before: 16, after: 2 };
const moreLines = 20;
const openFields = 12;
/** A sample that is older is shown with its age, because roles can change in less time than lies between two samples. */
const current: Nanos = 10_000_000;

export function Nodes({ trace, moment }: { trace: CaseTrace; moment: Moment }): VNode {
  const { id, at, row } = moment;
  const faults = trace.faults.filter(({ from, to }) => from <= at && at <= to);
  const stacks = at === trace.rows.at(-1)?.at ? trace.stacks : [];
  return html`<section class="nodes" aria-label="The nodes at the chosen moment">
    <h2 aria-live="polite">The nodes at ${timestampText(at)}</h2>
    ${row?.details && html`<p class="effect"><b>${row.mark}</b> ${row.details}</p>`}
    <${States} trace=${trace} at=${at} />
    ${stacks.map((one) => stacksOf(one, at))}
    ${trace.nodes.map((node) => html`<${Lines} key=${`${id} ${node.name}`} log=${node} at=${at} heading=${`Log of ${node.name}`} />`)}
    ${
      faults.length > 0 &&
      html`<details key="faults"><summary><h3>What the faults did</h3></summary>
        ${faults.map(({ nemesis, effect }) => html`<p class="effect"><b>${nemesis}</b> ${effect}</p>`)}</details>`
    }
    ${trace.traffic.map((log) => html`<details><summary><h3>${log.name}</h3></summary><${Lines} key=${id} log=${log} at=${at} /></details>`)}
    ${trace.inspect && html`<h3>Stacks and data folders</h3>${commandLine('', `${trace.inspect} --at ${row?.kind === 'step' ? id : timeId(stacks[0]?.at ?? at)}`)}`}
  </section>` as VNode;
}

function States({ trace, at }: { trace: CaseTrace; at: Nanos }): unknown {
  const [isWhole, setWhole] = useState(false);
  const columns = trace.nodes.filter(({ states }) => states.length > 0).map((node) => columnOf(node, trace, at));
  const names = [...new Set(columns.flatMap(({ fields }) => [...fields.keys()]))];
  if (names.length === 0) return null;
  const shown = isWhole ? names : names.slice(0, openFields);
  return html`<div class="states" tabindex="0" role="group" aria-label="States"><table>
      <thead><tr><td />${columns.map(({ name, remark }) => html`<th scope="col">${name}<small>${remark}</small></th>`)}</tr></thead>
      <tbody>${shown.map((name) => html`<tr><th scope="row">${name}</th>${columns.map(({ fields, isAway }) => html`<td class=${isAway ? 'quiet' : undefined}>${fields.get(name)}</td>`)}</tr>`)}</tbody>
    </table></div>
    ${names.length > openFields && html`<button class="link needs-js" onClick=${() => setWhole(!isWhole)}>${isWhole ? 'Fewer fields' : `All ${names.length} fields`}</button>`}`;
}

function columnOf({ name, states }: NodeRecords, { lanes }: CaseTrace, at: Nanos) {
  const state = states.findLast(({ from }) => from <= at);
  const role = lanes.find((lane) => lane.name === name)?.roles.findLast(({ from }) => from <= at);
  const isAway = role?.kind === 'down' || role?.kind === 'paused';
  const age = state === undefined || at - state.to <= current ? [] : [`as of ${durationText(at - state.to)} earlier`];
  return { name, isAway, fields: new Map(state?.fields), remark: [...(isAway ? [role.label] : []), ...age].join(', ') };
}

function Lines({ log: { name, lines, file }, at, heading }: { log: Log; at: Nanos; heading?: string }): unknown {
  const now = lines.findLastIndex((line) => line.at <= at) + 1;
  const hasCrashed = lines.slice(Math.max(0, now - 2), now).some((line) => line.isRemark && /^crashed/.test(line.text));
  const [{ before, after }, setShown] = useState(hasCrashed ? linesOfCrash : linesAtFirst);
  // A button that was disabled or removed would lose the keyboard's focus.
  const more = (text: string, hasMore: boolean, shown: typeof linesAtFirst): unknown =>
    html`<button class="link needs-js" aria-label=${`${text}: ${name}`} aria-disabled=${!hasMore} onClick=${() => setShown(shown)}>${text}</button>`;
  const lineOf = (line: Line): unknown =>
    html`<p class=${line.isRemark ? 'remark' : undefined}><span class="when">${timestampText(line.at)}</span><span>${line.text}</span></p>`;
  if (lines.length === 0)
    return html`<div class="log">${heading && html`<h3>${heading}</h3>`}<small class="quiet">It is empty.</small></div>`;
  return html`<div class="log">
    <div class="log-head">${heading && html`<h3>${heading}</h3>`}
      ${more('Earlier', now > before, { before: before + moreLines, after })}
      ${more('Later', now + after < lines.length, { before, after: after + moreLines })}
      ${file && html`<a href=${`./${encodeURI(file)}`}>Whole file</a>`}</div>
    ${lines.slice(Math.max(0, now - before), now).map(lineOf)}
    <p class="now"><span class="when">${timestampText(at)}</span></p>
    <div class="quiet">${lines.slice(now, now + after).map(lineOf)}${lines.every(({ isRemark }) => isRemark) && html`<small>The node has printed nothing.</small>`}</div></div>`;
}

const stacksOf = ({ node, at, groups, missing }: NodeStacks, chosen: Nanos): unknown =>
  html`<h3>Stacks of ${node}${at !== chosen && ` at ${timestampText(at)}`}</h3>
    ${missing && html`<p class="stack quiet">${visible(missing)}</p>`}${groups.map(groupOf)}`;

function groupOf({ count, title, frames }: StackGroup): unknown {
  const telling = frames.find(isProgramFrame) ?? frames[0];
  return html`<details class="stack"><summary>${visible(telling?.name ?? '')} <span class="quiet">${count > 1 && `${count} × `}${visible(title)}</span></summary>
    <ol>${frames.map(({ name, place = '' }) => html`<li>${visible(name)} <span class="quiet">${visible(place)}</span></li>`)}</ol></details>`;
}
