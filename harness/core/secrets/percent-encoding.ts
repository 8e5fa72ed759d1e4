/** Finds secrets in a text with any mixture of percent-encoding, because each language and each part of a URL encodes other characters. */
import { converted } from './escapes.ts';

/** Where a secret stands in a text. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** A character in UTF-8, whose `%` may itself be encoded, as in a URL inside a URL. Or an escape that was cut off, with its `…`. */
const escapedCharacter =
  /%(?:25)*[c-f][\da-f](?:%(?:25)*[89ab][\da-f]){1,3}|%(?:25)*[0-7][\da-f]|(?:%[\da-f]{0,2}){1,4}…/gi;

/** Calls `find` with the decoded text, and returns its spans as positions in `text`. */
export function findInDecoded(text: string, find: (text: string) => readonly Span[]): Span[] {
  /** For each escape, where it ends in the decoded text, and how much longer `text` is from there on. */
  const shifts: { readonly from: number; readonly by: number }[] = [];
  const decoded = text.replace(escapedCharacter, (escaped, at: number) => {
    const character = escaped.endsWith('…')
      ? '…'
      : converted(decodeURIComponent, escaped.replace(/%(25)+(?=\w\w)/g, '%'));
    const before = shifts.at(-1)?.by ?? 0;
    shifts.push({ from: at - before + character.length, by: before + escaped.length - character.length });
    return character;
  });
  if (shifts.length === 0) return [];
  let passed = 0;
  // The spans are in order, so each shift is passed once.
  function original(at: number): number {
    while ((shifts[passed]?.from ?? Number.POSITIVE_INFINITY) <= at) passed++;
    return at + (shifts[passed - 1]?.by ?? 0);
  }
  return find(decoded).map(({ from, to }) => ({ from: original(from), to: original(to) }));
}
