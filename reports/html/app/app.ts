/** The page's state and event handlers. The selection is kept in the URL, so that a link can point to an operation. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { linesOf } from '#harness/core/history/history';
import type { History, Operation } from '#harness/core/model/types';
import type { FindingPage } from '../../finding-page.ts';
import type { PageTrace, RunPage } from '../../run-page.ts';
import { durationText, requestText, resultText, timestampText } from '../../text.ts';
import { Page } from '../view/page.ts';
import { type Actions, firstRun, firstState, runSlug, type Slots, type ViewState } from '../view/state.ts';
import { copy } from './clipboard.ts';
import { Plots } from './plots.ts';
import { RawData } from './raw-data.ts';
import { Timeline } from './timeline.ts';

const slots: Slots = { Plots, Timeline, RawData };

export interface TraceProps {
  readonly history: History;
  readonly trace: PageTrace;
  /** Without one, the trace shows the whole run. */
  readonly operation: Operation | undefined;
  /** What every page shows of the operation. */
  readonly details: unknown;
  select(index: number): void;
}

export type TraceView = (props: TraceProps) => VNode;

/** `#flaw/run/op12` or `#flaw/run/logs`, followed by `/full` if the full history is shown. */
const hashOf = (page: FindingPage, state: ViewState): string => {
  const flaw = page.flaws[state.flaw];
  if (flaw === undefined) return '';
  const parts = [flaw.name, runSlug(flaw[state.variant]) ?? state.variant];
  if (state.selected !== undefined) parts.push(`op${state.selected}`);
  else if (state.logs) parts.push('logs');
  if (state.full) parts.push('full');
  return `#${parts.map(encodeURIComponent).join('/')}`;
};

function fromHash(page: FindingPage, hash: string): Partial<ViewState> {
  const decode = (part: string): string => {
    try {
      return decodeURIComponent(part);
    } catch {
      return part;
    }
  };
  const [name, slug, ...rest] = hash.replace(/^#/, '').split('/').map(decode);
  const flaw = page.flaws.findIndex((candidate) => candidate.name === name);
  const variant = slug === 'run' ? page.flaws[flaw]?.primary : slug;
  if (flaw < 0 || (variant !== 'buggy' && variant !== 'fixed' && variant !== 'shrunk')) return {};
  const operation = rest.map((part) => /^op(\d+)$/.exec(part)?.[1]).find((number) => number !== undefined);
  return {
    flaw,
    variant,
    full: rest.includes('full'),
    logs: rest.includes('logs'),
    selected: operation === undefined ? undefined : Number(operation),
  };
}

export function App({ page, Trace }: { page: FindingPage; Trace?: TraceView }): VNode {
  const [state, setState] = useState<ViewState>(() => firstState(page));
  const latest = useRef(state);
  latest.current = state;
  const [copied, setCopied] = useState('');
  const shownFlaw = useRef(state.flaw);
  const actions = useMemo<Actions>(() => {
    const set = (patch: Partial<ViewState>): void => {
      const next = { ...latest.current, ...('selected' in patch && { logs: false }), ...patch };
      latest.current = next;
      setState(next);
      const hash = hashOf(page, next);
      if (changesUrl(patch) && hash !== location.hash) history.replaceState(null, '', hash);
    };
    return { set, download };
  }, [page]);

  // A layout effect, because keys pressed before the next paint would be lost otherwise.
  useLayoutEffect(() => {
    // The width available to the timeline, inside all padding.
    const measure = (): number =>
      document.querySelector('.flaw[open] .what-happened, div.flaw .what-happened')?.clientWidth ?? 920;
    setState((before) => ({ ...before, live: true, width: measure(), ...fromHash(page, location.hash) }));
    const onHash = (): void => setState((before) => ({ ...before, ...fromHash(page, location.hash) }));
    const onSize = (): void => setState((before) => ({ ...before, width: measure() }));
    const onKey = (event: KeyboardEvent): void => {
      const { target } = event;
      if (target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement) return;
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      const patch = press(event.key, page, latest.current);
      if (patch === undefined) return;
      event.preventDefault();
      actions.set(patch);
    };
    const replay = document.querySelector('.replay');
    replay?.querySelector('button')?.addEventListener('click', () => {
      void copy(replay.querySelector('code')?.textContent ?? '').then(setCopied);
    });
    document.querySelector('main')?.classList.replace('static', 'live');
    addEventListener('hashchange', onHash);
    addEventListener('resize', onSize);
    addEventListener('keydown', onKey);
    return () => {
      removeEventListener('hashchange', onHash);
      removeEventListener('resize', onSize);
      removeEventListener('keydown', onKey);
    };
  }, [page, actions]);

  useEffect(() => {
    const chosen = document.querySelector('.lanes .box.selected, .timeline .chosen');
    chosen?.scrollIntoView({ block: 'center', inline: 'nearest' });
    if (chosen === null && shownFlaw.current !== state.flaw) document.querySelector('.flaw[open]')?.scrollIntoView();
    shownFlaw.current = state.flaw;
  }, [state.selected, state.full, state.flaw, state.variant, state.live]);

  useEffect(() => {
    // If the timeline is wider than the page, scroll to the violation.
    const scroll = document.querySelector(
      '.flaw[open] .what-happened .lane-scroll, div.flaw .what-happened .lane-scroll',
    );
    const mark = scroll?.querySelector('.box.invalid, .moment.anomaly');
    if (scroll == null || mark == null || latest.current.selected !== undefined) return;
    scroll.scrollLeft +=
      mark.getBoundingClientRect().right - scroll.getBoundingClientRect().left - scroll.clientWidth * 0.8;
  }, [state.flaw, state.variant, state.axis, state.full, state.live, state.width]);

  return html`
    <${Page} page=${page} state=${state} actions=${actions} slots=${state.live ? slots : {}} />
    <${Selected} page=${page} state=${state} actions=${actions} Trace=${Trace} />
    <div class="toast" role="status">${copied}</div>
  ` as unknown as VNode;
}

const changesUrl = (patch: Partial<ViewState>): boolean =>
  'flaw' in patch || 'variant' in patch || 'selected' in patch || 'full' in patch;

/** The state change for a key press. */
function press(key: string, page: FindingPage, state: ViewState): Partial<ViewState> | undefined {
  const flaw = page.flaws[state.flaw];
  const run = flaw?.[state.variant];
  switch (key) {
    case '?':
      return { help: !state.help };
    case 'Escape':
      return state.help ? { help: false } : { selected: undefined };
    case 'j':
    case 'k': {
      const shown = state.full
        ? (run?.history?.operations.map(({ index }) => index) ?? [])
        : (run?.waterfall?.rows.flatMap(({ operation }) => operation ?? []) ?? run?.summary?.operations ?? []);
      if (shown.length === 0) return undefined;
      const at = state.selected === undefined ? -1 : shown.indexOf(state.selected);
      const to = key === 'j' ? Math.min(shown.length - 1, at + 1) : Math.max(0, at < 0 ? shown.length - 1 : at - 1);
      return { selected: shown[to] };
    }
    case 'e': {
      const places = (run?.verdicts ?? []).flatMap(({ anomalies }) =>
        anomalies.flatMap(
          ({ operations, counterexample }) => counterexample?.blocked[0]?.operation ?? operations[0] ?? [],
        ),
      );
      const unique = [...new Set(places)];
      if (unique.length === 0) return undefined;
      const next = unique[(unique.indexOf(state.selected ?? -1) + 1) % unique.length] as number;
      return { selected: next, full: state.full || !(run?.summary?.operations.includes(next) ?? false) };
    }
    case 'f': {
      const runs = (['shrunk', 'buggy', 'fixed'] as const).filter((which) => flaw?.[which] !== undefined);
      const next = runs[(runs.indexOf(state.variant) + 1) % runs.length];
      return next === undefined || next === state.variant ? undefined : { variant: next, selected: undefined };
    }
    case 't':
      return { axis: state.axis === 'order' ? 'time' : 'order' };
    case 'h':
      return { full: !state.full };
    case 'n': {
      const position = (state.flaw + 1) % Math.max(1, page.flaws.length);
      return { flaw: position, variant: firstRun(page.flaws[position]), selected: undefined, full: false };
    }
    default:
      return undefined;
  }
}

function download(run: RunPage, page: FindingPage): void {
  if (run.history === undefined) return;
  const blob = new Blob([[...linesOf(run.history)].join('\n'), '\n'], { type: 'application/x-ndjson' });
  const link = document.createElement('a');
  link.href = URL.createObjectURL(blob);
  link.download = `${page.id.replace(/\W+/g, '-')}-${runSlug(run)}-${run.seed}.jsonl`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 1_000);
}

/** The details of the selected operation, and the trace if the run has one, at the bottom of the window. */
function Selected(props: { page: FindingPage; state: ViewState; actions: Actions; Trace?: TraceView }): VNode | null {
  const { page, state, actions, Trace } = props;
  const run = page.flaws[state.flaw]?.[state.variant];
  if (run === undefined) return null;
  const { history, trace } = run;
  const operation = history?.operations.find(({ index }) => index === state.selected);
  const isTraced = Trace && history && trace && (state.logs || operation);
  if (state.selected === undefined && !isTraced) return null;
  const details = html`<div aria-live="polite">${operation === undefined ? html`<p>Operation ${state.selected} is not included in this page.</p>` : wholeOperation(operation, run.name)}</div>`;
  const select = (selected: number): void => actions.set({ selected });
  return html`<aside class="selected" aria-label=${isTraced ? 'Trace' : 'Selected operation'}>
    <button onClick=${() => actions.set({ selected: undefined })} aria-label="close">×</button>
    ${isTraced ? html`<${Trace} ...${{ history, trace, operation, details, select }} />` : details}
  </aside>` as VNode;
}

function wholeOperation(operation: Operation, run: string): VNode {
  const { completion, returnedAt, calledAt } = operation;
  const result = completion.type === 'ok' ? completion.output : completion.error;
  const end =
    returnedAt === undefined
      ? 'never returned'
      : `returned ${timestampText(returnedAt)}, took ${durationText(returnedAt - calledAt)}`;
  return html`<p class="mono"><b>#${operation.index} ${requestText(operation, 200)}</b> ${resultText(operation, 200)}</p>
    <p class="quiet">${`${run === 'run' ? '' : `${run}, `}client ${operation.process} at ${operation.node}; called ${timestampText(calledAt)}, ${end}`}</p>
    <details><summary>Raw</summary><pre tabindex="0">${JSON.stringify({ input: operation.input, [completion.type]: result, phase: operation.phase }, null, 1)}</pre></details>` as unknown as VNode;
}
