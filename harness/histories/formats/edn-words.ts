/**
 * Converts EDN tokens to JSON: `nil`, booleans, numbers such as `-3` and `2.5M`, symbols, characters and string escapes.
 *
 * An integer that a JavaScript number cannot hold exactly becomes a string of its digits, so that distinct values stay distinct.
 */
import type { Json } from '../../core/model/types.ts';
import { malformed } from './pairing.ts';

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
