/**
 * Finds EDN tokens and converts them to JSON: `nil`, booleans, numbers such as `-3` and `2.5M`, symbols, characters and string escapes.
 *
 * An integer that a JavaScript number cannot hold exactly becomes a string of its digits, so that distinct values stay distinct.
 */
import type { Json, JsonObject } from '../../core/model/types.ts';
import { smallIfPossible } from '../names.ts';
import { malformed } from './pairing.ts';
import { plainWord } from './spelling.ts';

/** Builds maps. The maps of a history have the same keys again and again, which then need no second check. */
export class Maps {
  /** The first `size` keys of the previous map, which are distinct. */
  private readonly names: string[] = [];
  private size = 0;

  /** The map whose keys and values alternate in `items`, from `from` up to `to`. */
  of(items: readonly Json[], from: number, to: number, file: string, line: number): Json {
    if ((to - from) % 2 !== 0) throw malformed(file, line, 'a value for each key of the map that begins here');
    const { names } = this;
    const map: Record<string, Json> = {};
    for (let at = from, count = 0; at < to; at += 2, count++) {
      const key = items[at] as Json;
      const name = typeof key === 'string' ? key : JSON.stringify(key);
      if (count >= this.size || names[count] !== name) {
        if (Object.hasOwn(map, name)) throw malformed(file, line, 'each key once in the map that begins here', name);
        names[count] = name;
        this.size = count + 1;
      }
      // Assigning `__proto__` would set the prototype.
      if (name === '__proto__') Object.defineProperty(map, name, { value: items[at + 1], enumerable: true });
      else map[name] = items[at + 1] as Json;
    }
    return map;
  }
}

export function wordOf(word: string, file: string, line: number): Json {
  if (word === 'nil') return null;
  if (word === 'true') return true;
  if (word === 'false') return false;
  if (!/^[+-]?\d/.test(word)) {
    if (/^[^\s\d@^`~:][^\s@^`~]*$/.test(word)) return word;
    throw malformed(file, line, 'a value', word);
  }
  const whole = /^([+-]?)0*(\d+)N?$/.exec(word);
  if (whole) {
    const [, sign = '', digits = '0'] = whole;
    const number = Number(digits);
    if (!Number.isSafeInteger(number)) return `${sign === '-' ? '-' : ''}${digits}`;
    return sign === '-' ? 0 - number : number;
  }
  if (/^0[xX][0-9a-fA-F]+$/.test(word)) return exactly(word); // the address of a printed object
  if (/^[+-]?\d+\/\d+$/.test(word)) return word;
  if (/^[+-]?\d+(\.\d*)?([eE][+-]?\d+)?M?$/.test(word)) {
    const number = Number(word.replace(/M$/, ''));
    return Number.isFinite(number) ? number : word;
  }
  throw malformed(file, line, 'a number', word);
}

const exactly = (word: string): Json => (Number.isSafeInteger(Number(word)) ? Number(word) : word);

const names: Readonly<Record<string, string>> = {
  newline: '\n',
  return: '\r',
  space: ' ',
  tab: '\t',
  formfeed: '\f',
  backspace: '\b',
};

export function character(word: string, file: string, line: number): string {
  if ([...word].length === 1) return word;
  const code = /^u([0-9a-fA-F]{4})$/.exec(word)?.[1];
  const named =
    code === undefined
      ? Object.hasOwn(names, word)
        ? names[word]
        : undefined
      : String.fromCharCode(Number.parseInt(code, 16));
  if (named === undefined) throw malformed(file, line, 'a character after `\\`', word);
  return named;
}

const escapes: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  b: '\b',
  f: '\f',
  '"': '"',
  '\\': '\\',
  '/': '/',
  "'": "'",
};

export function unescaped(raw: string, file: string, line: number): string {
  return raw.replace(/\\(u[0-9a-fA-F]{4}|[0-7]{1,3}|.)/gs, (_, escaped: string) => {
    if (escaped.length === 5) return String.fromCharCode(Number.parseInt(escaped.slice(1), 16));
    if (/^[0-7]/.test(escaped)) return String.fromCharCode(Number.parseInt(escaped, 8));
    const known = Object.hasOwn(escapes, escaped) ? escapes[escaped] : undefined;
    if (known === undefined)
      throw malformed(file, line, 'a valid escape sequence in the string which begins here', `\\${escaped}`);
    return known;
  });
}

/** An open bracket. */
export interface Frame {
  readonly close: number;
  readonly line: number;
  readonly kind: 'list' | 'map' | 'set' | 'file';
  /** The position of its first value among the parser's items. */
  readonly from: number;
  /** Whether its values are operations: it is the file, or the vector that encloses them. */
  readonly holdsForms: boolean;
  /** The number of following values that `#_` discards. */
  discards: number;
  /** The tag of the next value. */
  tag: string | undefined;
}

/** Clojure prints these in errors although they are not EDN: a regular expression, a var, or an old-style `#<object>`. */
export const printedObject = /^#(?:"(?:[^"\\\n]|\\.)*"|'[^\s,()[\]{}]+|<[^\n]*?>(?=,|\s*(?:[)\]}#:]|$)))/;

/** The characters that end a word: white space, brackets, quotes and comments. */
const delimiters = new Uint8Array(2 ** 16);
for (const character of '\t\n\v\f\r\x1c\x1d\x1e\x1f ,";()[]{}') delimiters[character.charCodeAt(0)] = 1;

/** @param length The length of the text whose code units are `codes`. */
export function wordEnd(codes: Uint16Array, from: number, length: number): number {
  for (let at = from; ; at++) {
    const code = codes[at] as number;
    if (delimiters[code] === 1 || (code === 0 && at >= length)) return at;
  }
}

/** Most words are integers of up to 15 digits, which can be parsed without allocating a string. */
export function shortInteger(codes: Uint16Array, from: number, to: number): number | undefined {
  const isNegative = codes[from] === 45;
  const digits = isNegative ? from + 1 : from;
  if (to === digits || to - digits > 15) return undefined;
  let number = 0;
  for (let at = digits; at < to; at++) {
    const digit = (codes[at] as number) - 48;
    if (digit < 0 || digit > 9) return undefined;
    number = number * 10 + digit;
  }
  return smallIfPossible(isNegative ? 0 - number : number);
}

export const frame = (kind: Frame['kind'], close: number, line: number, from: number, holdsForms: boolean): Frame => ({
  close,
  line,
  kind,
  from,
  holdsForms,
  discards: 0,
  tag: undefined,
});

export const valueField = (map: JsonObject): Json =>
  map.value ?? Object.entries(map).find(([name]) => plainWord(name) === 'value')?.[1] ?? null;

export const opener = ({ close, kind }: Frame): string =>
  kind === 'set' ? '#{' : '{[('.charAt('}])'.indexOf(String.fromCharCode(close)));

export const excerpt = (text: string, from: number): string => /^\S{1,60}/.exec(text.slice(from, from + 60))?.[0] ?? '';
