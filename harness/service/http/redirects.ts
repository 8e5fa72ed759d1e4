/** What may follow a response: a redirect inside the run, or a new login. A request that may have had an effect is never repeated. */
import type { Connection } from '../../core/model/target.ts';
import type { Cookies } from '../users/cookies.ts';
import { StatusError } from './errors.ts';
import { type HttpHeaders, hasSafeMethod, mergeHeaders, type Reply } from './request.ts';
import type { Place, Site } from './site.ts';

export interface Credentials {
  /** From the login. All of them are secret. */
  readonly headers: HttpHeaders;
  readonly cookies: Cookies;
  /** They are not those of one of the `users`. */
  readonly isAnonymous?: true;
}

/** Whoever sends the requests of an application's operation. Those of `httpClient` have none. */
export interface Visitor {
  readonly state: 'anonymous' | 'logging-in' | 'logged-in';
  /** Logs in first if necessary. */
  credentials(): Promise<Credentials>;
  /** The next request needs a new login, unless another operation has already made one. */
  expire(credentials: Credentials): void;
  isLoginPage(url: URL): boolean;
}

/** One request on the wire. */
export interface Hop extends Place {
  readonly request: RequestInit;
  /** A write has been answered with a redirect that led here. */
  readonly isAfterWrite?: boolean;
}

export interface Navigation<Result> {
  readonly connection: Connection;
  readonly site: Site;
  readonly visitor: Visitor | undefined;
  /** Which redirects a GET follows. A follower may redirect a read to the leader, but another path does not hold the value. */
  readonly follows: 'none' | 'same-path' | 'all';
  /** Throws unless the status is 2xx or `isExpected` says so. */
  send(hop: Hop, credentials: Credentials | undefined, isExpected: (response: Reply) => boolean): Promise<Result>;
}

const maxRedirects = 10;

export async function navigate<Result extends Reply>(first: Hop, navigation: Navigation<Result>): Promise<Result> {
  const { visitor, send } = navigation;
  const isManual = visitor !== undefined && first.request.redirect === 'manual';
  const hasOwnCredentials = Object.keys(mergeHeaders(first.request.headers)).some((name) =>
    /^(authorization|cookie)$/.test(name),
  );
  let mayRenew = visitor?.state === 'logged-in' && !hasOwnCredentials;
  for (let [hop, count] = [first, 0]; ;) {
    const credentials = await visitor?.credentials();
    const nextOf = (response: Reply) => (count < maxRedirects ? nextHop(hop, response, navigation) : undefined);
    // The write is done even if the page after it does not exist, like Django's default page after a login.
    const isExpected = (response: Reply): boolean =>
      (isManual && locationOf(hop, response) !== undefined) ||
      (response.status === 404 && visitor !== undefined && hop.isAfterWrite === true) ||
      nextOf(response) !== undefined;
    try {
      const response = await send(hop, credentials, isExpected);
      const next = nextOf(response);
      if (next === undefined && count === 0) return response;
      if (next === undefined)
        return Object.defineProperties(response, { url: { value: hop.url.href }, redirected: { value: true } });
      await response.body?.cancel().catch(() => {});
      [hop, count] = [next, count + 1];
    } catch (error) {
      if (!(error instanceof StatusError) || !mayRenew || credentials === undefined) throw error;
      const target = locationOf(hop, error);
      if (error.status !== 401 && !(target && visitor?.isLoginPage(target))) throw error;
      visitor?.expire(credentials);
      // A server may apply a write and then send the user to the login page.
      if (error.status !== 401 && !hasSafeMethod(hop.request)) throw error;
      mayRenew = false;
    }
  }
}

function locationOf({ url }: Hop, { status, headers }: Pick<Reply, 'status' | 'headers'>): URL | undefined {
  const location = [301, 302, 303, 307, 308].includes(status) ? headers.get('location') : undefined;
  return (location && URL.parse(location, url.href)) || undefined;
}

function nextHop(hop: Hop, response: Reply, navigation: Navigation<Reply>): Hop | undefined {
  const target = locationOf(hop, response);
  if (target === undefined || !isFollowed(hop, response.status, target, navigation)) return undefined;
  const place = navigation.site.placeOfLink(target) ?? placeInRun(hop, target, navigation.connection);
  const { request } = hop;
  const isSafe = hasSafeMethod(request);
  if (place === undefined || isSafe || response.status >= 307) return place && { ...hop, ...place };
  const headers = Object.entries(mergeHeaders(request.headers)).filter(([name]) => !/^(content|if)-/.test(name));
  return { ...place, request: { headers, redirect: 'follow' }, isAfterWrite: true };
}

function isFollowed(hop: Hop, status: number, target: URL, { visitor, follows }: Navigation<Reply>): boolean {
  const { url, request } = hop;
  const isSafe = hasSafeMethod(request);
  if (request.redirect === 'manual' || request.redirect === 'error') return false;
  if (visitor?.isLoginPage(target) && !visitor.isLoginPage(url)) {
    // An anonymous user may well be sent there after signing up.
    if (visitor.state === 'logged-in' || (visitor.state === 'anonymous' && isSafe && !hop.isAfterWrite)) return false;
  }
  // 301 says that the write went to the wrong path. The GET that would follow proves nothing.
  if (request.redirect === 'follow' || visitor?.state === 'logging-in') return isSafe || status !== 301 || !visitor;
  // Only 303 says that a write was carried out.
  if (follows === 'all') return isSafe || status === 303;
  return follows === 'same-path' && isSafe && resourceOf(target) === resourceOf(url);
}

const resourceOf = ({ pathname }: URL): string => pathname.replace(/\/$/, '');

/** Undefined for a host that is not part of the run. */
function placeInRun(hop: Hop, target: URL, { stack, nodes, address }: Connection): Place | undefined {
  const { host, hostname, port, pathname, search } = target;
  const at = (to: string, where: string) => ({ to, url: new URL(`http://${where}${pathname}${search}`) });
  if (host === hop.url.host) return at(hop.to, host);
  for (const name of stack?.containers.keys() ?? nodes) {
    const { aliases = [], ports = [undefined] } = stack?.containers.get(name) ?? {};
    if ([name, ...aliases].includes(hostname)) return at(name, address(name, Number(port || 80)));
    if (ports.some((one) => address(name, one) === host)) return at(name, host);
  }
  // A proxy in a container does not know its published port. Any other port of this machine is not the run's.
  return [hop.url.hostname, 'localhost'].includes(hostname) ? at(hop.to, hop.url.host) : undefined;
}
