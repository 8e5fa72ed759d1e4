/** Classifies what the user's actions, reads and checks throw, and finds the line that threw it. */
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { truncate } from '../core/measure/format.ts';
import { errorMessage } from '../core/util/errors.ts';
import { framesOf, sourceOf } from '../core/util/stack.ts';

/** The library's code: `harness/` in the sources, and all of `dist/` in the package. */
const ownFolder = fileURLToPath(new URL(import.meta.url.endsWith('.ts') ? '..' : '../..', import.meta.url));

const isOwn = (place: string): boolean => place.startsWith(ownFolder) && !place.includes('.test.');
const isLibrary = (place: string): boolean => /[\\/]node_modules[\\/]/.test(place);

/** The `file:line` of each stack frame outside Node.js and pitchpole, innermost first. */
function placesOf(error: unknown): readonly string[] {
  return framesOf(error)
    .flatMap((frame) => sourceOf(frame) ?? [])
    .map(({ file, line }) => `${file.startsWith('file:') ? fileURLToPath(file) : file}:${line}`)
    .filter((place) => !isOwn(place));
}

/** Recognizes `node:assert`, Chai and Vitest by the name, and Jest and Playwright by `matcherResult`. */
export const isAssertion = (error: unknown): boolean =>
  Object(error).name === 'AssertionError' || 'matcherResult' in Object(error);

/** `fetch` reports a network error as a TypeError with a cause, and a driver may throw anything when its connection breaks. */
export const isProgrammingError = (error: unknown): boolean =>
  ['ReferenceError', 'TypeError', 'RangeError'].includes(Object(error).name) &&
  Object(error).cause === undefined &&
  !isLibrary(placesOf(error)[0] ?? '');

/** The error in one line, followed by the user's file and line. */
export function describeThrown(error: unknown): string {
  const text = isAssertion(error) ? errorMessage(error) : String(error);
  const line = truncate(stripVTControlCharacters(text).replace(/\s+/g, ' ').trim(), 300).replace(/\.$/, '');
  const place = placesOf(error).find((frame) => !isLibrary(frame));
  return place === undefined ? line : `${line} (${relative('.', place)})`;
}
