/** Turns the route of a stub into a function. */
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import type { ModuleDependency } from '../call.ts';
import type { StubRouteOfHost } from '../protocol.ts';

export function dependencyOf({ host, route }: StubRouteOfHost): ModuleDependency {
  const url = `http://${host}`;
  const [method, pattern] = route.split(' ') as [string, string];
  async function call<Body>(value: unknown, options?: Parameters<ModuleDependency>[1]): Promise<Body> {
    const target = url + pathOf(pattern, value, method === 'GET');
    return (await exchange(method === '*' ? 'POST' : method, target, value, options?.signal)) as Body;
  }
  async function put(key: string, value: unknown): Promise<void> {
    await exchange('PUT', url + pathOf(pattern, key, true), value);
  }
  return Object.assign(call, { url, put });
}

/** `/items/:id` and `/items/*` become `/items/key0001`, and `/items` becomes `/items?key=key0001`. */
function pathOf(pattern: string, value: unknown, hasValue: boolean): string {
  const placeholders = /(?<=\/):\w+|\*$/g;
  if (!hasValue) return pattern.replace(placeholders, 'call');
  const encoded = encodeURIComponent(typeof value === 'string' ? value : JSON.stringify(value));
  const path = pattern.replace(placeholders, encoded);
  return path === pattern ? `${path}?key=${encoded}` : path;
}

async function exchange(method: string, url: string, value: unknown, signal?: AbortSignal): Promise<unknown> {
  signal?.throwIfAborted();
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    // A reused connection could break before the stub sees the request, which would hide an attempt.
    request(url, { method, signal, agent: false, headers: { 'content-type': 'application/json' } }, resolve)
      .on('error', (error) => reject(signal?.aborted ? signal.reason : error))
      .end(method === 'GET' ? undefined : JSON.stringify(value));
  });
  const body = await text(response);
  const { headers } = response;
  const status = Number(response.statusCode);
  if (method === 'GET' && status === 404) return null;
  if (status >= 300) {
    throw Object.assign(new Error(`the dependency answered ${status}`), { name: 'DependencyError', status, headers });
  }
  if (body === '') return null;
  return headers['content-type']?.includes('json') ? JSON.parse(body) : body;
}
