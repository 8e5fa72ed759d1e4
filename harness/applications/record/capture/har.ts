/** Reads the requests of a HAR file as if they had been sent to the Compose file's stack. None of its hosts is contacted. */
import { visible } from '#harness/core/measure/format';
import { leavesOf } from '#harness/service/json';
import { type Exchange, type Headers, isSameEndpoint, jsonIn, lineOf, withoutHeaders } from './exchange.ts';
import { type Saved, savedIn } from './har-entry.ts';
import { invalid, openHar } from './har-file.ts';
import { endpointsOf, hostOf, isLoopback, type Layout, portOf } from './har-hosts.ts';

export interface Har {
  readonly exchanges: readonly Exchange[];
  /** What was left out or is missing, in sentences. */
  readonly warnings: readonly string[];
  /** The application's address in the Compose file. Undefined if it has no fixed port. */
  readonly publicUrl: string | undefined;
}

/** @throws HarnessError */
export function readHar(folder: string, file: string, layout: Layout): Har {
  const all = savedIn(openHar(folder, file));
  const endpoints = endpointsOf(all, layout);
  const kept = all.flatMap((one): Saved | [] => {
    const to = endpoints.get(hostOf(one.url));
    if (to === undefined) return [];
    return isSameEndpoint(to, layout.application) ? one : { ...one, exchange: { ...one.exchange, to } };
  });
  if (kept.length === 0) throw invalid(file, 'has no requests');
  const recorded = kept.flatMap(({ url, exchange }) => (exchange.to === undefined ? url : []));
  const publicUrl = publicUrlOf(layout, recorded);
  const origins = new Set(recorded.map(({ origin }) => origin));
  const others = new Set(all.map(({ url }) => hostOf(url)).filter((host) => !endpoints.has(host)));
  return {
    exchanges: withTokens(kept.map(({ exchange }) => moved(exchange, origins, publicUrl))),
    warnings: [
      ...gapsIn(kept),
      ...(others.size === 0 ? [] : [`Left out the requests to ${visible([...others].join(', '))}.`]),
    ],
    publicUrl,
  };
}

function gapsIn(kept: readonly Saved[]): readonly string[] {
  return (['body', 'response'] as const).flatMap((part) => {
    const [first, ...rest] = kept.filter(({ lacks }) => lacks[part]);
    if (first === undefined) return [];
    const more = rest.length === 0 ? '' : ` and of ${rest.length} more`;
    return `The HAR file lacks the ${part} of ${lineOf(first.exchange)}${more}. If a flow needs it, record without --har.`;
  });
}

/** A file that was recorded on the published port also tells by which name the application is addressed. */
function publicUrlOf({ published, application }: Layout, recorded: readonly URL[]): string | undefined {
  const ports = published.flatMap((one) => (isSameEndpoint(one, application) && one.hostPort) || []);
  const used = recorded.find((url) => isLoopback(url) && ports.includes(portOf(url)));
  return ports.length === 0 ? undefined : (used ?? new URL(`http://localhost:${ports[0]}`)).origin;
}

/** An origin as it is, in JSON with escaped slashes, or percent-encoded. */
const anyOrigin = /https?(:\/\/|:\\\/\\\/|%3A%2F%2F)(?:[\w-]+(?:\.[\w-]+)*|\[::1\])(?:(?::|%3A)\d+)?/gi;

function moved(exchange: Exchange, origins: ReadonlySet<string>, publicUrl: string | undefined): Exchange {
  const inText = (text: string): string =>
    text.replace(anyOrigin, (found, slashes: string) => {
      if (publicUrl === undefined || !origins.has(decodeURIComponent(found).replaceAll('\\', ''))) return found;
      return slashes.startsWith('%') ? encodeURIComponent(publicUrl) : publicUrl.replace('://', slashes);
    });
  const inHeaders = (all: Headers): Headers =>
    Object.fromEntries(Object.entries(all).map(([name, value]) => [name, inText(value)]));
  const { path, headers, body, responseHeaders, response } = exchange;
  return {
    ...exchange,
    path: inText(path),
    headers: publicUrl === undefined ? withoutHeaders(headers, /^(origin|referer)$/) : inHeaders(headers),
    body: inText(body),
    responseHeaders: inHeaders(responseHeaders),
    response: inText(response),
  };
}

/** Chrome removes `Authorization` and cookies from the files that it exports. A replay gets its own cookies, but needs the token. */
function withTokens(exchanges: readonly Exchange[]): readonly Exchange[] {
  if (exchanges.some(({ headers }) => 'cookie' in headers || 'authorization' in headers)) return exchanges;
  const sent = exchanges.flatMap(({ headers }) => Object.values(headers)).join(' ');
  let token: string | undefined;
  return exchanges.map((exchange) => {
    if (exchange.to !== undefined) return exchange;
    const given = tokenFrom(exchange);
    token = given ?? token;
    if (given !== undefined || token === undefined || sent.includes(token)) return exchange;
    return { ...exchange, headers: { ...exchange.headers, authorization: `Bearer ${token}` } };
  });
}

/** Only from a login or a sign-up: the token of an invitation must not replace that of its sender. */
function tokenFrom({ path, body, response }: Exchange): string | undefined {
  const isLogin =
    /passw|\bpwd?\b/i.test(body) ||
    /log[-_]?[io]n|sign[-_]?(in|up)|register|session|token\b|auth(?!or)|refresh/i.test(path);
  const tokenField = /^((access|auth|session)_?)?token$|^(jwt|access)$/i;
  const longPrintableWord = /^[!-~]{8}[!-~]*$/;
  const leaves = isLogin ? [...leavesOf(jsonIn(response) ?? null)] : [];
  const named = leaves.filter(([place]) => tokenField.test(String(place.at(-1))));
  const token = named.map(([, value]) => value).find((value) => longPrintableWord.test(String(value)));
  return typeof token === 'string' ? token : undefined;
}
