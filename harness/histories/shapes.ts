/**
 * A shortcut for the maps of a large EDN or JSON history, which have the same keys in the same order millions of times. It learns
 * the text between their values, and then only compares that text and reads the values.
 *
 * It reads a small subset of both languages: maps on one line whose values are short integers, strings without escapes, keywords,
 * constants, and lists and maps of those. For anything else, including every syntax error, it gives up, and the caller uses the
 * general parser. A test compares the two on random input.
 */
import type { Json, JsonObject } from '../core/model/types.ts';
import { Names, smallIfPossible } from './names.ts';

/** Builds a map. The value of its first key is `items[from + 1]`, and `items[from]` is undefined. */
export type Build = (items: readonly Json[], from: number) => JsonObject;

/** Returns a `Build` for maps with these keys, if it knows one. An object literal is several times faster than adding each key. */
export type Layout = (keys: readonly string[]) => Build | undefined;

/** The text before a value, or after the last one. The shapes form a tree, because they begin alike. */
interface Part {
  readonly units: Uint16Array;
  /** The same text in groups of four code units, each of which takes one comparison. */
  readonly groups: Float64Array;
  /** The keys up to and including this part. */
  readonly keys: readonly string[];
  /** Set if this part closes the map. */
  readonly build: Build | undefined;
  /** The first of the parts that have followed this one, and the next of those that share its place. */
  next: Part | undefined;
  other: Part | undefined;
}

const syntaxes = {
  edn: { first: /\{ *:([\w?!./-]+) +/y, later: /[ ,]+:([\w?!./-]+) +|[ ,]*\}/y, nil: 'nil' },
  json: { first: /\{ *"([\w?!./-]+)" *: */y, later: / *, *"([\w?!./-]+)" *: *| *\}/y, nil: 'null' },
} as const;

const [maxParts, maxAlternatives, maxDepth, maxItems, maxLength] = [1000, 16, 8, 10_000, 1_000_000];

const [space, quote, comma, minus, zero, colon] = [32, 34, 44, 45, 48, 58] as const;
const [openSquare, backslash, closeSquare, openCurly, closeCurly] = [91, 92, 93, 123, 125] as const;

const inKeyword = new Uint8Array(2 ** 16);
for (let code = 0; code < 128; code++) inKeyword[code] = Number(/[\w?!./-]/.test(String.fromCharCode(code)));

const endsWord = (code: number): boolean =>
  code === comma || code === space || code === closeSquare || code === closeCurly;

export class Shapes {
  /** The position after the map that was read last. */
  at = 0;
  private readonly syntax: (typeof syntaxes)[keyof typeof syntaxes];
  private readonly isEdn: boolean;
  private readonly layout: Layout;
  private readonly names = new Names();
  private readonly outer = partOf('', [], undefined);
  private readonly inner = partOf('', [], undefined);
  private parts = 0;
  /** The values of the open collections. */
  private readonly items: (Json | undefined)[] = [undefined];
  private text = '';
  private codes: Uint16Array = new Uint16Array(1);
  private view: DataView = new DataView(this.codes.buffer);

  /** @param layout Applies to the outermost maps. */
  constructor(syntax: keyof typeof syntaxes, layout: Layout) {
    this.syntax = syntaxes[syntax];
    this.isEdn = syntax === 'edn';
    this.layout = layout;
  }

  /** @param codes The result of `createCodeUnits` for the text. */
  use(text: string, codes: Uint16Array): void {
    this.text = text;
    if (codes !== this.codes) this.view = new DataView(codes.buffer);
    this.codes = codes;
  }

  /** Returns the map that begins at `from`, or undefined if the general parser has to read it. */
  read(from: number): JsonObject | undefined {
    this.at = from;
    const map = this.map(this.outer, 0, 0);
    return this.at - from > maxLength ? undefined : map;
  }

  private map(root: Part, from: number, depth: number): JsonObject | undefined {
    const { items } = this;
    items[from] = undefined;
    for (let before = root, size = from + 1; ; size++) {
      let part = before.next;
      while (part !== undefined && !this.matches(part)) part = part.other;
      part ??= this.learn(before, depth);
      if (part === undefined) return undefined;
      this.at += part.units.length;
      if (part.build !== undefined) return part.build(items as Json[], from);
      items[size] = undefined;
      const value = this.value(size, depth);
      if (value === undefined) return undefined;
      items[size] = value;
      before = part;
    }
  }

  private matches({ units, groups }: Part): boolean {
    const { at, view, codes } = this;
    if (at + units.length > this.text.length) return false;
    for (let i = 0; i < groups.length; i++) if (view.getFloat64(2 * at + 8 * i, true) !== groups[i]) return false;
    for (let i = 4 * groups.length; i < units.length; i++) if (codes[at + i] !== units[i]) return false;
    return true;
  }

  private learn(before: Part, depth: number): Part | undefined {
    let [last, alternatives] = [before.next, 1];
    for (; last?.other !== undefined; last = last.other) alternatives++;
    if (this.parts === maxParts || alternatives === maxAlternatives) return undefined;
    const { keys } = before;
    const pattern = keys.length === 0 ? this.syntax.first : this.syntax.later;
    pattern.lastIndex = this.at;
    const [text, key] = pattern.exec(this.text) ?? [];
    if (text === undefined || key === '__proto__' || (key !== undefined && keys.includes(key))) return undefined;
    const part =
      key === undefined
        ? partOf(text, keys, (depth === 0 ? this.layout(keys) : undefined) ?? exactly(keys))
        : partOf(text, [...keys, key], undefined);
    this.parts++;
    if (last === undefined) before.next = part;
    else last.other = part;
    return part;
  }

  /** @param free The first position in `items` that it may use. */
  private value(free: number, depth: number): Json | undefined {
    const code = this.codes[this.at] as number;
    if ((code >= zero && code <= zero + 9) || code === minus) return this.integer();
    if (code === quote) return this.string();
    if (code === colon) return this.isEdn ? this.keyword() : undefined;
    if (code === openSquare) return depth < maxDepth ? this.list(free, depth + 1) : undefined;
    if (code === openCurly) return depth < maxDepth ? this.map(this.inner, free, depth + 1) : undefined;
    return this.skips(this.syntax.nil) ? null : this.skips('true') ? true : this.skips('false') ? false : undefined;
  }

  private skips(word: string): boolean {
    const { codes, at } = this;
    for (let i = 0; i < word.length; i++) if (codes[at + i] !== word.charCodeAt(i)) return false;
    if (!endsWord(codes[at + word.length] as number)) return false;
    this.at += word.length;
    return true;
  }

  private integer(): number | undefined {
    const { codes } = this;
    const isNegative = codes[this.at] === minus;
    const from = isNegative ? this.at + 1 : this.at;
    let at = from;
    let number = 0;
    let code = codes[at] as number;
    for (; code >= zero && code <= zero + 9; code = codes[++at] as number) number = number * 10 + (code - zero);
    const digits = at - from;
    // The languages disagree about leading zeros and about -0.
    if (digits === 0 || digits > 15 || (codes[from] === zero && (digits > 1 || isNegative))) return undefined;
    this.at = at;
    return endsWord(code) ? smallIfPossible(isNegative ? 0 - number : number) : undefined;
  }

  private string(): string | undefined {
    const { codes } = this;
    const from = this.at + 1;
    let at = from;
    for (let code = codes[at] as number; code !== quote; code = codes[++at] as number) {
      if (code < space || code === backslash) return undefined;
    }
    this.at = at + 1;
    return this.names.at(this.text, codes, from, at);
  }

  private keyword(): string | undefined {
    const { codes } = this;
    const from = this.at + 1;
    let at = from;
    while (inKeyword[codes[at] as number] === 1) at++;
    this.at = at;
    return at > from && endsWord(codes[at] as number) ? this.names.at(this.text, codes, from, at) : undefined;
  }

  private list(from: number, depth: number): Json | undefined {
    const { codes, items, isEdn } = this;
    if (codes[++this.at] === closeSquare) {
      this.at++;
      return [];
    }
    for (let size = from; size < maxItems; ) {
      const code = codes[this.at] as number;
      const value = code > zero && code <= zero + 9 ? this.integer() : this.value(size, depth);
      if (value === undefined) return undefined;
      items[size++] = value;
      const separator = codes[this.at++];
      if (separator === closeSquare) return listOf(items as Json[], from, size);
      if (separator !== comma && !(isEdn && separator === space)) return undefined;
      if (codes[this.at] === space) this.at++;
    }
    return undefined;
  }
}

function partOf(text: string, keys: readonly string[], build: Build | undefined): Part {
  const units = Uint16Array.from(text, (character) => character.charCodeAt(0));
  // The text is printable ASCII, so no group is zero or NaN, and equal numbers mean equal text.
  const view = new DataView(units.buffer);
  const groups = Float64Array.from({ length: units.length >> 2 }, (_, i) => view.getFloat64(8 * i, true));
  return { units, groups, keys, build, next: undefined, other: undefined };
}

function listOf(items: readonly Json[], from: number, to: number): Json[] {
  if (to - from === 2) return [items[from] as Json, items[from + 1] as Json];
  if (to - from === 3) return [items[from] as Json, items[from + 1] as Json, items[from + 2] as Json];
  return items.slice(from, to);
}

function exactly(keys: readonly string[]): Build {
  // The completions of pitchpole's own format.
  if (keys.join() === 'type,output') {
    return (items, from) => ({ type: items[from + 1] as Json, output: items[from + 2] as Json });
  }
  return (items, from) => {
    const map: Record<string, Json> = {};
    for (let i = 0; i < keys.length; i++) map[keys[i] as string] = items[from + 1 + i] as Json;
    return map;
  };
}

/** Returns the distance of each field's value from a `Build`'s `from`. It is 0 for a missing field, whose value is then undefined. */
export const placesOf = <const Field extends string>(keys: readonly string[], fields: readonly Field[]) =>
  Object.fromEntries(fields.map((field) => [field, keys.indexOf(field) + 1])) as Record<Field, number>;
