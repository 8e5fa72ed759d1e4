/** The table of calls, log lines and faults, with its search and filters. */
import { escapeRegExp } from 'es-toolkit';
import { html } from 'htm/preact';
import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { counted, formatCount } from '#harness/core/measure/format';
import type { Call } from '#harness/core/model/types';
import type { PageTrace } from '#reports/run-page';
import { durationText, visible } from '#reports/text';
import { type Link, wordPattern } from '#reports/trace/attribution';
import { isErrorLine, isMark, isUnrelated, type Row } from '#reports/trace/rows';

const perPage = 200;
/** More concurrent log lines than this would bury the operation's own, so they start hidden. */
const fewLines = 12;

interface Props {
  readonly all: readonly Row[];
  /** Absent if no operation is selected. */
  readonly around: readonly Row[] | undefined;
  readonly services: PageTrace['services'];
  readonly children: ComponentChildren;
}

interface Filters {
  readonly isWholeRun: boolean;
  readonly search: string;
  /** Empty for all. */
  readonly services: readonly string[];
  /** Whether to show the calls and log lines that are not linked to the operation. */
  readonly call: boolean;
  readonly log: boolean;
}

function firstFilters(around: Props['around']): Filters {
  const count = (kind: Row['kind'], unrelated: boolean): number =>
    around?.filter((row) => row.kind === kind && isUnrelated(row) === unrelated).length ?? 0;
  return {
    isWholeRun: around === undefined,
    search: '',
    services: [],
    call: around !== undefined && count('call', false) === 0,
    log: count('log', false) === 0 || count('log', true) <= fewLines,
  };
}

export function Records({ all, around, services, children }: Props): VNode {
  const [filters, setFilters] = useState(() => firstFilters(around));
  const [paged, setPaged] = useState<number | undefined>(undefined);
  const scroll = useRef<HTMLDivElement>(null);
  const change = (patch: Partial<Filters>): void => {
    setFilters((before) => ({ ...before, ...patch }));
    setPaged(undefined);
  };
  const serviceOf = (node: string): string => (Object.hasOwn(services, node) ? (services[node] as string) : node);
  const names = useMemo(() => [...new Set(all.flatMap(({ nodes }) => nodes.map(serviceOf)))].sort(), [all]);
  const words = filters.search.toLowerCase().split(/\s+/).filter(Boolean);
  const isFound = (row: Row): boolean => {
    const isChosen =
      filters.services.length === 0 || row.nodes.some((node) => filters.services.includes(serviceOf(node)));
    if (words.length === 0) return isChosen || isMark(row);
    const text = `${row.nodes.join(' ')} ${row.call?.label ?? ''} ${row.text} ${row.call?.reply ?? ''}`.toLowerCase();
    return isChosen && words.every((word) => text.includes(word));
  };
  const isShown = (row: Row): boolean => !isUnrelated(row) || filters[row.kind as 'call' | 'log'];
  const everywhere = useMemo(() => all.filter(isFound), [all, filters]);
  const found = filters.isWholeRun || around === undefined ? everywhere : around.filter(isFound);
  const rows = found.filter(isShown);
  // The whole run opens at the operation, or else at the end of the start-up.
  const anchorAt = around?.find(({ kind }) => kind === 'operation')?.at ?? 0;
  const anchor = filters.isWholeRun && words.length === 0 ? rows.findIndex(({ at }) => at >= anchorAt) : 0;
  const first = paged ?? Math.max(0, anchor - (Math.max(0, anchor) % perPage));
  const shown = rows.slice(first, first + perPage);
  useLayoutEffect(() => {
    const element = scroll.current;
    if (element === null) return;
    // What explains an anomaly is usually just before and just after the fault that hit the operation.
    const lastAt = around?.findLast(({ kind }) => kind === 'operation')?.at ?? 0;
    const faultAt = shown.findIndex((row) => isMark(row) && row.at >= anchorAt && row.at <= lastAt);
    const [position, share] = filters.isWholeRun ? [anchor - first, 0.15] : [faultAt, 0.5];
    const row = paged === undefined ? element.querySelectorAll<HTMLElement>('tbody tr')[position] : undefined;
    element.scrollTo(0, row === undefined ? 0 : row.offsetTop - share * element.clientHeight);
  }, [filters, paged]);

  const toggle = (kind: 'call' | 'log', noun: string): VNode => {
    const count = found.filter((row) => row.kind === kind && isUnrelated(row)).length;
    const label = around === undefined ? noun : `${filters.isWholeRun ? 'other' : 'concurrent'} ${noun}`;
    return html`<label><input type="checkbox" checked=${filters[kind]} onChange=${() => change({ [kind]: !filters[kind] })} />
      ${` ${label} (${formatCount(count)})`}</label>` as VNode;
  };
  const choose = (name: string): void =>
    change({ services: names.filter((other) => filters.services.includes(other) !== (other === name)) });
  const hidden = words.length === 0 ? 0 : everywhere.length - rows.length;
  const hit = new Set(all.flatMap(({ fault }) => fault?.options.call ?? []));
  return html`<div class="trace-records">
    <div class="controls">
      ${
        around &&
        html`<span class="group" role="group" aria-label="Scope">
          <button aria-pressed=${!filters.isWholeRun} onClick=${() => change({ isWholeRun: false })}>this operation</button>
          <button aria-pressed=${filters.isWholeRun} onClick=${() => change({ isWholeRun: true, log: true })}>whole run</button></span>`
      }
      <input type="search" aria-label="Search calls and log lines" placeholder="Search" value=${filters.search}
        onInput=${(event: Event) => change({ search: (event.currentTarget as HTMLInputElement).value })} />
      <span class="group" role="group" aria-label="Filter by service">
        <button aria-pressed=${filters.services.length === 0} onClick=${() => change({ services: [] })}>all</button>
        ${names.map((name) => html`<button aria-pressed=${filters.services.includes(name)} onClick=${() => choose(name)}>${visible(name)}</button>`)}</span>
      <span class="trace-toggles">${toggle('log', 'log lines')}${toggle('call', 'calls')}</span>
    </div>
    ${children}
    <div class="trace-rows" ref=${scroll} tabindex="0" role="group" aria-label="Calls, log lines and faults">
      <table>
        <thead><tr><th scope="col">time (s)</th><th scope="col">service</th><th scope="col">call or log line</th>
          ${around && html`<th scope="col" title="A question mark means that the match may be a coincidence.">linked by</th>`}</tr></thead>
        <tbody>${shown.map(
          (row) => html`<${RecordRow} row=${row} words=${words} isHit=${row.call !== undefined && hit.has(row.call.id)}
            unlinked=${around && (filters.isWholeRun ? '' : 'concurrent')} />`,
        )}</tbody>
      </table>
      ${rows.length === 0 && html`<p class="quiet">Nothing matches.</p>`}
      ${hidden > 0 && html`<p><button class="link" onClick=${() => change({ isWholeRun: true, call: true, log: true })}>Show ${counted(hidden, 'more match', 'more matches')} in the whole run</button></p>`}
    </div>
    ${
      rows.length > perPage &&
      html`<p class="trace-pages"><button disabled=${first === 0} onClick=${() => setPaged(first - perPage)}>earlier</button>
        <button disabled=${first + perPage >= rows.length} onClick=${() => setPaged(first + perPage)}>later</button>
        <span class="quiet">${`${formatCount(first + 1)}–${formatCount(first + shown.length)} of ${formatCount(rows.length)}`}</span></p>`
    }
  </div>` as VNode;
}

/** @param unlinked the last cell of a record without a link. Undefined if there is no such column. */
function RecordRow(props: { row: Row; words: readonly string[]; isHit: boolean; unlinked: string | undefined }): VNode {
  const { row, words, isHit, unlinked } = props;
  const { at, kind, nodes, call, link } = row;
  const patterns = words.length > 0 ? words.map(escapeRegExp) : link === undefined ? [] : [wordPattern(link.term)];
  const isDimmed = unlinked !== undefined && isUnrelated(row);
  const source = kind === 'operation' ? `client → ${nodes[0]}` : isMark(row) ? '' : nodes.join(' → ');
  return html`<tr class=${`trace-${kind}-row${isDimmed ? ' unrelated' : ''}${isErrorLine(row) ? ' error' : ''}`}>
    <td class="number">${(at / 1e9).toFixed(4)}</td>
    <td class="source">${visible(source)}</td>
    <td class="text">${isMark(row) && html`<span aria-hidden="true">${kind === 'fault' ? '▨ ' : '◆ '}</span>`}${highlighted(row.text, patterns)}
      ${call && !call.isOneWay && replyOf(call, patterns)}${isHit && html`${' '}<strong class="hit">(hit by the fault)</strong>`}</td>
    ${unlinked !== undefined && html`<td class="link">${link === undefined ? isDimmed && unlinked : linkText(link)}</td>`}
  </tr>` as VNode;
}

function replyOf({ reply, sentAt, answeredAt, isError, isPush }: Call, patterns: readonly string[]): VNode {
  if (answeredAt === undefined) return html`<strong class="reply bad"> → no reply</strong>` as VNode;
  const text = highlighted(reply ?? '', patterns);
  const duration = isPush ? '' : ` (${durationText(answeredAt - sentAt)})`;
  return html`<span class=${isError ? 'reply bad' : 'reply'}> → ${text}${duration}</span>` as VNode;
}

function linkText({ by, term, isCertain }: Link): string {
  const text = { key: 'key', id: `ID ${visible(term.slice(0, 8))}`, reply: 'reply', transaction: 'transaction' }[by];
  return isCertain ? text : `${text}?`;
}

function highlighted(text: string, patterns: readonly string[]): unknown {
  const safe = visible(text);
  if (patterns.length === 0) return safe;
  const parts = safe.split(new RegExp(`(${patterns.join('|')})`, 'i'));
  return parts.map((part, position) => (position % 2 === 0 ? part : html`<mark>${part}</mark>`));
}
