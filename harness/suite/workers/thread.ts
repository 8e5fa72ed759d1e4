/**
 * Starts a worker thread from a module of ours.
 *
 * From the sources (tsx, vitest) a thread begins with a line of JavaScript that fetches tsx, since
 * Node 20 reads no TypeScript.
 */
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { type ResourceLimits, Worker } from 'node:worker_threads';

/** @param module its address, with the ending that the asking module has itself */
export function startThread(module: URL, workerData: unknown, resourceLimits: ResourceLimits): Worker {
  const options = { workerData, resourceLimits };
  if (module.href.endsWith('.js')) return new Worker(module, options);
  const resolved = createRequire(import.meta.url)
    .resolve('tsx/esm/api')
    .replace(/\.cjs$/, '.mjs');
  const tsx = pathToFileURL(resolved).href;
  const start = `import { register } from ${JSON.stringify(tsx)}; register(); await import(${JSON.stringify(module.href)});`;
  return new Worker(new URL(`data:text/javascript,${encodeURIComponent(start)}`), options);
}
