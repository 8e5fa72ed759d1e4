/** A small HTTP server and a client with cookies, for tests of whole recordings. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface Incoming {
  readonly body: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, string>>;
  readonly headers: Readonly<Record<string, unknown>>;
  /** The segments that the route has `*` for. */
  readonly ids: readonly string[];
}

/** By a route such as `POST /orders/*`. A text is sent as a page, a number as a status, and anything else as JSON. */
export type Routes = Readonly<Record<string, (request: Incoming) => unknown>>;

export async function serve(routes: Routes): Promise<{ readonly address: string; close(): void }> {
  const server = createServer(async (request, response) => {
    const { method, headers } = request;
    const url = new URL(request.url ?? '', 'http://app');
    const type = headers['content-type'] ?? '';
    const sent = new Response(Buffer.concat(await request.toArray()), { headers: { 'content-type': type } });
    const body = type.includes('form')
      ? Object.fromEntries(await sent.formData())
      : JSON.parse((await sent.text()) || '{}');
    const match = (route: string) =>
      new RegExp(`^${route.replaceAll('*', '([^/]+)')}$`).exec(`${method} ${url.pathname}`);
    const route = Object.keys(routes).find(match) ?? '';
    const ids = match(route)?.slice(1).map(decodeURIComponent) ?? [];
    const reply = replyOf(
      (await routes[route]?.({ body, headers, ids, query: Object.fromEntries(url.searchParams) })) ?? 404,
    );
    response.writeHead(reply.status, Object.fromEntries(reply.headers)).end(await reply.text());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () => server.close().closeAllConnections(),
  };
}

function replyOf(result: unknown): Response {
  if (typeof result === 'number') return new Response(null, { status: result });
  if (typeof result === 'string') return new Response(result, { headers: { 'content-type': 'text/html' } });
  return result instanceof Response ? result : Response.json(result);
}

export type Person = <Answer = Record<string, string>>(
  line: string,
  body?: unknown,
  headers?: Record<string, string>,
) => Promise<Answer>;

/** @example personAt(url)('POST /orders', { name: 'tea' }) */
export function personAt(site: string): Person {
  let cookie: string | undefined;
  return async (line, given, more) => {
    const [method = '', path = ''] = line.split(' ');
    const isForm = given instanceof URLSearchParams || given instanceof FormData;
    const headers = { ...(!isForm && { 'content-type': 'application/json' }), ...(cookie && { cookie }), ...more };
    const response = await fetch(site + path, { method, headers, body: isForm ? given : JSON.stringify(given) });
    cookie = response.headers.get('set-cookie') ?? cookie;
    const text = await response.text();
    return /^[[{]/.test(text) ? JSON.parse(text) : text;
  };
}
