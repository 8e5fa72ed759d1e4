/** Renders the server's pages. They work without JavaScript; with it, the run list updates itself. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { render } from 'preact-render-to-string';
import { document } from '../html/render.ts';
import type { Overview } from './overview.ts';
import { type Compared, ComparePage, RunsPage } from './pages.ts';

export const renderRuns = (overview: Overview): string =>
  document({
    title: 'pitchpole: runs',
    kind: 'runs',
    body: render(html`<div id="page"><${RunsPage} overview=${overview} /></div>` as VNode),
    data: '',
  });

export const renderComparison = (before: Compared, after: Compared): string =>
  document({
    title: 'pitchpole: run comparison',
    kind: 'index',
    body: render(html`<div id="page"><${ComparePage} before=${before} after=${after} /></div>` as VNode),
    data: '',
  });
