/** The cookies of one visitor, and the CSRF header that a page's script would make from them. */
import { unescape as percentDecode } from 'node:querystring';
import type { CookieJar } from 'tough-cookie';
import type { HttpHeaders, Reply } from '../http/request.ts';
import { library } from '../library.ts';

/** A cookie whose value each write repeats in a header. */
export interface CsrfOptions {
  readonly cookie: string;
  readonly header: string;
}

export interface Cookies {
  headersFor(url: URL, isSafe: boolean): HttpHeaders;
  keep(url: URL, response: Reply): void;
  /** Percent-decoded, whatever its path. Empty if there is none. */
  get(name: string): string;
  isEmpty(): boolean;
  /** Returns a function that brings back the cookies as they are now. */
  save(): () => void;
}

/** Django's names, and those of Angular and axios, which Laravel and Spring follow. */
const usualCsrf: readonly CsrfOptions[] = [
  { cookie: 'csrftoken', header: 'x-csrftoken' },
  { cookie: 'XSRF-TOKEN', header: 'x-xsrf-token' },
];

/** Addresses differ between replicas and restarts, and the service expects its real domain and TLS. So all are one secure site. */
const site = 'https://pitchpole.test';
const onSite = ({ pathname }: URL): string => `${site}${pathname}`;

export function createCookies(csrf: CsrfOptions | undefined): Cookies {
  let jar: CookieJar | undefined;
  return {
    headersFor(url, isSafe) {
      const cookies = jar?.getCookiesSync(onSite(url)) ?? [];
      if (cookies.length === 0) return {};
      const tokens = (isSafe ? [] : csrf ? [csrf] : usualCsrf).flatMap(({ cookie, header }) => {
        const value = cookies.find(({ key }) => key === cookie)?.value;
        return value === undefined ? [] : [[header, percentDecode(value)]];
      });
      return { cookie: cookies.map((cookie) => cookie.cookieString()).join('; '), ...Object.fromEntries(tokens) };
    },
    keep(url, { headers }) {
      // Both transports join repeated headers with commas. The comma in a date is not followed by `name=`.
      for (const line of headers.get('set-cookie')?.split(/, (?=[^\s;,=]+=)/) ?? []) {
        jar ??= new (library<typeof import('tough-cookie')>('tough-cookie').CookieJar)();
        jar.setCookieSync(line.replace(/;\s*domain=[^;]*/gi, ''), onSite(url), { ignoreError: true });
      }
    },
    get: (name) =>
      percentDecode(jar?.getCookiesSync(site, { allPaths: true }).find(({ key }) => key === name)?.value ?? ''),
    isEmpty: () => jar === undefined,
    save() {
      const saved = jar?.cloneSync();
      return () => {
        jar = saved?.cloneSync();
      };
    },
  };
}
