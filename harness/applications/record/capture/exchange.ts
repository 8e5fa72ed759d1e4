/** A recorded request with its response, from the proxy or from a HAR file. */
import { isUtf8 } from 'node:buffer';
import { visible } from '#harness/core/measure/format';
import type { Json, JsonObject } from '#harness/core/model/types';
import { masked, maskSecrets } from '#harness/core/secrets/classify';
import type { Change } from '../../changes/source.ts';

/** The names are in lower case. */
export type Headers = Readonly<Record<string, string>>;

/** A container port of one of the stack's services. */
export interface Endpoint {
  readonly service: string;
  readonly port: number;
}

/** A TCP port under `ports` in the Compose file. */
export interface Published extends Endpoint {
  /** Undefined if Docker chooses it. */
  readonly hostPort: number | undefined;
}

export const isSameEndpoint = (a: Endpoint, b: Endpoint): boolean => a.service === b.service && a.port === b.port;

export interface Exchange {
  /** Absent for the application itself, which `clientNodes` names. */
  readonly to?: Endpoint;
  readonly method: string;
  /** With the query. */
  readonly path: string;
  readonly headers: Headers;
  readonly body: string;
  /** The body, if it is not valid UTF-8. */
  readonly bytes?: Uint8Array;
  /** 0 if there was no response. */
  readonly status: number;
  readonly responseHeaders: Headers;
  readonly response: string;
  /** What changed in the stores while it ran. Absent if none is observed. */
  readonly changes?: readonly Change[];
}

/** For the terminal. */
export const lineOf = ({ method, path, status }: Exchange): string =>
  visible(maskSecrets(`${method} ${path.replace(/(?<=nonce=|\bkey=)[^&]+/gi, masked)} → ${status}`));

export const withoutQuery = (path: string): string => path.replace(/\?.*/s, '');

export const typeOf = (headers: Headers): string =>
  (headers['content-type'] ?? '').replace(/;.*/, '').trim().toLowerCase();

export const isHtml = ({ responseHeaders }: Exchange): boolean => typeOf(responseHeaders) === 'text/html';

export const isRedirect = ({ status }: Exchange): boolean => status >= 300 && status < 400;

export const asksForFile = ({ method, path }: Pick<Exchange, 'method' | 'path'>): boolean =>
  method === 'GET' && /\.(css|m?js|map|png|jpe?g|gif|svg|ico|webp|woff2?|ttf)$/i.test(withoutQuery(path));

/** A script that the application generates may hold a value that a later request needs. A longer one is a bundle. */
const maxScriptLength = 20_000;

export function isStatic(exchange: Exchange): boolean {
  const type = typeOf(exchange.responseHeaders);
  const isAsset = /javascript/.test(type)
    ? exchange.response.length > maxScriptLength
    : /^(image|font|audio|video)\/|css|wasm|event-stream|manifest/.test(type);
  return asksForFile(exchange) || (exchange.method === 'GET' && isAsset);
}

export const bodyOf = (bytes: Buffer): Pick<Exchange, 'body' | 'bytes'> => ({
  body: bytes.toString(),
  ...(!isUtf8(bytes) && { bytes }),
});

export const withoutHeaders = (headers: Headers, names: RegExp): Headers =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !names.test(name)));

const stringOrLongInteger = /("[^"\\]*(?:\\.[^"\\]*)*")|(?<![.\d])-?\d{16}\d*(?![.\deE])/g;

/** Undefined unless the text is an object or a list. An ID of 64 bits stays text, as it does in an action. */
export function jsonIn(text: string): Json | undefined {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    return JSON.parse(text.replace(stringOrLongInteger, (all, quoted) => quoted ?? `"${all}"`));
  } catch {
    return undefined;
  }
}

/** The text of a GraphQL request without its comments, if it is one. */
export function graphqlOf({ body }: Exchange): string | undefined {
  const { query } = Object(jsonIn(body)) as JsonObject;
  const text = typeof query === 'string' ? query.replace(/^[ \t]*#.*/gm, '').trim() : '';
  return /^(\{|(query|mutation|fragment)\b[^{]*\{)/.test(text) ? text : undefined;
}

export function isWrite(exchange: Exchange): boolean {
  const graphql = graphqlOf(exchange);
  if (graphql !== undefined) return /(^|\})\s*mutation\b/.test(graphql);
  return !['GET', 'HEAD', 'OPTIONS'].includes(exchange.method);
}

export const hasFailed = (exchange: Exchange): boolean =>
  exchange.status >= 400 || exchange.status < 200 || (graphqlOf(exchange) !== undefined && hasErrors(exchange));

/** The same rule as in the helper `rejectErrors`. */
function hasErrors({ response }: Exchange): boolean {
  const { errors, data } = Object(jsonIn(response));
  const result = Object(Object.values(data ?? {})[0]);
  return Boolean(errors?.[0] ?? result.errors?.[0] ?? result.userErrors?.[0] ?? result.errorCode);
}
