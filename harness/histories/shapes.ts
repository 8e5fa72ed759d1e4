/**
 * A shortcut for the maps of a large EDN or JSON history, which have the same keys in the same order millions of times. It learns
 * the text between their values, and then only compares that text and reads the values.
 *
 * It reads a small subset of both languages: maps on one line whose values are short integers, strings without escapes, keywords,
 * constants, and lists and maps of those. For anything else, including every syntax error, it gives up, and the caller uses the
 * general parser. A test compares the two on random input.
 */
import type { Json, JsonObject } from '../core/model/types.ts';
import { type Literal, literal, Scanner } from './scanner.ts';

/** Builds a map. The value of its first key is `items[from + 1]`, and `items[from]` is undefined. */
export type Build = (items: readonly Json[], from: number) => JsonObject;

/** Returns a `Build` for maps with these keys, if it knows one. An object literal is several times faster than adding each key. */
export type Layout = (keys: readonly string[]) => Build | undefined;

/** The text before a value, or after the last one. The shapes form a tree, because they begin alike. */
interface Part {
  readonly text: Literal;
  /** The keys up to and including this part. */
  readonly keys: readonly string[];
  /** Set if this part closes the map. */
  readonly build: Build | undefined;
  /** The first of the parts that have followed this one, and the next of those that share its place. */
  next: Part | undefined;
  other: Part | undefined;
}

const syntaxes = {
  edn: { first: /\{ *:([\w?!./-]+) +/y, later: /[ ,]+:([\w?!./-]+) +|[ ,]*\}/y, nil: literal('nil') },
  json: { first: /\{ *"([\w?!./-]+)" *: */y, later: / *, *"([\w?!./-]+)" *: *| *\}/y, nil: literal('null') },
} as const;

const [maxParts, maxAlternatives, maxDepth, maxItems, maxLength] = [1000, 16, 8, 10_000, 1_000_000];

const [space, quote, comma, minus, zero, colon] = [32, 34, 44, 45, 48, 58] as const;
const [openSquare, closeSquare, openCurly] = [91, 93, 123] as const;
const [trueWord, falseWord] = [literal('true'), literal('false')];

export class Shapes extends Scanner {
  private readonly syntax: (typeof syntaxes)[keyof typeof syntaxes];
  private readonly isEdn: boolean;
  private readonly layout: Layout | undefined;
  private readonly outer = partOf('', [], undefined);
  private readonly inner = partOf('', [], undefined);
  private parts = 0;
  /** The values of the open collections. */
  private readonly items: (Json | undefined)[] = [undefined];

  /** @param layout Applies to the outermost maps. */
  constructor(syntax: keyof typeof syntaxes, layout?: Layout) {
    super();
    this.syntax = syntaxes[syntax];
    this.isEdn = syntax === 'edn';
    this.layout = layout;
  }

  /** Returns the map that begins at `from` and moves past it, or undefined if the general parser has to read it. */
  read(from: number): JsonObject | undefined {
    this.at = from;
    const map = this.map(this.outer, 0, 0);
    return this.at - from > maxLength ? undefined : map;
  }

  /** The same for the value of any type that comes next. */
  nextValue(): Json | undefined {
    const from = this.at;
    const value = this.value(0, 0);
    return this.at - from > maxLength ? undefined : value;
  }

  private map(root: Part, from: number, depth: number): JsonObject | undefined {
    const { items } = this;
    items[from] = undefined;
    for (let before = root, size = from + 1; ; size++) {
      let part = before.next;
      while (part !== undefined && !this.skips(part.text)) part = part.other;
      part ??= this.learn(before, depth);
      if (part === undefined) return undefined;
      if (part.build !== undefined) return part.build(items as Json[], from);
      items[size] = undefined;
      const value = this.value(size, depth);
      if (value === undefined) return undefined;
      items[size] = value;
      before = part;
    }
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
        ? partOf(text, keys, (depth === 0 ? this.layout?.(keys) : undefined) ?? exactly(keys))
        : partOf(text, [...keys, key], undefined);
    this.parts++;
    this.at += text.length;
    if (last === undefined) before.next = part;
    else last.other = part;
    return part;
  }

  /** @param free The first position in `items` that it may use. */
  private value(free: number, depth: number): Json | undefined {
    const code = this.codes[this.at] as number;
    if ((code >= zero && code <= zero + 9) || code === minus) return this.integer();
    if (code === quote || (code === colon && this.isEdn)) {
      this.at++;
      return code === quote ? this.restOfString() : this.restOfKeyword();
    }
    if (code === openSquare) return depth < maxDepth ? this.list(free, depth + 1) : undefined;
    if (code === openCurly) return depth < maxDepth ? this.map(this.inner, free, depth + 1) : undefined;
    if (this.skipsWord(this.syntax.nil)) return null;
    return this.skipsWord(trueWord) ? true : this.skipsWord(falseWord) ? false : undefined;
  }

  private list(from: number, depth: number): Json | undefined {
    const { codes, items, isEdn } = this;
    if (codes[++this.at] === closeSquare) {
      this.at++;
      return [];
    }
    for (let size = from; size < maxItems;) {
      size = this.smallNumbers(size);
      const value = this.value(size, depth);
      if (value === undefined) return undefined;
      items[size++] = value;
      const separator = codes[this.at++];
      if (separator === closeSquare) return listOf(items as Json[], from, size);
      if (separator !== comma && !(isEdn && separator === space)) return undefined;
      if (codes[this.at] === space) this.at++;
    }
    return undefined;
  }

  /** Reads the elements of one or two digits that come next, which make up most of a history of lists. Returns the new size. */
  private smallNumbers(from: number): number {
    const { codes, items } = this;
    const separator = this.isEdn ? space : comma;
    let { at } = this;
    let size = from;
    for (; size < maxItems; size++) {
      const first = (codes[at] as number) - zero;
      if (first < 1 || first > 9) break;
      const second = (codes[at + 1] as number) - zero;
      const digits = second >= 0 && second <= 9 ? 2 : 1;
      if (codes[at + digits] !== separator || codes[at + digits + 1] === space) break;
      items[size] = digits === 1 ? first : 10 * first + second;
      at += digits + 1;
    }
    this.at = at;
    return size;
  }
}

function partOf(text: string, keys: readonly string[], build: Build | undefined): Part {
  return { text: literal(text), keys, build, next: undefined, other: undefined };
}

function listOf(items: readonly Json[], from: number, to: number): Json[] {
  if (to - from === 2) return [items[from] as Json, items[from + 1] as Json];
  if (to - from === 3) return [items[from] as Json, items[from + 1] as Json, items[from + 2] as Json];
  return items.slice(from, to);
}

function exactly(keys: readonly string[]): Build {
  return (items, from) => {
    const map: Record<string, Json> = {};
    for (let i = 0; i < keys.length; i++) map[keys[i] as string] = items[from + 1 + i] as Json;
    return map;
  };
}
