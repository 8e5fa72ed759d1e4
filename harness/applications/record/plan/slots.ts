/** Finds the slots in the texts that a flow sends, and links those that repeat a value. */
import { wordIndexesOf } from '#harness/service/actions/values';
import { choicesFor, isKnown, type Value } from './choices.ts';
import * as hints from './hints.ts';
import type { Position, Slot, Template } from './model.ts';
import { lastOf, type Request } from './requests.ts';
import { candidatesFor, nounFor } from './sources.ts';

/** The values inside a text, from the widest to the narrowest. Those in quotes or tags are fields of GraphQL, JSON or XML. */
const quotedValue = /(?<=\w"?: ?\[?")[^"\\]+(?=")|(?<=<[\w:-]{1,40}>)[^<\n]+(?=<\/)/g;
const innerValues = [/[^\s"',;]+/g, /[\w.~+-]+/g, /[\w-]+/g, /[a-z\d]+/gi];

export class Slots {
  readonly #requests: readonly Request[];
  /** The slot that introduced each value. */
  readonly #origins = new Map<string, Slot>();

  constructor(requests: readonly Request[]) {
    this.#requests = requests;
  }

  /** One slot, unless only parts of the text are known, as in `Bearer <token>` or `team/<name>`. */
  partsOf(text: string, position: Position, request: Request): Template['parts'] {
    if (text.trim() === '') return [text];
    const whole = this.#slotFor(text, position, request);
    const mayHaveParts = !isKnown(whole) && !hints.isPasswordName(position.field);
    const parts = mayHaveParts ? this.#split(text, position, request) : [];
    return parts.some((part) => typeof part !== 'string') ? parts : [this.#keep(whole, request)];
  }

  /** For a key of an object, which stays text unless it has an ID or a name in it. */
  keyPartsOf(key: string, field: string, request: Request): Template['parts'] {
    return /\d/.test(key) ? this.#knownParts(key, { part: 'body', field }, request) : [key];
  }

  #split(text: string, position: Position, request: Request): Template['parts'] {
    if (hints.isUuid(text) || /^[\d.:TZ+ -]+$/.test(text)) return [];
    return replaceIn(
      text,
      quotedValue,
      (value, label) => this.partsOf(value, { ...position, field: label }, request),
      (rest) => this.#withNames(rest, position, request),
    );
  }

  #withNames(text: string, position: Position, request: Request): Template['parts'] {
    const isCode = request.content.kind === 'graphql' && position.field === 'query';
    const names = this.#names().filter(
      (name) =>
        !isCode &&
        (name.choices[0]?.kind === 'fresh' || (position.part !== 'body' && name.recorded.includes(' '))) &&
        name.recorded !== text,
    );
    for (const { recorded } of names.sort((a, b) => b.recorded.length - a.recorded.length)) {
      const [at] = wordIndexesOf(recorded, text);
      // `Talk:Plan` refers to `Plan`, but `Second Plan` is a title of its own.
      const isQualified = /[:/]/.test(text.replace(recorded, ''));
      if (at === undefined || (hints.suggestsFresh(position.field, text) && !isQualified)) continue;
      const name = this.#keep(this.#slotFor(recorded, position, request), request);
      const around = (rest: string): Template['parts'] => this.#withNames(rest, position, request);
      return [...around(text.slice(0, at)), name, ...around(text.slice(at + recorded.length))];
    }
    return hints.suggestsFresh(position.field, text) && position.part === 'body' && !/\s.*\d{10}|[{<]/.test(text)
      ? [text]
      : this.#knownParts(text, position, request);
  }

  #knownParts(text: string, position: Position, request: Request, level = 0): Template['parts'] {
    const pattern = innerValues[level];
    if (pattern === undefined) return [text];
    return replaceIn(text, pattern, (value, label) => {
      // As in "fixed in #7".
      if (/^#\d+\W*$/.test(value)) return this.#knownParts(value, { ...position, field: '#' }, request, level + 1);
      const isNumber = hints.isSmallNumber(value);
      const inner = { ...position, field: (position.part !== 'header' && label) || position.field };
      const slot = isNumber || hints.looksGenerated(value) ? this.#slotFor(value, inner, request) : undefined;
      const isNamed = slot?.choices.some(
        (one) =>
          one.kind === 'taken' && (one.source.hasSameName || (!text.includes(' ') && one.source.path.at(-1) === 'id')),
      );
      if (slot && (isKnown(slot) || (isNumber && isNamed))) return [this.#keep(slot, request)];
      return /\d/.test(value) && !hints.isUuid(value) ? this.#knownParts(value, inner, request, level + 1) : [value];
    });
  }

  #names(): Slot[] {
    return [...this.#origins.values()].filter(
      (slot) =>
        slot.recorded.length >= 3 &&
        /\D/.test(slot.recorded) &&
        (slot.choices[0]?.kind === 'fresh' || (slot.part === 'body' && slot.isTyped && mayBeFresh(slot))),
    );
  }

  #slotFor(text: string, position: Position, request: Request): Slot {
    const earlier = this.#requests.filter(({ index }) => index < request.index);
    const isTyped = !earlier.some(({ hops }) => lastOf(hops).response.includes(text));
    const value = { ...position, step: request.index, recorded: text, isTyped };
    const choices = choicesFor(value, {
      request,
      earlier,
      nextWrite: this.#requests.find(({ index, isWrite }) => isWrite && index > request.index),
      origin: this.#origins.get(identityOf(value, request)),
      candidates: candidatesFor({ ...position, text, request, earlier, names: this.#names() }),
    });
    return { ...value, choices };
  }

  #keep(slot: Slot, request: Request): Slot {
    const [first] = slot.choices;
    if (first?.kind !== 'same') {
      if (first?.kind === 'taken' || mayBeFresh(slot)) this.#origins.set(identityOf(slot, request), slot);
    } else if (
      (slot.part === 'path' ||
        (first.slot.isTyped && hints.suggestsFresh(hints.singular(slot.field), slot.recorded))) &&
      first.slot.part === 'body' &&
      !isKnown(first.slot) &&
      /\D/.test(slot.recorded)
    ) {
      // A text that later addresses something is that thing's name, unless it is the account of a login.
      const { choices, step } = first.slot;
      const isAccount = this.#requests.some(({ index, exchange }) => index === step && hints.suggestsLogin(exchange));
      if (!isAccount)
        first.slot.choices = [...new Set([...choices.filter(({ kind }) => kind === 'fresh'), ...choices])];
    }
    return slot;
  }
}

const mayBeFresh = ({ choices }: Slot): boolean => choices.some(({ kind }) => kind === 'fresh');

/** Order 1 and customer 1 are different things. */
const identityOf = (value: Value, request: Request): string =>
  hints.isSmallNumber(value.recorded) ? `${nounFor(value, request)} ${value.recorded}` : hints.slugOf(value.recorded);

/** @param inside gets each match, and the word before it */
function replaceIn(
  text: string,
  pattern: RegExp,
  inside: (match: string, label: string) => Template['parts'],
  outside: (rest: string) => Template['parts'] = (rest) => [rest],
): Template['parts'] {
  const parts: (string | Slot)[] = [];
  let end = 0;
  for (const { 0: match, index } of text.matchAll(pattern)) {
    const label = /([a-z_]+)[^a-z]*$/i.exec(text.slice(Math.max(0, index - 40), index))?.[1] ?? '';
    parts.push(...outside(text.slice(end, index)), ...inside(match, label));
    end = index + match.length;
  }
  return [...parts, ...outside(text.slice(end))];
}
