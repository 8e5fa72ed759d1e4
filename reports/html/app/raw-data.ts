/** A paginated, filterable table of a run's operations. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { formatCount } from '#harness/core/measure/format';
import type { Operation } from '#harness/core/model/types';
import type { RunPage } from '../../run-page.ts';
import { requestText, resultText } from '../../text.ts';
import { wrongOperations } from '../view/summary.ts';
import { operationCells, operationHeads, Table } from '../view/table.ts';

const perPage = 100;

export function RawData({ run, select }: { run: RunPage; select: (index: number) => void }): VNode | null {
  const [filter, setFilter] = useState('');
  const [first, setFirst] = useState(0);
  const operations = run.history?.operations;
  // The space after a number keeps `client 1` from matching client 12, or a 1 anywhere else.
  const words = (filter.toLowerCase().match(/client \d+|\S+/g) ?? []).map((word) =>
    /^(client |#)\d+$/.test(word) ? `${word} ` : word,
  );
  const isFiltered = words.length > 0;
  // Format operations only once a filter is set. Doing it up front would delay the page load.
  const lines = useMemo(() => (isFiltered ? operations?.map(lineOf) : undefined), [operations, isFiltered]);
  if (operations === undefined) return null;
  const matching = operations.filter((_, position) => words.every((word) => lines?.[position]?.includes(word)));
  const shown = matching.slice(first, first + perPage);
  const wrong = wrongOperations(run);
  return html`<details class="raw"><summary>Filter the operations of the ${run.name}</summary>
    <p><label>Filter <input type="search" value=${filter} onInput=${(event: Event) => {
      setFilter((event.currentTarget as HTMLInputElement).value);
      setFirst(0);
    }} /></label>
      <button disabled=${first === 0} onClick=${() => setFirst(Math.max(0, first - perPage))}>earlier</button>
      <button disabled=${first + perPage >= matching.length} onClick=${() => setFirst(first + perPage)}>later</button>
      <span class="quiet" role="status"> showing ${formatCount(shown.length === 0 ? 0 : first + 1)}–${formatCount(first + shown.length)} of ${formatCount(matching.length)}${run.totals.operations > operations.length ? ` (the page holds ${formatCount(operations.length)} of ${formatCount(run.totals.operations)})` : ''}</span></p>
    <${Table} label="Operations" heads=${operationHeads}>${shown.map(
      (operation) => html`<tr key=${operation.index} class=${wrong.has(operation.index) ? 'wrong' : undefined}>
        <td>${wrong.has(operation.index) && '✕ '}<button class="link" onClick=${() => select(operation.index)}>${operation.index}</button></td>${operationCells(operation)}</tr>`,
    )}<//>
  </details>` as VNode;
}

const lineOf = (operation: Operation): string =>
  `#${operation.index} ${operation.node} client ${operation.process} ${requestText(operation, 200)} ${operation.completion.type} ${resultText(operation, 200)}`.toLowerCase();
