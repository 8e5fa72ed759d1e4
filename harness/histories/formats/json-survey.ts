/**
 * Scans JSON text for what `JSON.parse` does not report: the line of each element, the nesting depth, and integers that
 * JavaScript would round. Such integers are quoted before parsing, because two values that round to the same number would
 * cause a wrong verdict.
 */

import type { Json } from '../../core/model/types.ts';
import { maxDepth } from '../../core/util/input-limits.ts';
import { Shapes } from '../shapes.ts';
import { createCodeUnits, repeatable, type Text } from '../text.ts';
import { opLayout } from './op-maps.ts';
import { malformed, maxValues, operationTooLarge } from './pairing.ts';

export interface Surveyed {
  readonly value: Json;
  readonly line: number;
}

/**
 * Parses a file that is one JSON array, or a sequence of JSON values.
 * @throws HarnessError (`bad-input`) with the file and line.
 */
export const jsonElements = (text: Text, file: string): Iterable<Surveyed> =>
  typeof text === 'string' ? [...elementsOf([text], file)] : repeatable(() => elementsOf(text, file));

function* elementsOf(chunks: Iterable<string>, file: string): Generator<Surveyed> {
  let text = '';
  let line = 1;
  let wrapped: boolean | undefined;
  /** The length of the element that was left over. Waiting for as much text again keeps the time linear if it is huge. */
  let leftOver = 0;
  const codeUnitsOf = createCodeUnits();
  const shapes = new Shapes('json', opLayout);
  const take = (isLast: boolean): Surveyed[] => {
    if (wrapped === undefined) text = withoutComments(text);
    wrapped ??= /^\s*\[/.test(text);
    const { exact, lines, starts } = survey(text, codeUnitsOf(text), file, line, wrapped);
    // The last element may continue in the next chunk.
    const count = isLast ? starts.length : starts.length - 1;
    leftOver = text.length;
    if (!isLast && count <= 0) return [];
    const end = starts[count] ?? exact.length;
    if (!wrapped && text.slice(0, starts[0]).trim() !== '') {
      throw malformed(file, 1, 'a JSON array or object', text.trim());
    }
    // The array is closed with a dummy element, so that the commas before it are checked as usual.
    const all = wrapped ? (parse(isLast ? exact : `${exact.slice(0, end)}0]`, file, line) as Json[]) : undefined;
    if (!isLast) all?.pop();
    const elements =
      all?.map((value, at) => ({ line: lines[at] ?? line, value })) ??
      starts.slice(0, count).map((start, at) => {
        const first = lines[at] as number;
        return { line: first, value: parse(withoutSeparator(exact, start, starts[at + 1] ?? end), file, first) };
      });
    text = `${wrapped ? '[' : ''}${exact.slice(end)}`;
    line = lines[count] ?? line;
    leftOver = text.length;
    return elements;
  };
  /** Takes the first elements by their shape. Returns whether more than the last line is left for `take`. */
  const takeShaped = (elements: Surveyed[]): boolean => {
    if (wrapped === undefined || (wrapped && !text.startsWith('['))) return true;
    const codes = codeUnitsOf(text);
    shapes.use(text, codes);
    let from = wrapped ? 1 : 0;
    for (let value = shapes.read(from); value !== undefined; value = shapes.read(from)) {
      let { at } = shapes;
      const hasComma = codes[at] === comma;
      if (hasComma) at++;
      let next = line;
      for (; codes[at] === newline || codes[at] === 32 || codes[at] === 9; at++) if (codes[at] === newline) next++;
      if (codes[at] !== 123 || (wrapped && !hasComma)) break;
      elements.push({ line, value });
      line = next;
      from = at;
    }
    if (elements.length === 0) return true;
    text = `${wrapped ? '[' : ''}${text.slice(from)}`;
    leftOver = text.length;
    return text.indexOf('\n') < text.length - 1;
  };
  for (const chunk of chunks) {
    if (text !== '' && text.length >= 2 * leftOver) {
      const elements: Surveyed[] = [];
      const hasMore = takeShaped(elements);
      for (const element of elements) yield element;
      if (hasMore) yield* take(false);
    }
    text += chunk;
  }
  yield* take(true);
}

/** The text of an element of a sequence, without the comma that may follow it. */
function withoutSeparator(text: string, start: number, end: number): string {
  const element = text.slice(start, end).trimEnd();
  return element.endsWith(',') ? element.slice(0, -1) : text.slice(start, end);
}

/** Blanks out `//` comments at the top of the file, which are common although JSON forbids them. */
function withoutComments(text: string): string {
  const top = /^(?:\s*\/\/[^\n]*\n)+/.exec(text)?.[0];
  return top === undefined ? text : `${top.replace(/[^\n]/g, '')}${text.slice(top.length)}`;
}

/** Throws a HarnessError for a line that is too large, ambiguous, or deep enough to overflow the stack of code that recurses. */
export function refuseDeepJson(raw: string, file: string, line: number): void {
  // Valid JSON needs two characters per level, so most lines are too short.
  if ((raw.length > 2 * maxDepth && mayBeTooLarge(raw)) || /[\udc80-\udcff]\\/.test(raw))
    survey(raw, createCodeUnits()(raw), file, line, false);
}

function mayBeTooLarge(raw: string): boolean {
  let brackets = 0;
  for (const bracket of '[{') {
    for (let at = raw.indexOf(bracket); at >= 0 && brackets <= maxDepth; at = raw.indexOf(bracket, at + 1)) brackets++;
  }
  return brackets > maxDepth || raw.length > maxValues;
}

interface Survey {
  /** The text, with quotes around every number that would be rounded. */
  readonly exact: string;
  /** The line of each element, and its start in `exact`. Top-level scalars outside an array are not listed. */
  readonly lines: readonly number[];
  readonly starts: readonly number[];
}

const [newline, quote, backslash, comma, minus] = [10, 34, 92, 44, 45] as const;

/** @param wrapped Whether one array encloses all elements. */
function survey(text: string, codes: Uint16Array, file: string, firstLine: number, wrapped: boolean): Survey {
  const lines: number[] = [];
  const starts: number[] = [];
  const rounded: { from: number; to: number }[] = [];
  const level = wrapped ? 1 : 0;
  let depth = 0;
  let line = firstLine;
  let expectsElement = true;
  let values = 0;
  const { length } = text;
  for (let at = 0; at < length; at++) {
    const code = codes[at] as number;
    if (code === newline) {
      line++;
      continue;
    }
    if (code <= 32) continue;
    if (depth === level && code === comma) {
      expectsElement = true;
      continue;
    }
    if (code === comma && ++values > maxValues) throw operationTooLarge(file, line);
    const opens = code === 123 || code === 91;
    if (depth === level && (opens || (wrapped && code !== 93)) && (expectsElement || !wrapped)) {
      // Without this check, a huge array of numbers would be parsed as millions of operations.
      if (!opens && lines.length >= maxValues / 10) throw malformed(file, line, 'an array of objects');
      lines.push(line);
      starts.push(at);
      expectsElement = false;
      values = 0;
    }
    if (opens) {
      depth++;
      if (depth > maxDepth) throw malformed(file, line, `at most ${maxDepth} levels of nesting`);
    } else if (code === 125 || code === 93) depth--;
    else if (code === quote) {
      for (at++; at < length; at++) {
        const inner = codes[at];
        if (inner === quote) break;
        if (inner === newline) line++;
        else if (inner === backslash && text.charCodeAt(++at) === newline) line++;
      }
    } else if (code === minus || (code >= 48 && code <= 57)) {
      const from = at;
      let hasExponent = false;
      for (; isNumeric(codes[at + 1] as number); at++) hasExponent ||= ((codes[at + 1] as number) | 32) === 101;
      if ((hasExponent || at - from >= 15) && isRounded(text.slice(from, at + 1))) rounded.push({ from, to: at + 1 });
    }
  }
  if (rounded.length === 0) return { exact: text, lines, starts };
  const parts: string[] = [];
  let done = 0;
  for (const { from, to } of rounded) {
    parts.push(text.slice(done, from), `"${text.slice(from, to)}"`);
    done = to;
  }
  parts.push(text.slice(done));
  let before = 0;
  const moved = starts.map((start) => {
    while ((rounded[before]?.from ?? Number.POSITIVE_INFINITY) < start) before++;
    return start + 2 * before;
  });
  return { exact: parts.join(''), lines, starts: moved };
}

/** The characters of a JSON number: digits and `+ - . e E`. */
const isNumeric = (code: number): boolean =>
  (code >= 48 && code <= 57) || code === 43 || code === minus || code === 46 || (code | 32) === 101;

/** True for an unsafe integer and for a number that overflows to infinity. */
const isRounded = (word: string): boolean =>
  /^-?\d+$/.test(word) ? !Number.isSafeInteger(Number(word)) : /^-?\d/.test(word) && !Number.isFinite(Number(word));

/** Replaces trailing commas, which are common although JSON forbids them, with spaces. */
const withoutTrailingCommas = (text: string): string =>
  text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|,(?=\s*[}\]])/g, (found) => (found === ',' ? ' ' : found));

function parse(text: string, file: string, first: number): Json {
  try {
    return JSON.parse(text) as Json;
  } catch (cause) {
    const other = withoutTrailingCommas(text);
    if (other !== text) return parse(other, file, first);
    const message = cause instanceof Error ? cause.message : String(cause);
    const position = /position (\d+)/.exec(message)?.[1];
    const before = position === undefined ? text.trimEnd() : text.slice(0, Number(position));
    const line = first + (before.match(/\n/g)?.length ?? 0);
    throw malformed(file, line, `JSON (${message.replace(/ in JSON at position.*$| \(line.*$| at position.*$/, '')})`);
  }
}
