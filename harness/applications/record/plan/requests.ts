/** Turns exchanges into requests as a client means them: with their redirects, their session, and the form that they submit. */
import { leavesOf, valueAt } from '#harness/service/json';
import { type Exchange, type Headers, hasFailed, isRedirect, isStatic, isWrite, jsonIn } from '../capture/exchange.ts';
import { type Content, contentOf } from './content.ts';
import { type FilledForm, filledForm, isShownAgain } from './forms.ts';
import { routeOf } from './hints.ts';
import type { Wait } from './model.ts';
import { cookieNameOf, cookiesSentBy, cookiesSetBy, sessionsOf } from './sessions.ts';

/** A request, and the redirects that the client followed. */
export type Hops = readonly [Exchange, ...Exchange[]];

export const lastOf = (hops: Hops): Exchange => hops.at(-1) as Exchange;

export interface Request {
  /** Its place in the recording. */
  readonly index: number;
  readonly hops: Hops;
  /** The first hop. */
  readonly exchange: Exchange;
  readonly session: number | undefined;
  /** By its method. A replay may show that a GET writes too. */
  readonly isWrite: boolean;
  readonly content: Content;
  /** Without those that the transport and the cookie jar add. */
  readonly headers: Headers;
  readonly form: FilledForm | undefined;
  readonly wait: Wait | undefined;
}

export const isFromBrowser = ({ exchange }: Request): boolean =>
  /^Mozilla\//.test(exchange.headers['user-agent'] ?? '');

export interface Selection {
  readonly requests: readonly Request[];
  /** The writes that the application refused. */
  readonly refused: readonly Exchange[];
}

export async function selectRequests(recording: readonly Exchange[]): Promise<Selection> {
  const all = recording.filter((one) => !['HEAD', 'OPTIONS'].includes(one.method) && !isStatic(one));
  const sessions = sessionsOf(all);
  const jar = new Set(all.flatMap(cookiesSetBy).map(cookieNameOf));
  const followed = new Set<Exchange>();
  const requests: Request[] = [];
  const refused: Exchange[] = [];
  for (const [index, exchange] of all.entries()) {
    if (followed.has(exchange) || [307, 308].includes(exchange.status)) continue;
    const session = sessions[index];
    const isOwn = (at: number): boolean => session === undefined || (sessions[at] ?? session) === session;
    const hops = hopsOf(
      exchange,
      all.filter((one, at) => at > index && isOwn(at) && !followed.has(one)),
    );
    for (const hop of hops) followed.add(hop);
    const content = await contentOf(exchange);
    const fields = content.kind === 'urlencoded' || content.kind === 'multipart' ? content.value : undefined;
    const form =
      fields &&
      filledForm(
        fields,
        exchange.path,
        all.filter((_, at) => at < index && isOwn(at)),
      );
    if (hasFailed(exchange) || successFlagOf(exchange)?.value === false || (form && isShownAgain(fields, exchange))) {
      if (isWrite(exchange)) refused.push(exchange);
      continue;
    }
    requests.push({
      index,
      hops,
      exchange,
      session: sessions[all.indexOf(lastOf(hops))] ?? session,
      isWrite: isWrite(exchange) && !isSearch(exchange),
      content,
      headers: headersOf(exchange, jar),
      // `form` follows redirects, and reads the answer as a page.
      form: isRedirect(lastOf(hops)) || jsonIn(lastOf(hops).response) !== undefined ? undefined : form,
      wait: exchange.to !== undefined && !isWrite(exchange) ? {} : undefined,
    });
  }
  return { requests: withoutPolls(requests), refused };
}

/** The path that a redirect leads to. */
export function targetOf(exchange: Exchange): string | undefined {
  const { location } = exchange.responseHeaders;
  const url = isRedirect(exchange) && location ? URL.parse(location, `http://application${exchange.path}`) : null;
  return url === null ? undefined : url.pathname + url.search;
}

/** A client follows a redirect at once, but the requests of other tests may come in between. */
const maxRequestsBetween = 20;

export function hopsOf(first: Exchange, later: readonly Exchange[]): Hops {
  const target = targetOf(first);
  const at = later.slice(0, maxRequestsBetween).findIndex(({ method, path }) => method === 'GET' && path === target);
  const next = later[at];
  return next === undefined || next.status >= 400 ? [first] : [first, ...hopsOf(next, later.slice(at + 1))];
}

/** As in `{ "ok": false }`, with which some APIs refuse a request although the status is 200. */
export function successFlagOf({ response }: Exchange): { readonly name: string; readonly value: boolean } | undefined {
  const answer = Object(jsonIn(response));
  const name = ['ok', 'success'].find((one) => typeof answer[one] === 'boolean');
  return name === undefined ? undefined : { name, value: answer[name] };
}

const isSearch = (exchange: Exchange): boolean =>
  exchange.method === 'POST' &&
  exchange.status === 200 &&
  !exchange.changes?.length &&
  /[/._:](search|query|find|([Gg]et|[Ll]ist)[A-Z]\w+)\/?$/.test(routeOf(exchange));

function headersOf(exchange: Exchange, jar: ReadonlySet<string>): Headers {
  const cookies = cookiesSentBy(exchange);
  const has = (name: string, value: string): boolean =>
    [value, encodeURIComponent(value)].some((one) => cookies.includes(`${name}=${one}`));
  function isAutomatic([name, value]: readonly [string, string]): boolean {
    if (name === 'cookie') return cookies.some((cookie) => jar.has(cookieNameOf(cookie)));
    if (name === 'x-csrftoken') return has('csrftoken', value);
    if (name === 'x-xsrf-token') return has('XSRF-TOKEN', value);
    if (name === 'content-type') return /^(multipart\/form|application\/(json(;|$)|x-www-form))/.test(value);
    if (name.startsWith('if-')) return !isWrite(exchange);
    return /^(host|connection|keep-alive|upgrade|http2-settings|expect|content-length|\w+-encoding|proxy-.*)$/.test(
      name,
    );
  }
  return Object.fromEntries(Object.entries(exchange.headers).filter((header) => !isAutomatic(header)));
}

/** Equal reads in a row count once. If their answer changed, the client was waiting for that. */
function withoutPolls(requests: readonly Request[]): Request[] {
  const isRepeat = (a: Request | undefined, b: Request | undefined): boolean =>
    a?.isWrite === false &&
    b?.isWrite === false &&
    a.session === b.session &&
    a.index !== a.session &&
    a.exchange.path + a.exchange.body === b.exchange.path + b.exchange.body;
  return requests.flatMap((request, at) => {
    if (isRepeat(request, requests[at + 1])) return [];
    if (!isRepeat(requests[at - 1], request)) return request;
    const before = jsonIn(requests[at - 1]?.exchange.response ?? '');
    const [path, value] =
      [...leavesOf(jsonIn(request.exchange.response) ?? {})].find(
        ([keys, leaf]) =>
          leaf !== null && /^[a-z_]{1,15}$/i.test(String(leaf)) && (valueAt(before, keys) ?? leaf) !== leaf,
      ) ?? [];
    return path ? { ...request, wait: { until: { path: path.map(String), value: value as string } } } : request;
  });
}
