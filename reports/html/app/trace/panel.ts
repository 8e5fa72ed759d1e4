/** The trace at the bottom of the window: the selected operation's requests on the left, and the merged records on the right. */

import { sumBy } from 'es-toolkit';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { counted, truncate } from '#harness/core/measure/format';
import type { Interval } from '#harness/core/measure/phases';
import type { Omission } from '#harness/core/trace/trace';
import { sentence, timestampText, visible } from '#reports/text';
import { createAttribution } from '#reports/trace/attribution';
import { isErrorLine, rowsAround, rowsOf } from '#reports/trace/rows';
import type { TraceProps } from '../app.ts';
import { Attempts } from './attempts.ts';
import { Records } from './records.ts';

export function TracePanel({ history, trace, operation, details, select }: TraceProps): VNode {
  const [isTall, setTall] = useState(false);
  const attribute = useMemo(() => createAttribution(history, trace), [history, trace]);
  const rows = useMemo(() => rowsOf(history, trace), [history, trace]);
  const attribution = useMemo(() => operation && attribute(operation), [attribute, operation]);
  const own = useMemo(() => attribution && rowsAround(rows, attribution, history.endedAt), [rows, attribution]);
  const missing = trace.missing.find(({ operations }) => operation && operations.includes(operation.index));
  const error = own?.around.find((row) => row.link !== undefined && isErrorLine(row));
  const limits = omissionText(trace.omissions, own?.interval);
  return html`<div class=${isTall ? 'trace tall' : 'trace'}>
    <button class="trace-size" onClick=${() => setTall(!isTall)}>${isTall ? 'shrink' : 'expand'}</button>
    ${
      operation &&
      attribution &&
      html`<div class="trace-operation" tabindex="0" role="group" aria-label="Requests and responses">${details}
        <${Attempts} attempts=${attribution.attempts} selected=${operation} trace=${trace} select=${select} /></div>`
    }
    <${Records} key=${attribution?.attempts[0]?.index ?? 'run'} all=${own?.all ?? rows} around=${own?.around}
      services=${trace.services}>
      ${
        missing &&
        html`<p class="trace-missing"><strong>Not found for ${visible(operation?.key ?? '')}</strong>, but completed for most other accepted
          ${' '}<code>${visible(operation?.action ?? '')}</code> requests:${missing.calls.map((name) => html`${' '}<code class="trace-call">${visible(name)}</code>`)}</p>`
      }
      ${
        error &&
        html`<p class="trace-note trace-error"><strong>First error in its log lines</strong>${` (${visible(error.nodes.join())}, ${timestampText(error.at)}): `}
          <code>${visible(truncate(error.text, 300))}</code></p>`
      }
      ${trace.problems.map((problem) => html`<p class="trace-note">${sentence(problem)}</p>`)}
      ${limits && html`<p class="trace-note">${limits}</p>`}
    <//>
  </div>` as VNode;
}

/** Says what the size limits left out, and whether that may affect the interval. */
function omissionText(omissions: readonly Omission[], interval: Interval | undefined): string | undefined {
  const counts = (['request', 'call', 'log line'] as const).flatMap((kind) => {
    const count = sumBy(omissions, (omission) => (omission.kind === kind ? omission.count : 0));
    return count === 0 ? [] : [counted(count, kind)];
  });
  if (counts.length === 0) return undefined;
  const span = (list: readonly Omission[]): string => {
    const from = list.reduce((first, omission) => Math.min(first, omission.from), Number.POSITIVE_INFINITY);
    const to = list.reduce((last, omission) => Math.max(last, omission.to), from);
    return `between ${timestampText(from)} and ${timestampText(to)}`;
  };
  const isAffected = omissions.some(({ from, to }) => interval && from <= interval.to && to >= interval.from);
  const effect = isAffected
    ? ' Some may be from the interval of this operation.'
    : ' None is from the interval of this operation, but later work that it caused may be missing.';
  return `Left out because of size limits, ${span(omissions)}: ${counts.join(', ')}.${interval ? effect : ''}`;
}
