/** The script of the run list in `pitchpole serve`. Polls the server for updates. */
import { html } from 'htm/preact';
import { render, type VNode } from 'preact';
import type { Overview } from '../../server/overview.ts';
import { RunsPage } from '../../server/pages.ts';

const root = document.getElementById('page');
let shown: Overview | undefined;

async function refresh(): Promise<void> {
  let disconnected = false;
  try {
    shown = (await (await fetch('./runs.json')).json()) as Overview;
  } catch {
    disconnected = true;
  }
  if (root !== null && shown !== undefined)
    render(html`<${RunsPage} overview=${shown} disconnected=${disconnected} />` as VNode, root);
  // Poll more often while a run is in progress.
  setTimeout(() => void refresh(), shown?.live.length === 0 ? 5_000 : 1_000);
}

void refresh();
