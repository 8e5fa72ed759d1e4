/** Starts the report's script: unpacks the embedded data and hydrates the static markup. */
import { html } from 'htm/preact';
import { hydrate, type VNode } from 'preact';
import { unpack } from '../columnar.ts';
import { App, type TraceView } from './app.ts';
import { filterIndex } from './filter.ts';

async function dataOf(template: HTMLTemplateElement): Promise<string> {
  const packed = atob(template.content.textContent ?? '');
  const bytes = new Uint8Array(packed.length);
  for (let i = 0; i < packed.length; i++) bytes[i] = packed.charCodeAt(i);
  const unzipped = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return await new Response(unzipped).text();
}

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
