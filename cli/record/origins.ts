/** Finds the earlier response that a value of a request came from. */
import { leavesOf, valueAt } from '../../harness/service/json.ts';
import { library } from '../../harness/service/library.ts';
import { isIndex } from './code.ts';
import { type Exchange, isHtml, jsonIn, withoutQuery } from './exchange.ts';
import { isCsrfName } from './forms.ts';
import { singular } from './names.ts';
import type { Request } from './requests.ts';

/** An item of a list, which is recognized by its name because its position changes. */
export interface NamedItem {
  /** The place of the list's index in the path. */
  readonly depth: number;
  readonly field: string;
  readonly name: string;
}

export type Place =
  | { readonly kind: 'body'; readonly path: readonly string[]; readonly item?: NamedItem | undefined }
  | { readonly kind: 'header'; readonly name: string }
  /** A segment of a URL: the `Location` header, or the path of the page that a form led to. */
  | { readonly kind: 'location' | 'landing'; readonly segment: number }
  /** A segment of the link with this text. */
  | { readonly kind: 'link'; readonly text: string; readonly segment: number }
  /** The `<meta>` or `<input>` with this name. */
  | { readonly kind: 'tag'; readonly name: string };

/** A value that the application made. */
export interface Origin {
  readonly request: Request;
  readonly value: string | number;
  readonly place: Place;
}

type Found = Omit<Origin, 'request'>;

export const isIdName = (name: string): boolean =>
  /(^|[_-])(id|pk|uuid|url|href|slug|token|etag|version|rev|revision|modified|number|key|csrf|code)s?$/i.test(name) ||
  /[a-z](Id|ID|Token|Url|Version|Code)s?$/.test(name);

/** A number, or a word that no person would type. */
export const looksGenerated = (text: string): boolean =>
  /^\d+$/.test(text) || (/^\S{8,}$/.test(text) && /\d|[a-z][A-Z]{2}/.test(text));

/** A UUID, a hash or the like, which is not equal to another value by chance. */
export const isLongId = (text: string): boolean => text.length >= 12 && /[a-z]/i.test(text) && looksGenerated(text);

/** @param names the values that become the fresh name. A link or an item of a list is found by one of them. */
export function originsIn(request: Request, names: readonly string[]): Origin[] {
  const { exchange, form } = request;
  let found: Found[];
  if (form !== undefined) {
    const inPath = segmentsOf(form.landing.path).map((one) => at({ kind: 'landing', segment: one.index }, one.value));
    found = [...inPath, ...(form.landing.page ? inPage(form.landing.page, names) : [])];
  } else if (isHtml(exchange) && exchange.method === 'GET') found = inPage(exchange, names);
  else found = [...inBody(exchange, request.isWrite ? [] : names), ...inHeaders(exchange)];
  return found.map((one) => ({ ...one, request }));
}

const at = (place: Place, value: Origin['value']): Found => ({ place, value });

const segmentsOf = (url: string): { value: string; index: number }[] =>
  url
    .split('/')
    .map((value, index) => ({ value, index }))
    .filter(({ value }) => looksGenerated(value) && !/[?:#]/.test(value));

function inPage({ response }: Exchange, names: readonly string[]): Found[] {
  const { parseDocument, DomUtils } = library<typeof import('htmlparser2')>('htmlparser2');
  const tags = DomUtils.findAll(({ name }) => ['a', 'meta', 'input'].includes(name), parseDocument(response).children);
  return tags.flatMap((tag) => {
    const { href, name = '', content, value = content } = tag.attribs;
    if (href === undefined) return isCsrfName(name) && value ? at({ kind: 'tag', name }, value) : [];
    const text = DomUtils.textContent(tag).trim();
    if (!names.includes(text)) return [];
    return segmentsOf(href).map((one) => at({ kind: 'link', text, segment: one.index }, one.value));
  });
}

function inBody({ response }: Exchange, names: readonly string[]): Found[] {
  const json = jsonIn(response);
  function itemAround(path: readonly string[]): NamedItem | undefined {
    const depth = path.findIndex(isIndex);
    const fields = depth < 0 ? [] : Object.entries(Object(valueAt(json, path.slice(0, depth + 1))));
    const [field, name] = fields.find(([, value]) => names.includes(value as string)) ?? [];
    return field === undefined ? undefined : { depth, field, name: String(name) };
  }
  return [...leavesOf(json)].flatMap(([keys, value]) => {
    const path = keys.map(String);
    const isId = isIdName(path.findLast((key) => !isIndex(key)) ?? '');
    const isNumber = typeof value === 'number' && (isId || value >= 1e6);
    const isText = typeof value === 'string' && (isId ? value !== '' : value.length >= 8 && looksGenerated(value));
    return isNumber || isText ? at({ kind: 'body', path, item: itemAround(path) }, value) : [];
  });
}

const inHeaders = ({ responseHeaders }: Exchange): Found[] =>
  Object.entries(responseHeaders).flatMap(([name, value]) => {
    if (name === 'location')
      return segmentsOf(value).map((one) => at({ kind: 'location', segment: one.index }, one.value));
    return /^(etag|authorization)$|token$/.test(name) ? at({ kind: 'header', name }, value) : [];
  });

/** The fields that refer to something by its role, so that their names say nothing about its type. */
const roles =
  /^(|parent|child|owner|author|assignee|member|from|to|source|target|src|dst|destination|sender|receiver|recipient|payer|payee|object|item|entity|node|resource)$/;

export const isRoleName = (name: string): boolean => name !== '' && roles.test(name);

/**
 * Chooses among the origins of one value. Small numbers are everywhere, so the name beside the value decides. Then a write is better
 * than a read, and the first response is better than one that repeats it. A long ID is unique, so it comes from the first write that
 * returned it: a read that needed a later step could not show the steps in between.
 *
 * @param hint the field's name, or the segment of the path before the value
 */
export function bestOrigin(origins: readonly Origin[], hint: string): Origin | undefined {
  const stem = stemOf(hint);
  const isNamed = (origin: Origin): boolean => stem !== '' && wordsAround(origin).includes(stem);
  // `POST /carts` does not make the 1 in `productId: 1`.
  const isOfAnotherType = ({ value, request }: Origin): boolean =>
    /^\d{1,3}$/.test(String(value)) && /s$/.test(resourceOf(request)) && !roles.test(stem);
  const scoreOf = (origin: Origin): number =>
    8 * Number(isNamed(origin)) + 4 * Number(origin.request.isWrite) - effortOf(origin.place);
  const maker = origins.find(({ value, request }) => request.isWrite && isLongId(String(value)))?.request;
  return origins
    .filter(({ request }) => maker === undefined || request === maker)
    .filter((origin) => isNamed(origin) || !isOfAnotherType(origin))
    .sort((a, b) => scoreOf(b) - scoreOf(a))[0];
}

const stemOf = (name: string): string => singular(name.replace(/[_-]?(id|pk|url)s?$/i, '')).toLowerCase();

/** The last word of the route: `carts` in `/carts/7/add`. */
const resourceOf = ({ exchange }: Request): string =>
  withoutQuery(exchange.path)
    .split('/')
    .findLast((segment) => /^[a-z_-]+$/i.test(segment) && !/^(add|new)$/.test(segment)) ?? '';

function wordsAround({ request, place }: Origin): string {
  const keys = place.kind === 'body' ? place.path.filter((key) => !isIndex(key)) : [];
  // The `user_id` of an entry is that of a user.
  const leaf = keys.at(-1) ?? '';
  if (/(_id|[a-z]Id)$/.test(leaf) && !roles.test(stemOf(leaf))) return stemOf(leaf);
  // An ID that lies deeper belongs to something else than the resource.
  const isOwn = keys.filter((key) => !/^(data|results?|items)$/.test(key)).length <= 1;
  return [...keys, isOwn ? resourceOf(request) : '']
    .flatMap((word) => [word, singular(word)])
    .join(' ')
    .toLowerCase();
}

/** Below 4. The place that needs the least code wins a tie. */
const effortOf = (place: Place): number => (place.kind === 'body' ? Math.min(place.path.length / 4, 2) : 3);
