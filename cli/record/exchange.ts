/** A recorded request with its response, from the proxy or from a HAR file. */
import type { Json, JsonObject } from '../../harness/core/model/types.ts';
import { maskSecrets } from '../../harness/core/secrets/classify.ts';
import { visible } from '../../reports/text.ts';

/** The names are in lower case. */
export type Headers = Readonly<Record<string, string>>;

export interface Exchange {
  readonly method: string;
  /** With the query. */
  readonly path: string;
  readonly headers: Headers;
  readonly body: string;
  /** 0 if there was no response. */
  readonly status: number;
  readonly responseHeaders: Headers;
  readonly response: string;
}

/** For the terminal. */
export const lineOf = ({ method, path, status }: Exchange): string =>
  visible(maskSecrets(`${method} ${path} → ${status}`));

export const withoutQuery = (path: string): string => path.replace(/\?.*/s, '');

export const typeOf = (headers: Headers): string =>
  (headers['content-type'] ?? '').replace(/;.*/, '').trim().toLowerCase();

export const isHtml = ({ responseHeaders }: Exchange): boolean => typeOf(responseHeaders) === 'text/html';

export const isRedirect = ({ status }: Exchange): boolean => status >= 300 && status < 400;

export const isStatic = ({ method, path, responseHeaders }: Exchange): boolean =>
  method === 'GET' &&
  (/^(image|font|audio|video)\/|css|javascript|wasm|event-stream|manifest/.test(typeOf(responseHeaders)) ||
    /\.(css|m?js|map|png|jpe?g|gif|svg|ico|webp|woff2?|ttf)$/i.test(withoutQuery(path)));

const stringOrLongInteger = /("[^"\\]*(?:\\.[^"\\]*)*")|(?<![.\d])-?\d{16,}(?![.\deE])/g;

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
