/**
 * Parses the EDN of a history: a vector or list of maps, or a sequence of maps. Values become JSON: keywords and symbols become
 * their names, characters become strings, sets become arrays, and tags are dropped.
 *
 * The parser is hand-written because a file may be gigabytes large or 100,000 brackets deep, and errors need line numbers. It makes
 * one pass with an explicit stack, chunk by chunk. Its tests compare it with the `edn-data` library.
 */

import type { Json, JsonObject } from '../../core/model/types.ts';
import { maxDepth } from '../../core/util/input-limits.ts';
import { Names } from '../names.ts';
import { Shapes } from '../shapes.ts';
import { createCodeUnits, repeatable, type Text } from '../text.ts';
import {
  character,
  excerpt,
  type Frame,
  frame,
  Maps,
  opener,
  printedObject,
  shortInteger,
  unescaped,
  valueField,
  wordEnd,
  wordOf,
} from './edn-words.ts';
import { type OpMap, opLayout } from './op-maps.ts';
import { malformed, maxValues, operationTooLarge } from './pairing.ts';

/** Its `hasTuple` says whether its `:value` is a `[key value]` pair that was tagged `#jepsen.independent/tuple`. */
export type Form = Required<OpMap>;

const [newline, space, comma, quote, hash, semicolon, backslash, colon, underscore] = [
  10, 32, 44, 34, 35, 59, 92, 58, 95,
] as const;
const [less, apostrophe] = [60, 39] as const;
const [openRound, closeRound, openSquare, closeSquare, openCurly, closeCurly] = [40, 41, 91, 93, 123, 125] as const;

/** @throws HarnessError (`bad-input`) with the file, the line and the expected syntax. */
export const readForms = (text: Text, file: string): Iterable<Form> =>
  typeof text === 'string'
    ? [...formsOf([text], file)]
    : repeatable(() => formsOf(text, file, new Shapes('edn', opLayout)));

function* formsOf(chunks: Iterable<string>, file: string, shapes?: Shapes): Generator<Form> {
  const rest = chunks[Symbol.iterator]();
  const parser = new Parser(rest, file, shapes);
  try {
    while (parser.advance()) for (const form of parser.parseChunk()) yield form;
    parser.finish();
  } finally {
    rest.return?.();
  }
}

class Parser {
  private readonly chunks: Iterator<string>;
  private readonly file: string;
  private readonly shapes: Shapes | undefined;
  private readonly names = new Names();
  private readonly maps = new Maps();
  private readonly codeUnitsOf = createCodeUnits();
  private readonly root = frame('file', 0, 1, 0, true);
  private readonly stack = [this.root];
  /** The values of all open collections are the first `size` items. */
  private readonly items: Json[] = [null];
  private size = 0;
  private text = '';
  private codes: Uint16Array = new Uint16Array(1);
  private forms: Form[] = [];
  private hasForms = false;
  /** The tagged pairs of the current operation. */
  private tuples: Json[] | undefined;
  private top = this.root;
  private line = 1;
  private at = 0;
  /** The number of values in the current operation. */
  private values = 0;
  /** Whether one vector encloses all operations, and whether it has been closed. */
  private wrapped = false;
  private ended = false;

  constructor(chunks: Iterator<string>, file: string, shapes: Shapes | undefined) {
    this.shapes = shapes;
    this.chunks = chunks;
    this.file = file;
  }

  /** Moves to the next chunk. Returns false at the end of the file. */
  advance(): boolean {
    const { done, value } = this.chunks.next();
    this.text = done ? '' : value;
    this.codes = this.codeUnitsOf(this.text);
    this.shapes?.use(this.text, this.codes);
    this.at = 0;
    return done !== true;
  }

  /** Returns the forms that end in the current chunk. */
  parseChunk(): Form[] {
    this.forms = [];
    for (;;) {
      const { codes } = this;
      let { at } = this;
      let code = codes[at] as number;
      while (code === space || code === comma || (code >= 9 && code <= 13)) {
        if (code === newline) this.line++;
        code = codes[++at] as number;
      }
      this.at = at;
      if (code === 0 && at >= this.text.length) break;
      if (code === colon) this.keyword();
      else if (code >= 48 && code <= 57) this.word();
      else if (code === openCurly) this.map();
      else if (code === openSquare) this.open('list', closeSquare);
      else if (code === openRound) this.open('list', closeRound);
      else if (code === closeCurly || code === closeSquare || code === closeRound) this.close(code);
      else if (code === quote) this.string();
      else if (code === hash) this.dispatch();
      else if (code === semicolon) this.comment();
      else if (code === backslash) this.character();
      else this.word();
    }
    return this.forms;
  }

  finish(): void {
    const { root, top } = this;
    if (top !== root) {
      const expected = `\`${String.fromCharCode(top.close)}\` for the \`${opener(top)}\` of this line before the file ends`;
      throw malformed(this.file, top.line, expected);
    }
    if (root.discards > 0 || root.tag !== undefined) this.fail('a value after the tag');
  }

  private fail(expected: string, found?: string): never {
    throw malformed(this.file, this.line, expected, found);
  }

  /** Adds a complete value to the innermost open collection, or to the forms. */
  private emit(value: Json, line: number, start: number): void {
    const { top } = this;
    if ((top.discards > 0 || top.tag !== undefined) && !this.applyPrefixes(value)) return;
    if (top.holdsForms) this.addForm(value, line, start);
    else if (++this.values > maxValues) throw operationTooLarge(this.file, top.line);
    else this.items[this.size++] = value;
  }

  /** Applies the pending tag or `#_` to a value. Returns false if the value is discarded. */
  private applyPrefixes(value: Json): boolean {
    const { top } = this;
    const { tag } = top;
    top.tag = undefined;
    if (top.discards > 0) {
      top.discards--;
      return false;
    }
    if (tag === 'jepsen.independent/tuple' && Array.isArray(value) && value.length === 2) {
      this.tuples ??= [];
      this.tuples.push(value);
    }
    return true;
  }

  private addForm(value: Json, line: number, start: number): void {
    if (this.ended) this.fail('nothing after the vector of operations', excerpt(this.text, start));
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw malformed(this.file, line, 'a map `{:process …}`', excerpt(this.text, start));
    }
    const hasTuple = this.tuples?.includes(valueField(value as JsonObject)) === true;
    this.forms.push({ line, value, hasTuple });
    this.hasForms = true;
    this.tuples = undefined;
    this.values = 0;
  }

  private map(): void {
    const { shapes, top, at } = this;
    const map = top.holdsForms && top.discards === 0 && !this.ended ? shapes?.read(at) : undefined;
    if (shapes === undefined || map === undefined) this.open('map', closeCurly);
    else {
      this.at = shapes.at;
      this.emit(map, this.line, at);
    }
  }

  private open(kind: Frame['kind'], close: number): void {
    const { stack, top, ended } = this;
    if (stack.length > maxDepth) this.fail(`at most ${maxDepth} levels of nesting`);
    if (ended && top.discards === 0) this.fail('nothing after the vector of operations', this.text[this.at]);
    // If the file starts with a list instead of a map, that list encloses the operations.
    this.wrapped ||= kind === 'list' && stack.length === 1 && !this.hasForms && top.discards === 0 && !ended;
    this.top = frame(kind, close, this.line, this.size, this.wrapped && stack.length === 1);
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
    const { items, size } = this;
    this.size = closed.from;
    if (this.wrapped && stack.length === 1 && !this.ended) this.ended = true;
    else if (closed.kind === 'map')
      this.emit(this.maps.of(items, closed.from, size, this.file, closed.line), closed.line, at);
    else this.emit(items.slice(closed.from, size), closed.line, at);
    this.at++;
  }

  private comment(): void {
    let end = this.text.indexOf('\n', this.at);
    while (end < 0 && this.advance()) end = this.text.indexOf('\n');
    this.at = Math.max(0, end);
  }

  private string(): void {
    const { file, line } = this;
    let { text, at: start } = this;
    let [from, end] = [start + 1, start + 1];
    let raw = '';
    let hasEscapes = false;
    for (; ; end++) {
      while (end >= text.length) {
        raw += text.slice(from);
        if (!this.advance()) throw malformed(file, line, 'a `"` that ends the string which begins here');
        [text, start, from, end] = [this.text, 0, 0, 0];
      }
      const code = text.charCodeAt(end);
      if (code === quote) break;
      if (code === backslash) {
        hasEscapes = true;
        end++;
      }
      if (text.charCodeAt(end) === newline) this.line++;
    }
    raw += this.nameAt(from, end);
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
      this.at = wordEnd(this.codes, start + 1, this.text.length);
      const word = this.nameAt(start + 1, this.at);
      if (word === '') this.fail('a tag, a set or a discarded value after `#`', excerpt(text, start));
      if (word.startsWith('#')) this.emit(word.slice(1), line, start);
      else if (top.tag !== undefined && top.tag !== word && top.kind === 'file') {
        this.fail('a value after the tag', `#${word}`);
      } else top.tag = word;
    }
  }

  private nameAt(from: number, to: number): string {
    return this.names.at(this.text, this.codes, from, to);
  }

  private character(): void {
    const { text, line, at: start } = this;
    this.at = wordEnd(this.codes, Math.min(start + 2, text.length), this.text.length);
    this.emit(character(text.slice(start + 1, this.at), this.file, line), line, start);
  }

  private keyword(): void {
    const { text, at: start } = this;
    this.at = wordEnd(this.codes, start + 1, this.text.length);
    if (this.at === start + 1) this.fail('a name after `:`', excerpt(text, start));
    this.emit(this.nameAt(start + 1, this.at), this.line, start);
  }

  private word(): void {
    const { codes, line, at: start } = this;
    this.at = wordEnd(codes, start + 1, this.text.length);
    this.emit(shortInteger(codes, start, this.at) ?? wordOf(this.nameAt(start, this.at), this.file, line), line, start);
  }
}
