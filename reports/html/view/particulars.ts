/** What a finding's page says beside its verdict: other violations, links to logs, and totals. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { isRecordedStep } from '#harness/core/model/flow-step';
import { groupsOf } from '#harness/core/util/groups';
import type { FindingPage, FlawPage } from '../../finding-page.ts';
import { operationsByIndex } from '../../run-page.ts';
import { statusMeaning } from '../../status.ts';
import { requestText, visible } from '../../text.ts';
import type { Cell } from '../../variants/cells.ts';
import { withCode } from './code.ts';
import { CompetingWrite } from './proof/race.ts';
import { anchorOf, firstState, runSlug } from './state.ts';

export function Particulars({ page }: { page: FindingPage }): VNode {
  const flaw = page.flaws[firstState(page).flaw];
  return html`<div class="particulars">
    ${flaw?.[flaw.primary] && html`<${CompetingWrite} flaw=${flaw} run=${flaw[flaw.primary]} />`}
    <${TraceLinks} flaw=${flaw} />
    ${page.others.map((other) => html`<p class="meaning">${withCode(other)}</p>`)}
    <${NeverServed} page=${page} />
    ${page.status === 'held' ? null : html`<p class="meaning">${meaningOf(page)}</p>`}
    ${page.flaws.map((flaw) => html`<${Logs} flaw=${flaw} isOnly=${page.flaws.length === 1} />`)}
    <div class="columns">
      ${page.flaws.some(({ hasBuggyVariant }) => hasBuggyVariant) ? html`<${Grid} page=${page} />` : null}
      <dl class="facts">${page.facts.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
    </div>
  </div>` as VNode;
}

/** For a violation, how often it happened says more than what a violation is. */
const meaningOf = ({ status, flaws }: FindingPage): string =>
  flaws.find((flaw) => status === 'broken' && flaw.status === status)?.because ?? statusMeaning(status);

/**
 * The nodes that served in none of the page's runs. A buggy variant may well have such a node, so its test is left out.
 * So is a contract, whose followers and replicas may refuse every request.
 */
function NeverServed({ page }: { page: FindingPage }): VNode | null {
  const tallies = page.flaws.flatMap((flaw) => (flaw.hasBuggyVariant ? [] : (flaw.breakdowns.fixed?.nodes ?? [])));
  const names = groupsOf(tallies, ({ name }) => name)
    .filter((ofNode) => ofNode.every(({ neverSucceeded }) => neverSucceeded))
    .map(([{ name }]) => name);
  if (names.length === 0 || page.contract !== undefined) return null;
  return html`<p class="meaning"><strong>${names.join(', ')} never served a request during the load.</strong> See the outcomes by node below.</p>` as VNode;
}

function TraceLinks({ flaw }: { flaw: FlawPage | undefined }): VNode | null {
  const run = flaw?.[flaw.primary];
  if (flaw === undefined || run?.trace === undefined) return null;
  const start = operationsByIndex(run.history).get(run.trace.start ?? -1);
  const name = start && (isRecordedStep(start.action) ? requestText(start) : visible(start.key ?? start.action));
  return html`<p class="trace-links needs-js">
    ${start && html`<a href=${`#${anchorOf(flaw, run.variant, start.index)}`}>Open the trace of ${name} (#${start.index})</a>`}
    <a href=${`#${flaw.name}/${runSlug(run)}/logs`}>Search the logs</a></p>` as VNode;
}

/** Links to the node logs of the decisive run. The other run's logs are under "Raw data". */
function Logs({ flaw, isOnly }: { flaw: FlawPage; isOnly: boolean }): VNode | null {
  const run = flaw[flaw.primary];
  const logs = Object.entries(run?.logs ?? {});
  if (run === undefined || logs.length === 0) return null;
  return html`<p class="quiet">Log files of the ${run.name}${isOnly ? '' : ` (${flaw.name})`}: ${logs.map(([node, file]) => html`<a href=${`./${encodeURI(file)}`}>${node}</a> `)}</p>` as VNode;
}

const marks: Readonly<Record<Cell['mark'], string>> = { failed: '✕', passed: '✓', unknown: '?', none: '–' };

/** The result of each variant in each world. With several flaws, there is one row per flaw. */
function Grid({ page }: { page: FindingPage }): VNode {
  const [only, ...more] = page.flaws;
  const worlds = (['sim', 'docker'] as const).filter((world) =>
    page.flaws.some(({ cells }) => cells.some((cell) => cell.world === world && cell.mark !== 'none')),
  );
  const cell = (flaw: FlawPage, variant: Cell['variant'], world: Cell['world']): VNode => {
    const { mark, text } = flaw.cells.find(
      (candidate) => candidate.variant === variant && candidate.world === world,
    ) ?? {
      mark: 'none' as const,
      text: 'not run',
    };
    const expected = (variant === 'buggy') === (mark === 'failed');
    const tone = mark === 'none' || mark === 'unknown' ? mark : expected ? 'good' : 'bad';
    return html`<td class=${tone}><span aria-hidden="true">${marks[mark]}</span> ${text}</td>` as VNode;
  };
  const rows =
    only !== undefined && more.length === 0
      ? variants.map(
          (variant) =>
            html`<tr><th scope="row">${variant}</th>${worlds.map((world) => cell(only, variant, world))}</tr>`,
        )
      : page.flaws.map(
          (flaw) => html`<tr><th scope="row">${flaw.name}</th>
            ${worlds.flatMap((world) => variants.map((variant) => cell(flaw, variant, world)))}</tr>`,
        );
  const heads =
    more.length === 0
      ? ['variant', ...worlds]
      : ['flaw', ...worlds.flatMap((world) => variants.map((variant) => `${world}, ${variant}`))];
  return html`<div class="grid scroll" tabindex="0" role="group" aria-label="Results by variant"><table>
    <thead><tr>${heads.map((head) => html`<th scope="col">${head}</th>`)}</tr></thead><tbody>${rows}</tbody></table></div>` as VNode;
}

const variants = ['buggy', 'fixed'] as const;
