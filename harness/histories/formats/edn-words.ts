/**
 * Converts EDN tokens to JSON: `nil`, booleans, numbers such as `-3` and `2.5M`, symbols, characters and string escapes.
 *
 * An integer that a JavaScript number cannot hold exactly becomes a string of its digits, so that distinct values stay distinct.
 */
import type { Json } from '../../core/model/types.ts';
import { malformed } from './pairing.ts';

const [slots, maxNameLength] = [1024, 32];

/** Remembers recent names, because a history repeats a few of them millions of times. */
export class Names {
  private readonly names = new Array<string>(slots).fill('');
  private readonly units = new Uint16Array(slots * maxNameLength);
  private readonly isInterned = new Uint8Array(slots);

  /** Equals `text.slice(from, to)`. `codes` are the code units of the text. */
  at(text: string, codes: Uint16Array, from: number, to: number): string {
    const length = to - from;
    if (length === 0 || length > maxNameLength) return detached(text.slice(from, to));
    const { names, units } = this;
    const slot = ((codes[from] as number) * 61 + (codes[to - 1] as number) * 7 + length * 211) & (slots - 1);
    const offset = slot * maxNameLength - from;
    let at = from;
    while (at < to && units[offset + at] === codes[at]) at++;
    const known = names[slot] as string;
    if (at === to && known.length === length) return this.isInterned[slot] === 1 ? known : this.intern(slot);
    for (; at < to; at++) units[offset + at] = codes[at] as number;
    this.isInterned[slot] = 0;
    names[slot] = detached(text.slice(from, to));
    return names[slot];
  }

  /** V8 compares the name of a property by its address, and other strings by their characters. */
  private intern(slot: number): string {
    this.isInterned[slot] = 1;
    this.names[slot] = Object.keys({ [this.names[slot] as string]: null })[0] as string;
    return this.names[slot];
  }
}

/** A long slice refers to the chunk that it came from, and would keep it in memory. This copies it. */
const detached = (slice: string): string => (slice.length < 13 ? slice : ` ${slice}`.slice(1));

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
