/**
 * JSON with exact integers. JavaScript rounds integers above 2^53, such as Snowflake IDs.
 *
 * Such an integer is represented as a string with a marker prefix, so values remain plain JSON that can be compared and
 * stored. `writeExactly` turns it back into a number.
 */
import type { Json } from '../model/types.ts';

const mark = '\u0000whole:';
const escapedMark = JSON.stringify(mark).slice(1, -1);
const manyDigits = /\d{16}/;
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?/g;
const whole = /^-?[1-9]\d{15}\d*$/;
const marked = new RegExp(`"${escapedMark.replace('\\', '\\\\')}(-?\\d+)"`, 'g');

const isRounded = (token: string): boolean => whole.test(token) && !Number.isSafeInteger(Number(token));

/** @throws SyntaxError if the text is not valid JSON. */
export function parseExactly(text: string): unknown {
  if (!manyDigits.test(text)) return JSON.parse(text);
  return JSON.parse(text.replace(stringOrNumber, (token) => (isRounded(token) ? `"${escapedMark}${token}"` : token)));
}

export function writeExactly(value: Json): string {
  const text = JSON.stringify(value);
  return text.includes(escapedMark) ? text.replace(marked, '$1') : text;
}

/** Like `JSON.stringify`, but writes a BigInt as a number. */
export const writeBigInts = (value: unknown): string =>
  JSON.stringify(value, (_, item: unknown) => (typeof item === 'bigint' ? `${mark}${item}` : item)).replace(
    marked,
    '$1',
  );

/** Replaces marked strings with plain digit strings, which is how histories store large integers. */
export function withPlainDigits(value: Json): Json {
  const text = JSON.stringify(value);
  return text.includes(escapedMark) ? (JSON.parse(text.replaceAll(escapedMark, '')) as Json) : value;
}

/** An integer in a history: a string of digits if a number would be rounded. */
export type Whole = number | string;

export const isWhole = (value: unknown): value is Whole =>
  Number.isInteger(value) || (typeof value === 'string' && /^-?\d+$/.test(value));

/** Marks an integer so that `writeExactly` writes it as a number. */
export const exactly = (whole: Whole): Json => (typeof whole === 'string' ? `${mark}${whole}` : whole);

/** A comparator for sorting in ascending order. */
export function compareWhole(a: Whole, b: Whole): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  const difference = BigInt(a) - BigInt(b);
  return difference < 0n ? -1 : difference > 0n ? 1 : 0;
}

export function plus(whole: Whole, count: number): Whole {
  if (typeof whole === 'number' && Number.isSafeInteger(whole + count)) return whole + count;
  const sum = BigInt(whole) + BigInt(count);
  return Number.isSafeInteger(Number(sum)) ? Number(sum) : String(sum);
}
