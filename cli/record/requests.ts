/** Turns a recording into the requests that a person would write down: without static files, redirects, failures and hidden fields. */
import type { Json } from '../../harness/core/model/types.ts';
import { formsIn } from '../../harness/service/users/form.ts';
import {
  type Exchange,
  graphqlOf,
  type Headers,
  hasFailed,
  isHtml,
  isStatic,
  isWrite,
  jsonIn,
  typeOf,
} from './exchange.ts';

/** A file of an upload. Its content is not kept. */
export class Upload {
  readonly name: string;
  constructor(name: string) {
    this.name = name;
  }
}

export type Fields = Readonly<Record<string, string | Upload | null | readonly (string | Upload)[]>>;

export type Content =
  | { readonly kind: 'none' }
  | { readonly kind: 'json' | 'graphql'; readonly value: Json }
  /** `form`: the fields that differ from those on the page at `Request.path`. */
  | { readonly kind: 'form' | 'fields' | 'multipart'; readonly value: Fields }
  | { readonly kind: 'text'; readonly value: string };

export interface Request {
  readonly exchange: Exchange;
  readonly isWrite: boolean;
  readonly path: string;
  readonly content: Content;
  readonly headers: Headers;
  /** For a form: where its redirects ended. */
  readonly landedAt?: string;
}

export interface Selection {
  readonly requests: readonly Request[];
  /** The writes that the application refused. */
  readonly refused: readonly Exchange[];
}

export async function selectRequests(recording: readonly Exchange[]): Promise<Selection> {
  const all = recording.filter((one) => isWrite(one) || (!['HEAD', 'OPTIONS'].includes(one.method) && !isStatic(one)));
  const requests: Request[] = [];
  const refused: Exchange[] = [];
  for (const [index, exchange] of all.entries()) {
    const request = { exchange, isWrite: isWrite(exchange), path: exchange.path, headers: headersOf(exchange) };
    const content = await contentOf(exchange);
    const page =
      content.kind === 'fields' || content.kind === 'multipart'
        ? pageWith(content.value, all.slice(0, index))
        : undefined;
    // A form that is shown again with its errors has the status 200.
    const isShownAgain =
      page !== undefined &&
      exchange.status === 200 &&
      'value' in content &&
      pageWith(content.value as Fields, [exchange]) !== undefined &&
      /error|invalid/i.test(exchange.response);
    if (hasFailed(exchange) || isShownAgain) refused.push(...(request.isWrite ? [exchange] : []));
    else if (exchange.status >= 300 && !(request.isWrite && [302, 303].includes(exchange.status))) continue;
    else if (page === undefined) requests.push({ ...request, content });
    else
      requests.push({
        ...request,
        headers: {},
        path: page.path,
        content: { kind: 'form', value: page.changed },
        landedAt: landingOf(all.slice(index)),
      });
  }
  return { requests, refused };
}

/** A client or a cookie jar sets the others. */
function headersOf(exchange: Exchange): Headers {
  const kept =
    /^(authorization|idempotency-key|api-?key|prefer|x-(?!forwarded|request-id|csrftoken|xsrf-token|client-data))/;
  const isKept = ([name, value]: readonly [string, string]): boolean =>
    kept.test(name) ||
    (isWrite(exchange) && /^if-(none-)?match$/.test(name)) ||
    (name === 'accept' && /^application\/[\w.+-]*json$/.test(value)) ||
    (name === 'content-type' && /\+json/.test(value));
  return Object.fromEntries(Object.entries(exchange.headers).filter(isKept));
}

async function contentOf(exchange: Exchange): Promise<Content> {
  const { body, headers } = exchange;
  const [type, json] = [typeOf(headers), jsonIn(body)];
  if (body === '') return { kind: 'none' };
  if (json !== undefined) return { kind: graphqlOf(exchange) === undefined ? 'json' : 'graphql', value: json };
  if (type !== 'application/x-www-form-urlencoded' && type !== 'multipart/form-data')
    return { kind: 'text', value: body };
  const data = await new Response(body, { headers: { 'content-type': headers['content-type'] ?? '' } })
    .formData()
    .catch(() => undefined);
  if (data === undefined) return { kind: 'text', value: body };
  const fields = [...new Set(data.keys())].flatMap((name) => {
    const values = data
      .getAll(name)
      .flatMap((one) =>
        typeof one === 'string' ? [one] : one.name === '' ? [] : ([new Upload(one.name)] as (string | Upload)[]),
      );
    return values.length === 0 ? [] : [[name, values.length === 1 ? values[0] : values]];
  });
  return { kind: type === 'multipart/form-data' ? 'multipart' : 'fields', value: Object.fromEntries(fields) };
}

/** The latest page that has a form with most of these fields, and the fields that were changed in it. */
function pageWith(fields: Fields, earlier: readonly Exchange[]): { path: string; changed: Fields } | undefined {
  const names = Object.keys(fields);
  for (const page of earlier.filter((one) => isHtml(one) && one.status === 200).toReversed()) {
    const fitOf = ({ names: own }: { names: readonly string[] }): number =>
      names.filter((name) => own.includes(name)).length;
    const [form] = formsIn(page.response).sort((a, b) => fitOf(b) - fitOf(a));
    if (form === undefined || 2 * fitOf(form) <= names.length || (page.method !== 'GET' && earlier.length > 1))
      continue;
    const defaultsOf = (name: string): string =>
      JSON.stringify(form.defaults.filter(([other]) => other === name).map(([, value]) => value));
    // A page that is loaded again has another token.
    const isToken = (name: string): boolean => /csrf|xsrf|authenticity|^_token$/i.test(name);
    const changed = names.filter(
      (name) => !isToken(name) && defaultsOf(name) !== JSON.stringify([fields[name]].flat()),
    );
    const unsent = form.defaults
      .filter(([name, value]) => !(name in fields) && value !== '')
      .map(([name]) => [name, null]);
    // `form` finds its form by a field.
    const named = changed.length > 0 ? changed : names.filter((name) => !isToken(name)).slice(-1);
    return { path: page.path, changed: Object.fromEntries([...named.map((name) => [name, fields[name]]), ...unsent]) };
  }
  return undefined;
}

function landingOf([first, ...later]: readonly Exchange[]): string {
  let { path = '', responseHeaders } = first ?? {};
  for (let rest = later; responseHeaders?.location !== undefined; ) {
    const url = URL.parse(responseHeaders.location, `http://application${path}`);
    path = url === null ? path : url.pathname + url.search;
    const index = rest.findIndex((one) => one.path === path);
    responseHeaders = rest[index]?.responseHeaders;
    rest = rest.slice(index + 1);
  }
  return path;
}
