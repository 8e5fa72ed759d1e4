/** Finds the login of a recording, and how the later requests prove it. */
import { converted } from '../../harness/core/secrets/escapes.ts';
import { leavesOf } from '../../harness/service/json.ts';
import type { CsrfOptions } from '../../harness/service/users/cookies.ts';
import { graphqlOf, withoutQuery } from './exchange.ts';
import { isCsrfName } from './forms.ts';
import { type Origin, originsIn } from './origins.ts';
import type { Request } from './requests.ts';
import { isPasswordName } from './variables.ts';

/** The header in which later requests repeat a token from the login's answer. */
export interface TokenHeader {
  readonly name: string;
  /** What precedes the token, such as `Bearer `. */
  readonly prefix: string;
  readonly origin: Origin;
}

export interface Login {
  readonly request: Request;
  readonly token: TokenHeader | undefined;
  readonly csrf: CsrfOptions | undefined;
}

/** The login of an account that exists already. After a sign-up, the login is a step, because its account has the fresh name. */
export function loginAmong(requests: readonly Request[]): Login | undefined {
  const request = requests.find(({ isWrite }) => isWrite);
  if (request === undefined || !isLogin(request)) return undefined;
  const later = requests.slice(requests.indexOf(request) + 1);
  return { request, token: tokenHeaderOf(request, later), csrf: csrfOf(later) };
}

function isLogin({ exchange, content, form }: Request): boolean {
  const graphql = graphqlOf(exchange);
  const route = graphql === undefined ? withoutQuery(exchange.path) : (/\{[^(]*/.exec(graphql)?.[0] ?? '');
  const names = [...leavesOf(content.value)].map(([path]) => String(path.at(-1)));
  const hasPassword =
    Boolean(form?.passwordNames.length) || [...names, ...(graphql?.match(/\w+(?=\s*:)/g) ?? [])].some(isPasswordName);
  return hasPassword && /log[-_]?[io]n|sign[-_]?in|session|token|authenticate|auth(\/local)?\/?$/i.test(route);
}

function tokenHeaderOf(login: Request, later: readonly Request[]): TokenHeader | undefined {
  const origins = originsIn(login, []).filter(({ value }) => String(value).length >= 8);
  const headers = later.flatMap((request) => Object.entries(request.headers));
  for (const origin of origins) {
    const token = String(origin.value);
    const [name, text = ''] = headers.find(([, value]) => value.endsWith(token)) ?? [];
    if (name !== undefined) return { name, prefix: text.slice(0, -token.length), origin };
  }
  // Chrome removes both headers from the HAR files that it exports.
  const isSanitized = later.every(
    ({ exchange }) => !('cookie' in exchange.headers || 'authorization' in exchange.headers),
  );
  const origin = origins.find(
    ({ place }) => place.kind === 'body' && /^(access_?)?token$|^jwt$/i.test(place.path.at(-1) ?? ''),
  );
  return isSanitized && origin !== undefined ? { name: 'authorization', prefix: 'Bearer ', origin } : undefined;
}

function csrfOf(later: readonly Request[]): CsrfOptions | undefined {
  for (const { headers, exchange } of later) {
    const cookies = (exchange.headers.cookie ?? '').split(/;\s*/).map((pair) => pair.split(/=(.*)/s));
    for (const header of Object.keys(headers).filter(isCsrfName)) {
      const [cookie] = cookies.find(([, value = '']) => converted(decodeURIComponent, value) === headers[header]) ?? [];
      if (cookie !== undefined) return { cookie, header };
    }
  }
  return undefined;
}
