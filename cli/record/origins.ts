/** Finds the earlier response that a value of a request came from. */
import type { Json } from '../../harness/core/model/types.ts';
import { leavesOf } from '../../harness/service/json.ts';
import { isHtml, jsonIn } from './exchange.ts';
import { singular } from './names.ts';
import type { Request } from './requests.ts';

/** A value that the application made. */
export interface Origin {
  readonly request: Request;
  readonly value: string | number;
  readonly place:
    | { readonly kind: 'body'; readonly path: readonly (string | number)[] }
    | { readonly kind: 'header'; readonly name: 'etag' | 'location'; readonly segment?: number }
    /** In the path of the page that a form led to. */
    | { readonly kind: 'landing'; readonly segment: number }
    /** In the link with this text. */
    | { readonly kind: 'link'; readonly text: string; readonly segment: number };
}

export const isIdName = (name: string): boolean =>
  /(^|[_-])(id|pk|uuid|url|href|slug|token|etag|version|rev|revision|modified|number|key|csrf|code)s?$/i.test(name) ||
  /[a-z](Id|ID|Token|Url|Version)s?$/.test(name);

export const looksMade = (text: string): boolean =>
  /^\d+$/.test(text) || (text.length >= 8 && /\d/.test(text) && !/\s/.test(text));

/** @param names the values that become the fresh name. A link is found by one of them. */
export function originsIn(request: Request, names: readonly string[]): Origin[] {
  const { exchange, landedAt } = request;
  const inPath = (path: string, placeOf: (segment: number) => Origin['place']): Origin[] =>
    path
      .split('/')
      .flatMap((value, segment) =>
        looksMade(value) && !/[?:]/.test(value) ? { request, value, place: placeOf(segment) } : [],
      );
  if (landedAt !== undefined) return inPath(landedAt, (segment) => ({ kind: 'landing', segment }));
  if (isHtml(exchange)) {
    return [...exchange.response.matchAll(/<a [^>]*?href="([^"]*)"[^>]*>(.*?)<\/a>/gs)].flatMap(
      ([, href = '', label = '']) => {
        const text = names.findLast((name) => label.includes(name));
        return text === undefined ? [] : inPath(href, (segment) => ({ kind: 'link', text, segment }));
      },
    );
  }
  const { etag, location = '' } = exchange.responseHeaders;
  const body = [...leavesOf(jsonIn(exchange.response) as Json)].flatMap(([path, value]): Origin[] => {
    const isId = isIdName(String(path.findLast((key) => typeof key === 'string')));
    const isMade =
      typeof value === 'number'
        ? isId || value >= 1e6
        : typeof value === 'string' && value !== '' && (isId || (looksMade(value) && value.length >= 8));
    return isMade ? [{ request, value: value as string | number, place: { kind: 'body', path } }] : [];
  });
  const isInBody = (text: string): boolean => body.some(({ value }) => String(value) === text.replace(/^"|"$/g, ''));
  const headers: Origin[] = [
    ...(etag === undefined ? [] : [{ request, value: etag, place: { kind: 'header', name: 'etag' } } as const]),
    ...inPath(location, (segment) => ({ kind: 'header', name: 'location', segment })),
  ];
  return [...body, ...headers.filter(({ value }) => !isInBody(String(value)))];
}

/**
 * Small numbers are everywhere, so the name beside the value decides. Of equally good origins, a write is better than a read, and
 * the first one better than one that only repeats it.
 *
 * @param hint the field's name, or the segment before the value
 */
export function bestOrigin(origins: readonly Origin[], text: string, hint: string): Origin | undefined {
  const stem = singular(hint.replace(/[_-]?(id|pk|url)s?$/i, '')).toLowerCase();
  function scoreOf({ request: { exchange, isWrite }, place }: Origin): number {
    const keys = place.kind === 'body' ? place.path.filter((key) => typeof key === 'string') : [];
    const resource = exchange.path
      .replace(/\?.*/, '')
      .split('/')
      .findLast((segment) => /^[a-z_-]+$/i.test(segment) && !/^(add|new)$/.test(segment));
    const isNamed = stem !== '' && [...keys, keys.length <= 2 ? resource : ''].join(' ').toLowerCase().includes(stem);
    return 8 * Number(isNamed) + 4 * Number(isWrite) - keys.length / 4;
  }
  return origins.filter(({ value }) => String(value) === text).sort((a, b) => scoreOf(b) - scoreOf(a))[0];
}
