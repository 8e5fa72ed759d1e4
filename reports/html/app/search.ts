/** The entry point of the script of a search's page. The URL has the chosen moment, as in `#1/step7`. */
import { html } from 'htm/preact';
import { render, type VNode } from 'preact';
import type { CaseTrace } from '../../search/trace.ts';
import { Viewer } from '../view/search/viewer.ts';
import { copy } from './clipboard.ts';
import { dataOf } from './data.ts';

async function start(): Promise<void> {
  const traces: CaseTrace[] = JSON.parse(await dataOf(document.getElementById('data') as HTMLTemplateElement));
  for (const root of document.querySelectorAll<HTMLElement>('.viewer')) {
    const position = Number(root.dataset.case);
    startViewer(root, traces[position] as CaseTrace, `#${position + 1}/`);
  }
  addEventListener('click', async ({ target }) => {
    if (!(target instanceof Element && target.matches('.copy'))) return;
    const toast = document.querySelector('.toast') as Element;
    toast.textContent = await copy(target.previousElementSibling?.textContent ?? '');
    setTimeout(() => toast.replaceChildren(), 3_000);
  });
  document.querySelector('main')?.classList.replace('static', 'live');
}

/** @param prefix starts the URL fragments of this viewer */
function startViewer(root: HTMLElement, trace: CaseTrace, prefix: string): void {
  let chosen = 'end';
  function draw(): void {
    // A folded case has no width.
    render(html`<${Viewer} ...${{ trace, chosen, choose }} width=${root.clientWidth || undefined} />` as VNode, root);
    reveal(root, '.track', '.cursor');
    reveal(root, '.wide .rows', '.row[tabindex="0"]');
  }
  function choose(id: string): void {
    chosen = id;
    history.replaceState(null, '', `${prefix}${id}`);
    const topOfRow = (): number =>
      root.querySelector(`.row[data-id="${CSS.escape(id)}"]`)?.getBoundingClientRect().top ?? 0;
    const before = topOfRow();
    draw();
    // In one column, the nodes move from row to row, and would take the rows below them along.
    if (root.querySelector('.wide') === null) scrollBy({ top: topOfRow() - before, behavior: 'instant' });
    root.querySelector('.row:focus')?.scrollIntoView({ block: 'nearest' });
    if (root.querySelector('.row:focus') !== null) revealNodes(root);
  }
  function followUrl(): void {
    if (!location.hash.startsWith(prefix)) return;
    chosen = location.hash.slice(prefix.length);
    root.closest('details')?.setAttribute('open', '');
    draw();
    revealNodes(root);
  }
  root.addEventListener('keydown', (event) => {
    const rows = [...root.querySelectorAll<HTMLElement>('.row')];
    const position = rows.indexOf(event.target as HTMLElement);
    const next = { ArrowUp: position - 1, ArrowDown: position + 1, Home: 0, End: rows.length - 1 }[event.key];
    if (position < 0 || next === undefined) return;
    event.preventDefault();
    rows[next]?.click();
    rows[next]?.focus();
  });
  root.replaceChildren();
  draw();
  followUrl();
  addEventListener('hashchange', followUrl);
  addEventListener('resize', draw);
  root.closest('details')?.addEventListener('toggle', draw);
}

/** In pixels: the heading of the nodes, and their first fields. */
const visiblePart = 240;

function revealNodes(root: HTMLElement): void {
  const top = root.querySelector('.nodes')?.getBoundingClientRect().top ?? 0;
  scrollBy({ top: Math.max(0, top + visiblePart - innerHeight), behavior: 'instant' });
}

/** Scrolls a pane to one of its parts, if that is out of sight. Unlike `scrollIntoView`, it leaves the page where it is. */
function reveal(root: HTMLElement, paneSelector: string, partSelector: string): void {
  const pane = root.querySelector(paneSelector);
  const part = pane?.querySelector(partSelector)?.getBoundingClientRect();
  if (pane === null || part === undefined) return;
  const { left, right, top, bottom, width, height } = pane.getBoundingClientRect();
  if (part.left < left || part.right > right) pane.scrollLeft += part.left - left - width / 2;
  if (part.top < top || part.bottom > bottom) pane.scrollTop += part.top - top - height / 2;
}

void start();
