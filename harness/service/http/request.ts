/** Sends one HTTP request: with `fetch`, or with a faster transport if that does the same. Neither follows redirects. */

import type { Connection } from '../../core/model/target.ts';
import { defined } from '../../core/util/defined.ts';
import { type Dispatcher, poolOf, viaPool } from './pool.ts';
import { withLimitedBody } from './whole-body.ts';

export type HttpHeaders = Readonly<Record<string, string>>;

/** The part of a `Response` that is needed to decide an outcome and to read JSON. */
export interface Reply extends Pick<Response, 'ok' | 'redirected' | 'status' | 'text' | 'url'> {
  readonly headers: Iterable<[string, string]> & { get(name: string): string | null | undefined };
  readonly body?: Response['body'];
}

/** Lower-cases the names. Later headers replace earlier ones. */
export function mergeHeaders(...all: readonly RequestInit['headers'][]): HttpHeaders {
  const entries = all.flatMap((headers = {}) =>
    Symbol.iterator in headers ? [...new Headers(headers)] : Object.entries(headers),
  );
  return Object.fromEntries(entries.map(([name, value]) => [name.toLowerCase(), String(value)]));
}

export const hasSafeMethod = ({ method = 'GET' }: RequestInit): boolean =>
  ['GET', 'HEAD', 'OPTIONS'].includes(method.toUpperCase());

export interface HttpRequest extends Omit<RequestInit, 'headers' | 'redirect' | 'signal'> {
  readonly headers: HttpHeaders;
  readonly timeoutMs: number;
  /** For the `Host` header. Default: that of the URL. */
  readonly host?: string | undefined;
}

export function viaFetch(
  { http }: Pick<Connection, 'http'>,
  url: URL,
  { timeoutMs, host, ...request }: HttpRequest,
): Promise<Response> {
  const isSimulated = http !== undefined;
  const body = typeof request.body === 'string' && !isSimulated ? request.body : undefined;
  const dispatching: object = host === undefined && body === undefined ? {} : { dispatcher: restoring(host, body) };
  return fetch(url, { ...request, redirect: 'manual', signal: AbortSignal.timeout(timeoutMs), ...dispatching }).then(
    withLimitedBody,
  );
}

/**
 * Puts back what `fetch` drops on the way to its connection pool: a `Host` header, and sometimes the body when it repeats a request
 * after HTTP 421. The service would then store an empty value. Each version of undici's handlers has its own pool.
 */
function restoring(host: string | undefined, body: string | undefined): Dispatcher {
  return {
    dispatch(options, handler) {
      const headers = { ...options.headers, ...defined({ host }) };
      const pool = poolOf('onHeaders' in handler ? 1 : 2) as Dispatcher;
      return pool.dispatch({ ...options, headers, ...defined({ body }) }, handler);
    },
  };
}

/** `fetch` acts on these headers, and validates unusual names and values. */
const isPlainHeader = ([name, value]: readonly [string, string]): boolean =>
  /^[\w-]+$/.test(name) &&
  /^[ -~]*$/.test(value) &&
  !/^(host|connection|keep-alive|upgrade|expect|content-length|(accept|transfer)-encoding|if-.*|range)$/.test(name);

/** For a request whose response is read as text. */
export async function sendPlain(connection: Pick<Connection, 'http'>, url: URL, request: HttpRequest): Promise<Reply> {
  const { http } = connection;
  const { method = 'GET', headers, body, timeoutMs, host } = request;
  const isText = body === undefined || typeof body === 'string';
  if (!isText || !Object.entries(headers).every(isPlainHeader)) return viaFetch(connection, url, request);
  const plain = { url, method, headers: host ? { ...headers, host } : headers, body, timeoutMs };
  if (http === undefined) {
    const pool = poolOf(1);
    return pool === undefined ? viaFetch(connection, url, request) : viaPool(pool, plain);
  }
  const response = await http(plain);
  const { status } = response;
  const text = async (): Promise<string> => response.body;
  return {
    status,
    ok: status >= 200 && status < 300,
    headers: response.headers,
    redirected: false,
    url: url.href,
    text,
  };
}
