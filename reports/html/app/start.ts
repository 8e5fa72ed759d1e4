/** Starts the report's script: unpacks the embedded data and hydrates the static markup. */
import { html } from 'htm/preact';
import { hydrate, type VNode } from 'preact';
import { unpack } from '../columnar.ts';
import { App, type TraceView } from './app.ts';
import { dataOf } from './data.ts';
import { filterIndex } from './filter.ts';

export async function start(Trace?: TraceView): Promise<void> {
  const root = document.getElementById('page');
  const template = document.getElementById('data');
  if (root === null) return;
  if (document.documentElement.dataset.page === 'index') {
    filterIndex(root);
    return;
  }
  if (!(template instanceof HTMLTemplateElement)) return;
  const page = unpack(await dataOf(template));
  hydrate(html`<${App} page=${page} Trace=${Trace} />` as VNode, root);
}
