/** Finds any of many values in one pass. A regular expression would have to be compiled again for each new value. */
import { isOrdinary, type Replacer } from './classify.ts';
import { findInDecoded, type Span } from './percent-encoding.ts';

export interface ValueSet {
  /** Returns whether the value was added. */
  add(value: string): boolean;
  /** Replaces each value, also if it is percent-encoded, and the start of one that was cut off with `…`. The longest match wins. */
  replace(text: string, replacer: Replacer): string;
}

/** Shorter values are masked only next to their names. */
const minLength = 3;
/** Shorter values are found only as whole words, so that the password `abc` does not mangle other text. */
const minSubstringLength = 8;
/** Limits the memory if every request has a secret of its own. Later ones are still masked by their names. */
const maxValues = 100_000;
/** A text that was cut off is compared with this many values that start alike. */
const maxAlike = 100;

export function createValueSet(): ValueSet {
  const all = new Set<string>();
  /** By a hash of the values' first characters. */
  const groups = new Map<number, { readonly lengths: Set<number>; readonly values: string[] }>();
  /** @param cutAt the position of the next `…`, or -1 */
  const lengthAt = (text: string, at: number, cutAt: number): number => {
    const group = groups.get(hashAt(text, at));
    if (group === undefined) return 0;
    const start = cutAt - at >= minLength ? text.slice(at, cutAt) : undefined;
    let longest = start !== undefined && group.values.some((value) => value.startsWith(start)) ? start.length : 0;
    for (const length of group.lengths) {
      const value = text.slice(at, at + length);
      if (value.length > longest && all.has(value) && standsAlone(value, text, at)) longest = value.length;
    }
    return longest;
  };
  function find(text: string): Span[] {
    const spans: Span[] = [];
    let cutAt = text.indexOf('…');
    for (let at = 0; at + minLength <= text.length; at++) {
      if (cutAt >= 0 && cutAt < at) cutAt = text.indexOf('…', at);
      const length = lengthAt(text, at, cutAt);
      if (length === 0) continue;
      spans.push({ from: at, to: at + length });
      at += length - 1;
    }
    return spans;
  }
  return {
    add(value) {
      if (value.length < minLength || all.size >= maxValues || all.has(value)) return false;
      all.add(value);
      const group = groups.get(hashAt(value, 0)) ?? { lengths: new Set(), values: [] };
      groups.set(hashAt(value, 0), group);
      group.lengths.add(value.length);
      if (group.values.length < maxAlike) group.values.push(value);
      return true;
    },
    replace(text, replacer) {
      if (all.size === 0) return text;
      const spans = [...find(text), ...(text.includes('%') ? findInDecoded(text, find) : [])];
      let [result, copied] = ['', 0];
      for (const { from, to } of spans.sort((a, b) => a.from - b.from || b.to - a.to)) {
        if (to <= copied) continue;
        const start = Math.max(from, copied);
        result += text.slice(copied, start) + replacer(text.slice(start, to));
        copied = to;
      }
      return result + text.slice(copied);
    },
  };
}

const hashAt = (text: string, at: number): number =>
  (text.charCodeAt(at) << 14) ^ (text.charCodeAt(at + 1) << 7) ^ text.charCodeAt(at + 2);

/** The password `order` is not found in `orders` or `order-18`. */
function standsAlone(value: string, text: string, at: number): boolean {
  const neighbours = text.charAt(at - 1) + text.charAt(at + value.length);
  if (isOrdinary(value)) return !/[\w-]/.test(neighbours);
  return value.length >= minSubstringLength || !/[A-Za-z\d]/.test(neighbours);
}
