/** A recorded request with its response, from the proxy or from a HAR file. */
import type { Json, JsonObject } from '../../harness/core/model/types.ts';

/** The names are in lower case. */
export type Headers = Readonly<Record<string, string>>;

export interface Exchange {
  readonly method: string;
  /** With the query. */
  readonly path: string;
  readonly headers: Headers;
  readonly body: string;
  readonly status: number;
  readonly responseHeaders: Headers;
  readonly response: string;
}

export const typeOf = (headers: Headers): string =>
  (headers['content-type'] ?? '').replace(/;.*/, '').trim().toLowerCase();

export const isHtml = ({ responseHeaders }: Exchange): boolean => typeOf(responseHeaders) === 'text/html';

export function jsonIn(text: string): Json | undefined {
  try {
    // An ID of 64 bits stays text, as it does in an action.
    return /^\s*[[{]/.test(text)
      ? JSON.parse(
          text.replace(/("(?:[^"\\]|\\.)*")|(?<![.\d])-?\d{16,}(?![.\de])/g, (all, quoted) => quoted ?? `"${all}"`),
        )
      : undefined;
  } catch {
    return undefined;
  }
}

/** The text of a GraphQL request, if it is one. */
export function graphqlOf({ body }: Exchange): string | undefined {
  const { query } = Object(jsonIn(body)) as JsonObject;
  return typeof query === 'string' && /^\s*(#.*\s*)*(\{|query\b|mutation\b|fragment\b)/.test(query) ? query : undefined;
}

export function isWrite(exchange: Exchange): boolean {
  const graphql = graphqlOf(exchange);
  return graphql === undefined
    ? !['GET', 'HEAD', 'OPTIONS'].includes(exchange.method)
    : /(^|\})\s*mutation\b/m.test(graphql);
}

export const hasFailed = (exchange: Exchange): boolean =>
  exchange.status >= 400 ||
  exchange.status === 0 ||
  (graphqlOf(exchange) !== undefined && Object(jsonIn(exchange.response)).errors?.length > 0);

export const isStatic = ({ path, responseHeaders }: Pick<Exchange, 'path' | 'responseHeaders'>): boolean =>
  /^(image|font|audio|video)\/|css|javascript|wasm|event-stream|manifest/.test(typeOf(responseHeaders)) ||
  /\.(css|m?js|map|png|jpe?g|gif|svg|ico|webp|woff2?|ttf)(\?|$)/i.test(path);
