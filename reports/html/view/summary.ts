/** The first section of a finding's page: the picture of what happened, and its controls. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted, formatCount } from '#harness/core/measure/format';
import { type History, type JsonObject, type Nanos, type Operation, stallNote } from '#harness/core/model/types';
import type { FlawPage } from '../../finding-page.ts';
import { type Focus, focusOf, occurrences } from '../../gist.ts';
import { operationsByIndex, type RunPage } from '../../run-page.ts';
import { isAcknowledgement } from '../../summary.ts';
import { jsonText, visible } from '../../text.ts';
import { nodeLanes } from '../../timeline/node-lanes.ts';
import { withCode } from './code.ts';
import { Futures } from './futures.ts';
import { Lanes, type Moment } from './lanes.ts';
import { WaterfallPicture } from './proof/waterfall.ts';
import { anchorOf, firstRun, type ViewProps } from './state.ts';
import { operationCells, operationHeads, Table } from './table.ts';

export const focusIn = ({ anomaly, history, verdicts }: RunPage): Focus =>
  focusOf(
    anomaly,
    history?.operations ?? [],
    verdicts.map(({ checker }) => checker),
  );

/** The operations to mark as violations. For a lost write, that is the read that misses it, not the acknowledged write. */
export function wrongOperations(run: RunPage): ReadonlySet<number> {
  const { anomaly, history } = run;
  if (anomaly === undefined || run.hasOnlyValidOperations) return new Set();
  const { read } = focusIn(run);
  if (read !== undefined) return new Set([read.index]);
  if (anomaly.counterexample !== undefined)
    return new Set(anomaly.counterexample.blocked.map(({ operation }) => operation));
  const proof = new Set(anomaly.operations);
  const proving = (history?.operations ?? []).filter(({ index }) => proof.has(index));
  // A read that still saw the write is also correct, and so are the grants that show the lock's holder.
  const isCorrect = (operation: Operation): boolean =>
    isAcknowledgement(operation) ||
    (anomaly.name === 'lost-write' && occurrences(operation, proving)?.times === 1) ||
    (anomaly.name === 'stale-token-write' && operation.action === 'acquire');
  const violations = proving.filter((operation) => !isCorrect(operation));
  return violations.length === 0 ? proof : new Set(violations.map(({ index }) => index));
}

export const momentsOf = (run: RunPage): Moment[] => [
  ...(run.anomaly?.at === undefined
    ? []
    : [{ at: run.anomaly.at, label: `✕ ${run.anomaly.name}${provingNote(run)}`, kind: 'anomaly' as const }]),
  ...(run.cause?.at === undefined
    ? []
    : [{ at: run.cause.at, label: `⚑ ${run.cause.name} broken`, kind: 'divergence' as const }]),
  ...(run.signal === undefined ? [] : [{ at: run.signal.at, label: '◆ signal fired', kind: 'signal' as const }]),
];

/** For an anomaly without operations: the node event at that time, whose label rarely fits on its lane. */
function provingNote({ anomaly, history }: RunPage): string {
  if (anomaly?.operations.length !== 0) return '';
  const note = history?.events.findLast(({ kind, at }) => kind === 'note' && at === anomaly.at);
  return note?.data === undefined ? '' : visible(`: ${note.node} ${note.name} ${jsonText(note.data, 30)}`);
}

/** Keeps only the three longest stalls. Every run has some, and they would hide the other events. */
function withFewStalls(history: History, from: Nanos, to: Nanos): History {
  const length = ({ data }: History['events'][number]): number => Number((data as JsonObject | undefined)?.ms);
  const stalls = history.events.filter(({ name, at }) => name === stallNote && at >= from && at <= to);
  const short = new Set(stalls.sort((a, b) => length(b) - length(a)).slice(3));
  return { ...history, events: history.events.filter((event) => !short.has(event)) };
}

export function SummarySection({
  state,
  actions,
  slots,
  flaw,
  position,
}: ViewProps & { flaw: FlawPage; position: number }): VNode {
  const open = position === state.flaw;
  const variant = open ? state.variant : firstRun(flaw);
  const run = flaw[variant];
  const { Timeline, RawData } = slots;
  const choices = (['shrunk', 'buggy', 'fixed'] as const).filter((which) => flaw[which] !== undefined);
  const full = open && state.full && Timeline !== undefined;
  const select = (index: number): void => actions.set({ flaw: position, variant, selected: index });
  return html`<section class="what-happened" aria-label="What happened">
    <h3>What happened</h3>
    <div class="controls needs-js">
      ${
        choices.length > 1 &&
        choice(
          'Run',
          choices,
          variant,
          (which) => actions.set({ flaw: position, variant: which, selected: undefined }),
          (which) => flaw[which]?.name ?? which,
        )
      }
      ${choice('View', ['excerpt', 'full history'], full ? 'full history' : 'excerpt', (which) => actions.set({ flaw: position, variant, full: which !== 'excerpt' }))}
      ${!full && choice('Axis', ['order', 'time'], state.axis, (axis) => actions.set({ axis }))}
    </div>
    ${variant === 'shrunk' && html`<${ShrunkNote} flaw=${flaw} />`}
    ${variant !== 'shrunk' && firstRun(flaw) === 'shrunk' && run && html`<p>${withCode(run.anomaly?.because ?? '')} <span class="quiet">Replay this run: <code>${run.replay}</code></span></p>`}
    ${run === undefined ? html`<p>There is no run to show.</p>` : null}
    ${run !== undefined && full ? html`<${Timeline} key=${`${position}-${variant}`} run=${run} width=${state.width} selected=${state.selected} select=${select} />` : null}
    ${run !== undefined && !full ? html`<${SummaryPicture} state=${state} flaw=${flaw} position=${position} run=${run} />` : null}
    ${open && run && RawData && html`<${RawData} key=${`raw-${position}-${variant}`} run=${run} select=${select} />`}
    ${variant === 'shrunk' && flaw.shrinkage?.futures !== undefined ? html`<${Futures} futures=${flaw.shrinkage.futures} width=${state.width} />` : null}
  </section>` as VNode;
}

/** A shrunk run has values and operation numbers of its own, so it needs its own sentence and command. */
function ShrunkNote({ flaw }: { flaw: FlawPage }): VNode | null {
  const { shrunk, shrinkage } = flaw;
  if (shrunk === undefined || shrinkage === undefined) return null;
  const size = `${shrinkage.size}, ${shrinkage.nodes} of ${counted(shrinkage.of.nodes, 'node')}`;
  return html`<div><p class="quiet">The smallest run that still fails: ${size}. Replay it: <code>${shrunk.replay}</code></p>
    ${firstRun(flaw) !== 'shrunk' && html`<p>${withCode(shrunk.anomaly?.because ?? '')}</p>`}</div>` as VNode;
}

/** A group of toggle buttons with one selected. */
const choice = <T extends string>(
  label: string,
  options: readonly T[],
  selected: T,
  choose: (option: T) => void,
  format: (option: T) => string = String,
): VNode =>
  html`<span class="group" role="group" aria-label=${label}>${options.map(
    (option) =>
      html`<button aria-pressed=${option === selected} onClick=${() => choose(option)}>${format(option)}</button>`,
  )}</span>` as VNode;

interface PictureProps extends Pick<ViewProps, 'state'> {
  readonly flaw: FlawPage;
  readonly position: number;
  readonly run: RunPage;
  /** Set for each further picture of a run, which leaves the legend and the table to the first. */
  readonly anchor?: string;
}

export function SummaryPicture({ state, flaw, position, run, anchor }: PictureProps): VNode {
  const { history, summary } = run;
  if (history === undefined || summary === undefined) {
    return html`<p>The history of this run was not kept. Replay it: <code>${run.replay}</code></p>` as VNode;
  }
  const selected = position === state.flaw ? state.selected : undefined;
  const hrefOf = (index: number): string => anchorOf(flaw, run.variant, index);
  if (run.waterfall !== undefined) {
    return html`<${WaterfallPicture} waterfall=${run.waterfall} at=${run.anomaly?.at} axis=${state.axis} selected=${selected} hrefOf=${hrefOf} />` as VNode;
  }
  const byIndex = operationsByIndex(history);
  const operations = summary.operations.flatMap((index) => byIndex.get(index) ?? []);
  const faults = history.faults.filter(({ id }) => summary.faults.includes(id));
  if (
    run.anomaly === undefined &&
    operations.length + faults.length === 0 &&
    nodeLanes(history).every(({ spans, marks }) => spans.length + marks.length === 0)
  ) {
    return html`<p>This run has no violation, fault or node event to show.</p>` as VNode;
  }
  const wrong = wrongOperations(run);
  const shown = `${formatCount(operations.length)} of ${counted(run.totals.operations, 'operation')}${faultsText(faults.length, summary.totals.faults)}`;
  const left = summary.leftOut > 0 ? ` Not shown: ${counted(summary.leftOut, 'more operation')} of the proof.` : '';
  // On the order axis, showing the full duration of each fault takes little room.
  const [from, to] =
    state.axis === 'order'
      ? [
          Math.min(summary.from, ...faults.map((fault) => fault.from)),
          Math.max(summary.to, ...faults.map(({ until }) => until ?? summary.to)),
        ]
      : [summary.from, summary.to];
  const moments = momentsOf(run).filter(({ at, kind }) => kind === 'anomaly' || (at >= from && at <= to));
  return html`<div>
    <p class="quiet">Excerpt of the ${run.name}: ${shown}.${left}
      ${state.axis === 'order' ? ' In order, not to scale.' : ' To scale.'}</p>
    <${Lanes} id=${`excerpt-${anchor ?? position}`} label=${`Timeline of the ${run.name}: ${shown}`} axis=${state.axis} width=${state.width}
      from=${from} to=${to} endedAt=${to} operations=${operations} wrong=${wrong} focus=${focusIn(run)} faults=${faults}
      nodes=${nodeLanes(withFewStalls(history, from, to))} moments=${moments} selected=${selected} hrefOf=${hrefOf} />
    ${anchor === undefined && html`<${Key} hasLeaders=${history.observations.some(({ leads }) => leads !== undefined)} />`}
    ${
      operations.length === 0 || anchor !== undefined
        ? null
        : html`<details class="list"><summary>Show as table (${counted(operations.length, 'operation')})</summary>
      <${OperationTable} flaw=${flaw} run=${run} operations=${operations} wrong=${wrong} selected=${state.selected} />
    </details>`
    }
  </div>` as VNode;
}

const faultsText = (shown: number, all: number): string =>
  all === 0 ? '' : `, ${formatCount(shown)} of ${counted(all, 'fault')}`;

const square = 'M2,1 h22 v12 h-22 z';

/** The legend's entries: label, CSS classes of the group and the shape, and SVG paths. */
const keys: readonly (readonly [name: string, group: string, shape: string, path: string, more?: string])[] = [
  ['ok', 'box ok', 'shape', square],
  ['failed (no effect)', 'box fail', 'shape', square],
  ['outcome unknown', 'box info', 'shape', 'M2,1 h22 l-5,3 l5,3 l-5,3 l5,3 h-22 z'],
  ['violation', 'box ok invalid', 'shape', square, 'M5,4 l6,6 m0,-6 l-6,6'],
  ['fault', '', 'hatch-stroke', 'M2,13 l12,-12 M9,13 l12,-12 M16,13 l8,-8'],
  ['leader or lock holder', 'span leads', 'solid', square],
  ['down', 'span down', 'solid', square],
  ['node event', 'mark', '', 'M12,1 l5,6 l-5,6 l-5,-6 z'],
];

const Key = ({ hasLeaders }: { hasLeaders: boolean }): VNode =>
  html`<p class="key">${keys
    .filter(([, group]) => hasLeaders || group !== 'span leads')
    .map(
      ([name, group, shape, path, more]) =>
        html`<span><svg width="26" height="14" aria-hidden="true"><g class=${group}><path class=${shape} d=${path} />${more && html`<path class="cross" d=${more} />`}</g></svg> ${name}</span>`,
    )}</p>` as VNode;

function OperationTable(props: {
  flaw: FlawPage;
  run: RunPage;
  operations: readonly Operation[];
  wrong: ReadonlySet<number>;
  selected: number | undefined;
}): VNode {
  const { flaw, run, operations, wrong } = props;
  return html`<${Table} label="Operations in the excerpt" heads=${operationHeads}>${operations.map((operation) => {
    const bad = wrong.has(operation.index);
    return html`<tr id=${anchorOf(flaw, run.variant, operation.index)} class=${bad ? 'wrong' : ''}><td>${bad ? '✕ ' : ''}${operation.index}</td>${operationCells(operation)}</tr>`;
  })}<//>` as VNode;
}
