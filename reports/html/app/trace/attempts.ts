/** The HTTP requests and responses of the selected operation, and the list of its repeats. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted, formatCount } from '#harness/core/measure/format';
import type { Operation } from '#harness/core/model/types';
import type { BodyExcerpt, HeaderList, TracedRequest } from '#harness/core/trace/trace';
import type { PageTrace } from '#reports/run-page';
import { durationText, resultText, timestampText, visible } from '#reports/text';

/** An action that polls may send hundreds. */
const maxRequests = 50;

export function Attempts(props: {
  attempts: readonly Operation[];
  selected: Operation;
  trace: PageTrace;
  select(index: number): void;
}): VNode {
  const { attempts, selected, trace, select } = props;
  const requests = trace.requests.filter(({ operation }) => operation === selected.index);
  const isOmitted = trace.omissions.some(
    ({ kind, from, to }) => kind === 'request' && from <= (selected.returnedAt ?? to) && to >= selected.calledAt,
  );
  return html`<div>
    ${
      attempts.length > 1 &&
      html`<h3>${visible(selected.key ?? '')} was sent ${attempts.length} times</h3>
      <ul class="plain trace-attempts">${attempts.map(
        (attempt) => html`<li><button aria-pressed=${attempt === selected} onClick=${() => select(attempt.index)}>
          <b>#${attempt.index}</b> at ${timestampText(attempt.calledAt)} to ${visible(attempt.node)}${' '}
          <span class="mono">${resultText(attempt, 50)}</span></button></li>`,
      )}</ul>`
    }
    ${requests.slice(0, maxRequests).map((request) => html`<${Exchange} request=${request} />`)}
    ${requests.length > maxRequests && html`<p class="quiet">Showing ${maxRequests} of ${counted(requests.length, 'request')}.</p>`}
    ${requests.length === 0 && html`<p class="quiet">${isOmitted ? 'Its HTTP requests were left out because of size limits.' : 'No HTTP request was recorded for this operation.'}</p>`}
  </div>` as VNode;
}

function Exchange({ request }: { request: TracedRequest }): VNode {
  const { method, path, to, at, endedAt, status, error, responseHeaders = [], responseBody } = request;
  const took = endedAt === undefined ? '' : ` after ${durationText(endedAt - at)}`;
  return html`<div class="trace-exchange">
    <h3>Request <span class="of">to ${visible(to)}</span></h3>
    <pre><b>${visible(`${method} ${path}`)}</b>${headerText(request.headers)}${bodyText(request.body)}</pre>
    <h3>Response <span class="of">${took}</span></h3>
    ${
      status === undefined
        ? html`<pre><b>No response</b>${error === undefined ? '' : `\n${visible(error)}`}</pre>`
        : html`<pre><b>HTTP ${status}</b>${headerText(responseHeaders)}${bodyText(responseBody)}${
            error === undefined ? '' : `\n\n(the body did not arrive: ${visible(error)})`
          }</pre>`
    }
  </div>` as VNode;
}

const headerText = (headers: HeaderList): VNode =>
  html`<span class="quiet">${headers.map(([name, value]) => visible(`\n${name}: ${value}`))}</span>` as VNode;

function bodyText(body: BodyExcerpt | undefined): string {
  if (body === undefined || body.length === 0) return '';
  const isCut = body.text.endsWith('…') && body.length >= body.text.length;
  return `\n\n${visible(body.text)}${isCut ? `\n(the start of ${formatCount(body.length)} characters)` : ''}`;
}
