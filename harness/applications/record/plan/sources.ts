/** Finds a value in earlier answers, and takes its counterpart from the answers of a replay. */
import type { Json } from '#harness/core/model/types';
import { converted } from '#harness/core/secrets/escapes';
import { betweenIn, unescaped } from '#harness/service/actions/values';
import { isObject, leavesOf, valueAt } from '#harness/service/json';
import { jsonIn, withoutQuery } from '../capture/exchange.ts';
import { cutsFor, optionsOf } from './cuts.ts';
import { isIdName, isRoleOf, isSmallNumber, isTokenName, looksGenerated, nounOf, routeOf, wordsOf } from './hints.ts';
import type { Position, Selector, Slot, Source } from './model.ts';
import { type Hops, lastOf, type Request } from './requests.ts';

/** A text of an answer: a value of its JSON, a header, its URL, or the whole page. */
interface Piece extends Pick<Source, 'part' | 'type'> {
  readonly path: readonly string[];
  readonly value: string;
  /** Without escapes. */
  readonly plain: string;
}

export interface Answer {
  readonly json: Json | undefined;
  readonly pieces: readonly Piece[];
}

const answers = new WeakMap<Hops, Answer>();

/** A request never repeats these, and the cookie jar takes care of `set-cookie`. */
const irrelevantHeaders =
  /^(set-cookie|date|server|expires|age|keep-alive|cache-control|content-(?!location)|.*limit|x-(xss|powered))/;

export function answerOf(hops: Hops): Answer {
  const known = answers.get(hops);
  if (known !== undefined) return known;
  const { response, responseHeaders, path } = lastOf(hops);
  const json = jsonIn(response);
  const piece = (part: Piece['part'], keys: readonly unknown[], leaf: unknown): Piece => ({
    part,
    path: keys.map(String),
    type: typeof leaf === 'number' ? 'number' : 'string',
    value: String(leaf),
    plain: unescaped(String(leaf)),
  });
  const headers = Object.entries(responseHeaders).filter(([name]) => !irrelevantHeaders.test(name));
  const pieces = [
    ...(hops.length > 1 ? [piece('url', [], path)] : []),
    // A client parses a body that is only a string, such as `"4f1c"`.
    ...(json === undefined
      ? [piece('text', [], response.replace(/^"([^"\\]*)"\s*$|^(\d+)\s*$/, '$1$2'))]
      : [...leavesOf(json)].map(([keys, leaf]) => piece('json', keys, leaf))),
    ...headers.map(([name, value]) => piece('header', [name], value)),
  ];
  answers.set(hops, { json, pieces });
  return { json, pieces };
}

/** '' if the answer lacks it. @param nameOf the value of a fresh name in that run */
export function valueFrom({ part, path, cut }: Source, hops: Hops, nameOf: (slot: Slot) => string): string {
  const { json, pieces } = answerOf(hops);
  function select(parent: unknown, selector: Selector): unknown {
    if (typeof selector === 'string') return Object(parent)[selector];
    if (!Array.isArray(parent)) return undefined;
    if (typeof selector === 'number') return parent.at(selector);
    const { field, equals } = selector;
    const wanted = typeof equals === 'string' ? equals : nameOf(equals);
    return parent.find((item) =>
      field === undefined ? JSON.stringify(item).includes(wanted) : Object(item)[field] === wanted,
    );
  }
  const piece = part === 'json' ? undefined : pieces.find((one) => one.part === part && one.path[0] === path[0]);
  const whole = part === 'json' ? String(path.reduce(select, json) ?? '') : (piece?.value ?? '');
  if (cut === undefined) return whole;
  const value = betweenIn(piece?.plain ?? unescaped(whole), cut.start, cut.end, optionsOf(cut, nameOf));
  return cut.isEncoded ? converted(decodeURIComponent, value) : value;
}

export interface SourceQuery extends Position {
  readonly text: string;
  readonly request: Request;
  readonly earlier: readonly Request[];
  /** The texts that the client has chosen so far. */
  readonly names: readonly Slot[];
}

export interface Candidate {
  readonly source: Source;
  readonly producer: Request;
  /** The answer calls it an ID, or has it in a URL. */
  readonly isId: boolean;
}

const maxCandidates = 12;
/** How many requests back a small number is looked for inside texts. */
const maxTextsBack = 15;

export const nounFor = ({ field }: Position, { exchange }: Request): string | undefined =>
  nounOf(field) ?? nounOf(routeOf(exchange));

/** The likeliest first. */
export function candidatesFor(search: SourceQuery): Candidate[] {
  const { text, field, earlier } = search;
  const isDistinct = looksGenerated(text) || (isTokenName(field) && text.length >= 4);
  const found = earlier.toReversed().flatMap((producer, back) => {
    const mayBeInside = (piece: Piece): boolean =>
      isDistinct || isUrl(piece) || (isSmallNumber(text) && text !== '0' && back < maxTextsBack);
    return answerOf(producer.hops).pieces.flatMap((piece) =>
      piece.value === text || mayBeInside(piece) ? candidatesIn(piece, producer, search) : [],
    );
  });
  // An ID is best taken from the write that made it, and a token from the latest page.
  const maker = isDistinct ? found.findLast(({ producer }) => producer.isWrite)?.producer : undefined;
  return found
    .map((candidate) => ({ candidate, rank: rankOf(candidate, search, maker) }))
    .sort((a, b) => b.rank.localeCompare(a.rank))
    .slice(0, maxCandidates)
    .map(({ candidate }) => candidate);
}

const isUrl = ({ part, path }: Piece): boolean => part === 'url' || (part === 'header' && path[0] === 'location');

function candidatesIn(piece: Piece, producer: Request, search: SourceQuery): Candidate[] {
  const { part, path: keys, value, plain } = piece;
  const { text, field, request, names } = search;
  const cuts = value === text ? [undefined] : cutsFor(text, plain, names, field);
  if (cuts.length === 0) return [];
  const paths = part === 'json' ? selectorsFor(keys, answerOf(producer.hops).json, names) : [keys];
  const noun = nounFor(search, request);
  return cuts.flatMap((cut) => {
    const label = cut?.label ?? keys.findLast((key) => !isSmallNumber(key)) ?? 'id';
    // A plain `id` is that of the object around it, or of what the route names.
    const nouns = [nounOf(cut ? label : keys.join(' ')) ?? nounOf(routeOf(producer.exchange))];
    if (cut === undefined && /^(items|rows|records|edges)$/.test(keys[0] ?? '') && nounOf(label) === undefined)
      nouns.push(nounOf(routeOf(producer.exchange)));
    const isNewId = producer.isWrite && cut === undefined && /^_?id$/i.test(label);
    // As in `POST /tickets/close` with `id`.
    const isInRoute =
      isIdName(field) &&
      nounOf(field) === undefined &&
      wordsOf(routeOf(request.exchange))
        .slice(-2)
        .includes(nouns[0] ?? '');
    const isSameField =
      cut?.near !== undefined &&
      /\w/.test(field) &&
      wordsOf(label).slice(-wordsOf(field).length).join() === wordsOf(field).join();
    const isSameLink = search.part === 'path' && label.endsWith(`/${field}/`);
    const hasSameName =
      isInRoute ||
      isSameLink ||
      isSameField ||
      (noun !== undefined && (nouns.includes(noun) || (isNewId && isRoleOf(noun, nouns[0]))));
    const type = cut === undefined ? piece.type : 'string';
    return paths.map((path) => ({
      source: { step: producer.index, part, path, type, hasSameName, ...(cut && { cut }) },
      producer,
      isId: isIdName(label) || isUrl(piece) || cut?.near?.isCaption === true,
    }));
  });
}

/** The item of a list is found by a fresh name, by another name, or by its position. */
function selectorsFor(keys: readonly string[], json: unknown, names: readonly Slot[]): Selector[][] {
  const path: Selector[] = keys.map((key, at) => (Array.isArray(valueAt(json, keys.slice(0, at))) ? Number(key) : key));
  const depth = path.findIndex((key) => typeof key === 'number');
  if (depth < 0) return [path];
  const list = valueAt(json, keys.slice(0, depth)) as readonly unknown[];
  const item = list[Number(keys[depth])];
  const telling = Object.entries(isObject(item) ? item : {}).filter(
    ([field, value]) =>
      typeof value === 'string' &&
      field !== keys[depth + 1] &&
      list.find((one) => Object(one)[field] === value) === item,
  );
  const named = telling.flatMap(([field, value]): Selector[] => {
    const name = names.findLast(({ recorded }) => recorded === value);
    if (name !== undefined) return [{ field, equals: name }];
    return /^(name|title|code)$/i.test(field) && /^\D+$/.test(String(value)) ? [{ field, equals: String(value) }] : [];
  });
  // A mail has its recipient deep inside.
  const inside = names
    .filter(({ recorded }) => list.find((one) => JSON.stringify(one).includes(recorded)) === item)
    .map((equals): Selector => ({ equals }));
  const byOwn = named.filter((one) => typeof Object(one).equals !== 'string');
  const selectors = [
    ...new Set([...byOwn.slice(0, 2), ...inside.slice(-2).reverse(), ...named.slice(0, 2)]),
    Number(keys[depth]),
    ...(item === list.at(-1) ? [-1] : []),
  ];
  return selectors.map((selector) => path.with(depth, selector));
}

/** Sorts like its criteria, of which the first counts most. */
function rankOf(
  { source, producer, isId }: Candidate,
  { text, request }: SourceQuery,
  maker: Request | undefined,
): string {
  const { part, path, cut, hasSameName } = source;
  const isInPage = cut !== undefined && part !== 'url' && part !== 'header';
  const isByPosition = path.some((selector) => typeof selector === 'number');
  const criteria = [
    hasSameName || !isSmallNumber(text),
    !isInPage,
    !isInPage && !isByPosition && producer.isWrite,
    !isInPage && producer === maker,
    !isInPage && request.exchange.path.startsWith(withoutQuery(producer.exchange.path)),
    producer.session === request.session,
    !isByPosition,
    isSmallNumber(text) && cut?.near !== undefined,
    part === 'json',
    isId && !isInPage,
  ];
  return criteria.map(Number).join('');
}
