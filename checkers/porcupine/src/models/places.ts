// Infers from the reads where each uniquely written string was appended. This works only if every read splits into
// written strings in exactly one way. Real clients do write the same string twice, so uniqueness is checked, not
// assumed.

export interface Written {
  times: number;
  /** If the string was written once and appears in a read: the text that precedes it. */
  before: string | undefined;
}

export interface Places {
  readonly written: ReadonlyMap<string, Written>;
  /** The longest read. */
  readonly longest: string;
}

/** Returns `undefined` if the reads cannot be split unambiguously into the written strings. */
export function placesOfUnique(written: readonly string[], seen: readonly string[]): Places | undefined {
  const places = new Map<string, Written>();
  const lengths: number[] = [];
  for (const value of written) {
    const write = places.get(value);
    if (write !== undefined) {
      write.times++;
      continue;
    }
    places.set(value, { times: 1, before: undefined });
    if (!lengths.includes(value.length)) lengths.push(value.length);
  }
  if (!isPrefixCode(places, lengths)) return undefined;

  let known = ''; // the last text that was split; a text with this prefix resumes after it
  let knownEnd = 0;
  const texts = [...seen].sort((a, b) => a.length - b.length);
  for (const text of texts) {
    if (text === known) continue;
    let at = isPrefixOf(known, text) ? knownEnd : 0;
    splitting: while (at < text.length) {
      for (const length of lengths) {
        const write = at + length > text.length ? undefined : places.get(text.slice(at, at + length));
        if (write === undefined) continue;
        // If two reads disagree on the position, keep the first. The second is then correctly not linearizable.
        if (write.times === 1) write.before ??= text.slice(0, at);
        at += length;
        continue splitting;
      }
      break; // this text was never written, which the search will detect
    }
    known = text.slice(0, at);
    knownEnd = at;
  }
  return { written: places, longest: texts.at(-1) ?? '' };
}

/** Equivalent to `whole.startsWith(part)`, but several times faster in V8. */
export function isPrefixOf(part: string, whole: string): boolean {
  return whole.slice(0, part.length) === part;
}

/** Whether no string is a prefix of another. If so, a text can be split into them in at most one way. */
function isPrefixCode(values: ReadonlyMap<string, unknown>, lengths: readonly number[]): boolean {
  if (values.has('')) return false;
  if (lengths.length < 2) return true;
  for (const value of values.keys()) {
    for (const length of lengths) if (length < value.length && values.has(value.slice(0, length))) return false;
  }
  return true;
}
