/**
 * Parses the EDN of a history: a vector or list of maps, or a sequence of maps. Values become JSON: keywords and symbols become
 * their names, characters become strings, sets become arrays, and tags are dropped.
 *
 * The parser is hand-written because a file may be 50 MB large or 100,000 brackets deep, and errors need line numbers. It makes
 * one pass with an explicit stack. Its tests compare it with the `edn-data` library.
 */
import { formatCount } from '../../core/measure/format.ts';
import type { Json } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { ambiguousEscape, followsStrayByte } from './decode.ts';
import { character, unescaped, wordOf } from './edn-words.ts';
import { malformed } from './pairing.ts';

export interface Form {
  /** The line on which the form begins. Starts at 1. */
  readonly line: number;
  readonly value: Json;
}

/** Deeper than any real history, and shallow enough for code that recurses over the values. */
export const maxDepth = 200;

/** The most values in one operation. This rejects a huge vector in about a second, before it fills the heap. */
export const maxValues = 10_000_000;

export const operationTooLarge = (file: string, line: number): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `${file}:${line}: this operation has more than ${formatCount(maxValues)} values.`,
    hint: 'Split the history by key, or remove the operation.',
  });

/** The `[key value]` pairs that were tagged `#jepsen.independent/tuple`. */
const tuples = new WeakSet<object>();
export const isTuple = (value: Json): value is readonly [Json, Json] =>
  typeof value === 'object' && value !== null && tuples.has(value);

/** An open bracket and the values read inside it so far. */
interface Frame {
  readonly close: number;
  readonly line: number;
  readonly kind: 'list' | 'map' | 'set' | 'file';
  readonly items: Json[];
  /** The number of following values that `#_` discards. */
  discards: number;
  /** The tag of the next value. */
  tag: string | undefined;
}

const [newline, space, comma, quote, hash, semicolon, backslash, colon, underscore] = [
  10, 32, 44, 34, 35, 59, 92, 58, 95,
] as const;
const [less, apostrophe, minus] = [60, 39, 45] as const;
const [openRound, closeRound, openSquare, closeSquare, openCurly, closeCurly] = [40, 41, 91, 93, 123, 125] as const;

/** Clojure prints these in errors although they are not EDN: a regular expression, a var, or an old-style `#<object>`. */
const printedObject = /^#(?:"(?:[^"\\\n]|\\.)*"|'[^\s,()[\]{}]+|<[^\n]*?>(?=,|\s*(?:[)\]}#:]|$)))/;

/** The characters that end a word: white space, brackets, quotes and comments. */
const delimiters = new Uint8Array(128);
for (const code of [9, 10, 11, 12, 13, 28, 29, 30, 31, space, comma, quote, semicolon]) delimiters[code] = 1;
for (const code of [openRound, closeRound, openSquare, closeSquare, openCurly, closeCurly]) delimiters[code] = 1;

/** @throws HarnessError (`bad-input`) with the file, the line and the expected syntax. */
export const readForms = (text: string, file: string): Form[] => new Parser(text, file).parse();

class Parser {
  private readonly text: string;
  private readonly file: string;
  private readonly forms: Form[] = [];
  private readonly root = frame('file', 0, 1);
  private readonly stack = [this.root];
  private top = this.root;
  private line = 1;
  private at = 0;
  /** The number of values in the current operation. */
  private values = 0;
  /** Whether one vector encloses all operations, and whether it has been closed. */
  private wrapped = false;
  private ended = false;

  constructor(text: string, file: string) {
    this.text = text;
    this.file = file;
  }

  parse(): Form[] {
    const { text, root } = this;
    while (this.at < text.length) {
      const code = text.charCodeAt(this.at);
      if (code === space || code === comma || (code >= 9 && code <= 13)) {
        if (code === newline) this.line++;
        this.at++;
      } else if (code === colon) this.keyword();
      else if (code === openCurly) this.open('map', closeCurly);
      else if (code === openSquare) this.open('list', closeSquare);
      else if (code === openRound) this.open('list', closeRound);
      else if (code === closeCurly || code === closeSquare || code === closeRound) this.close(code);
      else if (code === quote) this.string();
      else if (code === hash) this.dispatch();
      else if (code === semicolon) this.at = lineEnd(text, this.at);
      else if (code === backslash) this.character();
      else this.word(code);
    }
    const { top } = this;
    if (top !== root) {
      const expected = `\`${String.fromCharCode(top.close)}\` for the \`${opener(top)}\` of this line before the file ends`;
      throw malformed(this.file, top.line, expected);
    }
    if (root.discards > 0 || root.tag !== undefined) this.fail('a value after the tag');
    return this.forms;
  }

  private fail(expected: string, found?: string): never {
    throw malformed(this.file, this.line, expected, found);
  }

  /** Adds a complete value to the innermost open collection, or to the forms. */
  private emit(value: Json, line: number, start: number): void {
    const { top } = this;
    if (top.discards > 0) {
      top.discards--;
      top.tag = undefined;
      return;
    }
    if (top.tag !== undefined) {
      if (top.tag === 'jepsen.independent/tuple' && Array.isArray(value) && value.length === 2) tuples.add(value);
      top.tag = undefined;
    }
    if (this.stack.length > (this.wrapped ? 2 : 1)) {
      if (++this.values > maxValues) throw operationTooLarge(this.file, top.line);
      top.items.push(value);
      return;
    }
    if (this.ended) this.fail('nothing after the vector of operations', excerpt(this.text, start));
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw malformed(this.file, line, 'a map `{:process …}`', excerpt(this.text, start));
    }
    this.forms.push({ line, value });
    this.values = 0;
  }

  private open(kind: Frame['kind'], close: number): void {
    const { stack, top, ended } = this;
    if (stack.length > maxDepth) this.fail(`at most ${maxDepth} levels of nesting`);
    if (ended && top.discards === 0) this.fail('nothing after the vector of operations', this.text[this.at]);
    // If the file starts with a list instead of a map, that list encloses the operations.
    this.wrapped ||= kind === 'list' && stack.length === 1 && this.forms.length === 0 && top.discards === 0 && !ended;
    this.top = frame(kind, close, this.line);
    stack.push(this.top);
    this.at += kind === 'set' ? 2 : 1;
  }

  private close(code: number): void {
    const { stack, top: closed, text, at } = this;
    if (closed === this.root) this.fail('an opening bracket before the closing one', text[at]);
    if (closed.close !== code) {
      this.fail(
        `\`${String.fromCharCode(closed.close)}\` for the \`${opener(closed)}\` of line ${closed.line}`,
        text[at],
      );
    }
    if (closed.discards > 0 || closed.tag !== undefined) this.fail('a value after the tag', text[at]);
    stack.pop();
    this.top = stack[stack.length - 1] as Frame;
    if (this.wrapped && stack.length === 1 && !this.ended) this.ended = true;
    else this.emit(closed.kind === 'map' ? mapOf(closed, this.file) : closed.items, closed.line, at);
    this.at++;
  }

  private string(): void {
    const { text, file, line, at: start } = this;
    let end = start + 1;
    let hasEscapes = false;
    for (; text.charCodeAt(end) !== quote; end++) {
      if (end >= text.length) throw malformed(file, line, 'a `"` that ends the string which begins here');
      if (text.charCodeAt(end) === backslash) {
        hasEscapes = true;
        if (followsStrayByte(text, end)) this.fail(ambiguousEscape);
        end++;
      }
      if (text.charCodeAt(end) === newline) this.line++;
    }
    const raw = text.slice(start + 1, end);
    this.at = end + 1;
    this.emit(hasEscapes ? unescaped(raw, file, line) : raw, line, start);
  }

  /** Reads whatever follows a `#`: a set, a discard, a printed object, a symbolic value such as `##Inf`, or a tag. */
  private dispatch(): void {
    const { text, top, line, at: start } = this;
    const next = text.charCodeAt(start + 1);
    if (next === openCurly) this.open('set', closeCurly);
    else if (next === underscore) {
      top.discards++;
      this.at += 2;
    } else if (next === quote || next === less || next === apostrophe) {
      const printed = printedObject.exec(text.slice(start, start + 10_000))?.[0];
      if (printed === undefined) this.fail('the end of this printed object', excerpt(text, start));
      this.emit(printed, line, start);
      this.at += printed.length;
    } else {
      this.at = wordEnd(text, start + 1);
      const word = text.slice(start + 1, this.at);
      if (word === '') this.fail('a tag, a set or a discarded value after `#`', excerpt(text, start));
      if (word.startsWith('#')) this.emit(word.slice(1), line, start);
      else if (top.tag !== undefined && top.tag !== word && top.kind === 'file') {
        this.fail('a value after the tag', `#${word}`);
      } else top.tag = word;
    }
  }

  private character(): void {
    const { text, line, at: start } = this;
    this.at = wordEnd(text, start + 2);
    this.emit(character(text.slice(start + 1, this.at), this.file, line), line, start);
  }

  private keyword(): void {
    const { text, at: start } = this;
    this.at = wordEnd(text, start + 1);
    if (this.at === start + 1) this.fail('a name after `:`', excerpt(text, start));
    this.emit(text.slice(start + 1, this.at), this.line, start);
  }

  private word(first: number): void {
    const { text, line, at: start } = this;
    const end = wordEnd(text, start + 1);
    this.at = end;
    // Most words are integers of up to 15 digits, which can be parsed without allocating a string.
    let number = 0;
    let position = first === minus ? start + 1 : start;
    const isShort = end - position <= 15 && position < end;
    for (; isShort && position < end; position++) {
      const digit = text.charCodeAt(position) - 48;
      if (digit < 0 || digit > 9) break;
      number = number * 10 + digit;
    }
    if (isShort && position === end) this.emit(first === minus ? 0 - number : number, line, start);
    else this.emit(wordOf(text.slice(start, end), this.file, line), line, start);
  }
}

const frame = (kind: Frame['kind'], close: number, line: number): Frame => ({
  close,
  line,
  kind,
  items: [],
  discards: 0,
  tag: undefined,
});

const opener = ({ close, kind }: Frame): string =>
  kind === 'set' ? '#{' : close === closeCurly ? '{' : close === closeSquare ? '[' : '(';

const excerpt = (text: string, from: number): string => /^\S{1,60}/.exec(text.slice(from, from + 60))?.[0] ?? '';

function lineEnd(text: string, from: number): number {
  const end = text.indexOf('\n', from);
  return end < 0 ? text.length : end;
}

function wordEnd(text: string, from: number): number {
  let at = from;
  for (; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code < 128 && delimiters[code] === 1) break;
  }
  return Math.min(at, text.length);
}

function mapOf({ items, line }: Frame, file: string): Json {
  if (items.length % 2 !== 0) throw malformed(file, line, 'a value for each key of the map that begins here');
  const map: Record<string, Json> = {};
  for (let at = 0; at < items.length; at += 2) {
    const key = items[at] as Json;
    const name = typeof key === 'string' ? key : JSON.stringify(key);
    if (Object.hasOwn(map, name)) throw malformed(file, line, 'each key once in the map that begins here', name);
    // Assigning `__proto__` would set the prototype.
    if (name === '__proto__') Object.defineProperty(map, name, { value: items[at + 1], enumerable: true });
    else map[name] = items[at + 1] as Json;
  }
  return map;
}
