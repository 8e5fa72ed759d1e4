/**
 * JSON whose whole numbers keep their digits: JavaScript rounds those beyond 2^53, such as snowflake ids.
 *
 * Such a number is carried as a marked text, so that values stay plain JSON, can be compared and stored,
 * and become the same number again where they are written with `writeExactly`.
 */
import type { Json } from '../model/types.ts';

const mark = '\u0000whole:';
const markWritten = JSON.stringify(mark).slice(1, -1);
const manyDigits = /\d{16}/;
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?/g;
const whole = /^-?[1-9]\d{15,}$/;
const marked = new RegExp(`"${markWritten.replace('\\', '\\\\')}(-?\\d+)"`, 'g');

const isRounded = (token: string): boolean => whole.test(token) && !Number.isSafeInteger(Number(token));

/** @throws SyntaxError as `JSON.parse` does. */
export function parseExactly(text: string): unknown {
  if (!manyDigits.test(text)) return JSON.parse(text);
  return JSON.parse(text.replace(stringOrNumber, (token) => (isRounded(token) ? `"${markWritten}${token}"` : token)));
}

export function writeExactly(value: Json): string {
  const text = JSON.stringify(value);
  return text.includes(markWritten) ? text.replace(marked, '$1') : text;
}

/** The same with plain digits in place of the marked texts: as histories keep such numbers. */
export function withPlainDigits(value: Json): Json {
  const text = JSON.stringify(value);
  return text.includes(markWritten) ? (JSON.parse(text.replaceAll(markWritten, '')) as Json) : value;
}

/** A whole number as histories keep it: as digits where JavaScript would round it. */
export type Whole = number | string;

export const isWhole = (value: unknown): value is Whole =>
  Number.isInteger(value) || (typeof value === 'string' && /^-?\d+$/.test(value));

/** To be written as the number that it is. */
export const exactly = (whole: Whole): Json => (typeof whole === 'string' ? `${mark}${whole}` : whole);

/** Below 0 where `a` is the smaller, 0 where they are equal. */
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
