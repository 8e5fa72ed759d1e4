/**
 * Scans JSON text for what `JSON.parse` does not report: the line of each element, the nesting depth, and integers that
 * JavaScript would round. Such integers are quoted before parsing, because two values that round to the same number would
 * cause a wrong verdict.
 */
import type { Json } from '../../core/model/types.ts';
import { ambiguousEscape, followsStrayByte } from './decode.ts';
import { maxDepth, maxValues, operationTooLarge } from './edn-reader.ts';
import { malformed } from './pairing.ts';

export interface Surveyed {
  readonly value: Json;
  readonly line: number;
}

/**
 * Parses a file that is one JSON array, or a sequence of JSON values.
 * @throws HarnessError (`bad-input`) with the file and line.
 */
export function jsonElements(given: string, file: string): Surveyed[] {
  const text = withoutComments(given);
  const { exact, lines, starts, wrapped } = survey(text, file);
  if (wrapped) {
    const all = parse(exact, file, 1) as Json[];
    return all.map((value, at) => ({ value, line: lines[at] ?? 1 }));
  }
  if (text.slice(0, starts[0]).trim() !== '') throw malformed(file, 1, 'a JSON array or object', text.trim());
  return starts.map((start, at) => {
    const line = lines[at] ?? 1;
    const element = exact.slice(start, starts[at + 1] ?? exact.length);
    return { line, value: parse(element.replace(/,\s*$/, ''), file, line) };
  });
}

/** Blanks out `//` comments at the top of the file, which are common although JSON forbids them. */
function withoutComments(text: string): string {
  const top = /^(?:\s*\/\/[^\n]*\n)+/.exec(text)?.[0];
  return top === undefined ? text : `${top.replace(/[^\n]/g, '')}${text.slice(top.length)}`;
}

/** Throws a HarnessError for JSON that is nested deeply enough to overflow the stack of code that recurses over it. */
export function refuseDeepJson(text: string, file: string): void {
  survey(text, file);
}

interface Survey {
  /** The text, with quotes around every number that would be rounded. */
  readonly exact: string;
  /** The line of each element, and its start in `exact`. Top-level scalars outside an array are not listed. */
  readonly lines: readonly number[];
  readonly starts: readonly number[];
  /** Whether one array encloses all elements. */
  readonly wrapped: boolean;
}

const [newline, quote, backslash, comma, minus] = [10, 34, 92, 44, 45] as const;

function survey(text: string, file: string): Survey {
  const lines: number[] = [];
  const starts: number[] = [];
  const rounded: { from: number; to: number }[] = [];
  const wrapped = /^\s*\[/.test(text);
  const level = wrapped ? 1 : 0;
  let depth = 0;
  let line = 1;
  let expectsElement = true;
  let values = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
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
      for (at++; at < text.length && text.charCodeAt(at) !== quote; at++) {
        if (text.charCodeAt(at) === backslash) {
          if (followsStrayByte(text, at)) throw malformed(file, line, ambiguousEscape);
          at++;
        }
        if (text.charCodeAt(at) === newline) line++;
      }
    } else if (code === minus || (code >= 48 && code <= 57)) {
      const from = at;
      let hasExponent = false;
      for (; isNumeric(text.charCodeAt(at + 1)); at++) hasExponent ||= (text.charCodeAt(at + 1) | 32) === 101;
      if ((hasExponent || at - from >= 15) && isRounded(text.slice(from, at + 1))) rounded.push({ from, to: at + 1 });
    }
  }
  if (rounded.length === 0) return { exact: text, lines, starts, wrapped };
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
  return { exact: parts.join(''), lines, starts: moved, wrapped };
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
