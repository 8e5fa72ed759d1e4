/** Node's own `fetch` has one connection pool and real timers for the whole thread, so each process loads undici. */
import { Blob } from 'node:buffer';
import { ReadableStream } from 'node:stream/web';
import type { Factory, NodeProcess, Patch } from '../process.ts';
import { replaceInProcess } from '../replace.ts';

export const fromUndici = (owner: NodeProcess, name: string): unknown =>
  owner.requireDependency<Record<string, unknown>>('undici/index-fetch.js')[name];

const classes = [
  'Headers',
  'Request',
  'Response',
  'FormData',
  'WebSocket',
  'EventSource',
  'CloseEvent',
  'MessageEvent',
];

export const networkGlobals: Readonly<Record<string, Factory>> = {
  // Many libraries test for `fetch` and never call it, so it loads undici only when it is called.
  fetch: (owner) =>
    function fetch(input: unknown, init: unknown = undefined) {
      return (fromUndici(owner, 'fetch') as (input: unknown, init: unknown) => unknown)(input, init);
    },
  ...Object.fromEntries(classes.map((name): [string, Factory] => [name, (owner) => fromUndici(owner, name)])),
};

/** The stream of a `Blob`, such as an uploaded file, waits for the real event loop between chunks. */
export const blobStreamPatch: Patch = () =>
  replaceInProcess(
    Blob.prototype,
    'stream',
    (_owner, _parameters, blob) =>
      new ReadableStream({
        type: 'bytes',
        async pull(controller) {
          const bytes = new Uint8Array(await (blob as Blob).arrayBuffer());
          if (bytes.length > 0) controller.enqueue(bytes);
          controller.close();
          // A reader that brought its own buffer waits for it to be returned.
          (controller.byobRequest as { respond(length: number): void } | null)?.respond(0);
        },
      }),
  );
