/** Decides which hosts of a HAR file are the application, which are other services of its stack, and which are third parties. */
import { groupsOf } from '#harness/core/util/groups';
import { type Endpoint, type Exchange, isHtml, isSameEndpoint, isWrite, type Published } from './exchange.ts';
import type { Saved } from './har-entry.ts';

export interface Layout {
  readonly published: readonly Published[];
  readonly application: Endpoint;
}

interface Host {
  readonly name: string;
  readonly url: URL;
  readonly writes: number;
  /** What the Compose file publishes there. */
  readonly endpoint: Endpoint | undefined;
}

/** A request has a value that first appeared in an answer. */
interface Use {
  readonly from: string;
  readonly by: string;
  readonly isWrite: boolean;
}

export const isLoopback = ({ hostname }: URL): boolean =>
  /^((.+\.)?localhost|127\.[\d.]+|0\.0\.0\.0|\[::1\])$/.test(hostname);

export const portOf = ({ port, protocol }: URL): number => Number(port || (protocol === 'https:' ? 443 : 80));

export const hostOf = (url: URL): string => (isLoopback(url) ? `localhost:${portOf(url)}` : url.host);

const domainOf = (url: URL): string => (isLoopback(url) ? 'localhost' : url.hostname.split('.').slice(-2).join('.'));

/** The endpoint of each host that belongs to the stack, by `hostOf`. */
export function endpointsOf(all: readonly Saved[], { published, application }: Layout): ReadonlyMap<string, Endpoint> {
  const hosts = groupsOf(all, ({ url }) => hostOf(url)).map((same): Host => {
    const [{ url }] = same;
    const found = published.find(({ hostPort }) => isLoopback(url) && hostPort === portOf(url));
    const writes = same.filter(({ exchange }) => isWrite(exchange)).length;
    return { name: hostOf(url), url, writes, endpoint: found && { service: found.service, port: found.port } };
  });
  const uses = usesIn(all);
  const isOnStack = hosts.some(({ endpoint, writes }) => endpoint !== undefined && writes > 0);
  const candidates = hosts.filter(({ endpoint, url, writes }) =>
    endpoint ? isSameEndpoint(endpoint, application) : !isOnStack || (isLoopback(url) && writes > 0),
  );
  const main = likeliest(candidates, uses, firstPageOf(all));
  // Such as a development server that passes requests on. A third party may get the application's values too, but has its own domain.
  const isAlias = ({ name, url }: Host): boolean =>
    main !== undefined &&
    domainOf(url) === domainOf(main.url) &&
    uses.some(({ from, by, isWrite }) => isWrite && from === main.name && by === name);
  return new Map(
    hosts.flatMap((host) => {
      const endpoint = host.endpoint ?? (host === main || isAlias(host) ? application : undefined);
      return endpoint === undefined ? [] : [[host.name, endpoint] as const];
    }),
  );
}

/** Analytics get many writes, but none of them needs a value from their answers. */
function likeliest(hosts: readonly Host[], uses: readonly Use[], page: URL | undefined): Host | undefined {
  const ranked = hosts.map((host) => {
    const { name, url, writes, endpoint } = host;
    const shared = uses.filter(({ from, by }) => from === name && by === name).length;
    const signs = [shared > 0, isLoopback(url), page !== undefined && domainOf(page) === domainOf(url)];
    return { host, rank: [Math.sign(writes), endpoint ? 1 : 0, signs.filter(Boolean).length, shared, writes] };
  });
  return ranked.sort((a, b) => b.rank.map((value, index) => value - (a.rank[index] ?? 0)).find(Boolean) ?? 0)[0]?.host;
}

const firstPageOf = (all: readonly Saved[]): URL | undefined =>
  all.flatMap(({ url, exchange }) =>
    isHtml(exchange) ? url : (URL.parse(exchange.headers.origin ?? exchange.headers.referer ?? '') ?? []),
  )[0];

function usesIn(all: readonly Saved[]): readonly Use[] {
  /** Undefined for a value that a client had first. */
  const sources = new Map<string, string | undefined>();
  return all.flatMap(({ url, exchange }) => {
    const by = hostOf(url);
    const sent = valuesSent(exchange, by);
    const from = new Set(sent.flatMap((value) => sources.get(value) ?? []));
    for (const value of sent) if (!sources.has(value)) sources.set(value, undefined);
    for (const value of valuesAnswered(exchange, by)) if (!sources.has(value)) sources.set(value, by);
    return [...from].map((source) => ({ from: source, by, isWrite: isWrite(exchange) }));
  });
}

/** With `{8,}`, a word of some megabytes would overflow the stack. */
const tokensIn = (...texts: readonly (string | undefined)[]): readonly string[] =>
  (texts.join(' ').match(/[\w-]{8}[\w-]*/g) ?? []).filter((word) => /\d/.test(word));

/** A small number counts only as an ID in a path of the same host. */
const valuesSent = ({ path, body, headers }: Exchange, host: string): readonly string[] => [
  ...tokensIn(path, body, headers.authorization),
  ...[...path.matchAll(/\/(\d+)\b/g)].map(([, id]) => `${host}/${id}`),
];

const valuesAnswered = ({ response, responseHeaders }: Exchange, host: string): readonly string[] => [
  ...tokensIn(response, responseHeaders.location),
  ...[...response.matchAll(/id": ?"?(\d+)\b/gi)].map(([, id]) => `${host}/${id}`),
];
