/** A failure's timeline, its lead-up, and the nodes at the chosen moment. Without JavaScript, that is the end of the lead-up. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import type { CaseTrace, Row } from '#reports/search/trace';
import { timestampText } from '#reports/text';
import { withCode } from '../code.ts';
import { momentOf } from './moments.ts';
import { Nodes } from './nodes.ts';
import { Timeline } from './timeline.ts';

export interface ViewerProps {
  readonly trace: CaseTrace;
  /** The ID of a moment. */
  readonly chosen?: string;
  /** Absent until the app has measured it. */
  readonly width?: number;
  choose?(id: string): void;
}

/** In a narrower viewer, the nodes stand right below the chosen row. */
const twoColumnsFrom = 860;

export function Viewer({ trace, chosen = 'end', width, choose }: ViewerProps): VNode {
  const moment = momentOf(trace, chosen);
  const rows = trace.rows.filter(({ kind }) => kind !== 'round');
  const current = moment.row ?? rows.findLast(({ at }) => at <= moment.at) ?? rows[0];
  const isWide = width === undefined || width >= twoColumnsFrom;
  const nodes = html`<${Nodes} trace=${trace} moment=${moment} />`;
  const item = (row: Row): unknown =>
    row.kind === 'round'
      ? html`<li key=${row.id} class="round">${row.text}</li>`
      : html`<li key=${row.id}><button class=${`row ${row.kind}${row.isWrong ? ' wrong' : ''}`} data-id=${row.id}
          aria-current=${row === moment.row} tabindex=${row === current ? 0 : -1} onClick=${() => choose?.(row.id)}>
          <span class="badge">${row.mark}</span><span class="what">${row.kind === 'step' ? withCode(row.text) : row.text}</span>
          <span class="when">${timestampText(row.at)}</span></button>${!isWide && row === current && nodes}</li>`;
  return html`${width !== undefined && html`<${Timeline} ...${{ trace, moment, width, choose }} />`}
    <div class=${isWide ? 'panes wide' : 'panes'}>
      <div class="rows"><h2>What happened</h2><ol>${trace.rows.map(item)}</ol>
        ${trace.remarks.map((remark) => html`<p class="quiet">${remark}</p>`)}</div>
      ${isWide && nodes}
    </div>` as unknown as VNode;
}
