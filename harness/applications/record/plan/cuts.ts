/** Describes a value inside a text by what surrounds it, so that its counterpart can be found in another run. */
import { converted } from '#harness/core/secrets/escapes';
import { type BetweenOptions, betweenIn, wordIndexesOf } from '#harness/service/actions/values';
import { isSmallNumber, looksGenerated, nounOf, slugOf, wordsOf } from './hints.ts';
import type { Cut, Slot } from './model.ts';

const maxStartLength = 80;
/** How far a name may be from a value in the same row of a list. */
const maxRowLength = 3000;
const maxOccurrences = 3;

const maxCaptionDistance = 30;

export const optionsOf = ({ near, isLast }: Partial<Cut>, nameOf: (slot: Slot) => string): BetweenOptions =>
  near ? { [near.side]: nameOf(near.name) } : { ...(isLast && { last: true }) };

/** A text that the client chose, where the answer shows it. */
interface Shown {
  readonly name: Slot;
  readonly at: number;
}

/**
 * @param names the texts that the client has chosen
 * @param field what the request calls the value. A page has `1` in many places, so those with this label come first.
 */
export function cutsFor(value: string, text: string, names: readonly Slot[], field: string): Cut[] {
  const written = text.includes(value) ? value : converted(encodeURIComponent, value);
  const all = wordIndexesOf(written, text);
  if (all.length === 0) return [];
  const nameOf = (label: string): string | undefined => nounOf(label) ?? wordsOf(label).at(-1);
  const isLabelled = (label: string): boolean => nameOf(label) === nameOf(field) || label.endsWith(`/${field}/`);
  const labelled = all.filter((at) => isLabelled(labelAt(at, text)));
  const shown = names.flatMap((name) => wordIndexesOf(name.recorded, text).map((at) => ({ name, at })));
  const distanceOf = (at: number): number => Math.min(maxRowLength, ...shown.map((one) => Math.abs(one.at - at)));
  const cuts = (labelled.length > 0 ? labelled : all)
    .sort((a, b) => distanceOf(a) - distanceOf(b))
    .slice(0, maxOccurrences)
    .flatMap((at) => cutsAt(at, written, text, shown, startsAt(at, text, names)));
  const distinct = new Map(cuts.map((cut) => [[cut.start, cut.end, cut.isLast, cut.near?.name.recorded].join(), cut]));
  return [...distinct.values()].map((cut) => ({ ...cut, ...(written !== value && { isEncoded: true }) }));
}

function labelAt(at: number, text: string): string {
  const before = text.slice(Math.max(0, at - 40), at);
  if (!/\s(value|content)=["']?$/.test(before)) return before;
  const own = text.lastIndexOf('<', at);
  const tag = text.startsWith('<option', own) ? text.lastIndexOf('<select', at) : own;
  return /\sname=["']?([^"'\s>]+)/.exec(text.slice(tag, text.indexOf('>', tag)))?.[1] ?? before;
}

/** Those that find the value at this position in the recorded text, the most reliable first. */
function cutsAt(at: number, value: string, text: string, shown: readonly Shown[], starts: readonly string[]): Cut[] {
  const rest = text.slice(at + value.length, at + value.length + 3);
  const common = { end: value.includes(rest.charAt(0)) ? rest : rest.charAt(0), label: labelAt(at, text) };
  const fits = (start: string, how: Partial<Cut>): boolean =>
    betweenIn(
      text,
      start,
      common.end,
      optionsOf(how, ({ recorded }) => recorded),
    ) === value;
  // The links of a row differ in their words, as `trash&nonce=` and `copy&nonce=` do.
  const inLink = starts.filter((start) => /^[\w/.?&=-]{1,25}$/.test(start)).slice(-1);
  function first(how: Partial<Cut>): Cut[] {
    const start = [...(how.near?.isCaption ? ['value="'] : []), ...inLink, ...starts].find((one) => fits(one, how));
    return start === undefined ? [] : [{ ...common, start, ...how }];
  }

  const row = rowAround(at, text);
  const named = shown
    .filter((one) => one.at >= row.from && one.at < row.to)
    .sort((a, b) => Math.abs(a.at - at) - Math.abs(b.at - at))
    .filter((one, index, sorted) => sorted.findIndex(({ name }) => name === one.name) === index)
    .slice(0, 4)
    .flatMap(({ name, at: other }) => {
      const isCaption = other > at && other - at < maxCaptionDistance && text.endsWith('value="', at);
      return first({ near: { side: other < at ? 'after' : 'before', name, isCaption } });
    });
  const only = starts.find((start) => fits(start, {}) && fits(start, { isLast: true }));
  const byPosition = [...(only === undefined ? first({}) : [{ ...common, start: only }]), ...first({ isLast: true })];
  // A list may have only one row in the recording. An ID or a link belongs to its row, but a script's token to the page.
  const isInLink = /<(a|form|li|tr)\s[^<>]*$/.test(text.slice(Math.max(0, at - 500), at));
  return only === undefined || isSmallNumber(value) || isInLink ? [...named, ...byPosition] : [...byPosition, ...named];
}

/** The option or the row of a table that has this position, or else its surroundings. */
function rowAround(at: number, text: string): { readonly from: number; readonly to: number } {
  for (const tag of ['option', 'tr']) {
    const from = text.lastIndexOf(`<${tag}`, at);
    const to = text.indexOf(`</${tag}>`, from);
    if (from >= 0 && to > at) return { from, to };
  }
  return { from: at - maxRowLength, to: at + maxRowLength };
}

/**
 * Ever longer texts that end at a position, up to the first word that may differ in another run.
 *
 * @example for the 7 in `<a href="/notes/7">`: `notes/`, `href="/notes/` and `a href="/notes/`
 */
function startsAt(at: number, text: string, names: readonly Slot[]): string[] {
  const before = text.slice(Math.max(0, at - maxStartLength), at);
  const words = [...before.matchAll(/%[\dA-F]{2}|[\p{L}\d_][\p{L}\d_-]*/gu)].filter(([word]) => !word.startsWith('%'));
  const lastVarying = words.findLastIndex(
    ({ 0: word, index }) =>
      (index === 0 && at > maxStartLength) ||
      /(^|[_-])\d+([_-]|$)/.test(word) ||
      looksGenerated(word) ||
      names.some(({ recorded }) =>
        wordIndexesOf(slugOf(recorded), slugOf(before)).some(
          (start) => start < index + word.length && start + recorded.length > index,
        ),
      ),
  );
  const starts = words
    .slice(lastVarying + 1)
    .map(({ index }) => before.slice(index))
    .reverse();
  // Every field has `value="`, so that alone says nothing.
  const telling = starts.filter((start) => !/^(value|content)\W+$/.test(start));
  return telling.length > 0 ? telling : [starts[0] ?? /\W*$/.exec(before)?.[0] ?? ''];
}
