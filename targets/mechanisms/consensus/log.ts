/** The in-memory log: the entries after a base index that a snapshot covers. Indices start at 1. */
import type { Entry } from './messages.ts';

export interface Log {
  /** Index and term of the last compacted entry, or 0. */
  readonly base: number;
  readonly baseTerm: number;
  readonly last: number;
  readonly lastTerm: number;
  at(index: number): Entry | undefined;
  /** Returns undefined below the base or past the end. */
  termAt(index: number): number | undefined;
  /** The first index of each term in the log. A live view that callers must not modify. */
  readonly terms: readonly (readonly [from: number, term: number])[];
  /** Incremented on every change. */
  readonly changes: number;
  push(entry: Entry): void;
  /** Removes the entry at `from` and all later ones. */
  cut(from: number): void;
  /** Removes all entries up to and including `index`, which must be in the log. */
  compact(index: number): void;
  /** Empties the log and restarts it after a snapshot. */
  reset(base: number, baseTerm: number): void;
  /** Up to `limit` entries starting at `from`. A batch never crosses a term boundary. */
  batch(from: number, limit: number): readonly Entry[];
  /** The first uncompacted entry with the same term as the entry at `index`. */
  firstOfTerm(index: number): number;
  /** The last entry of `term`, or 0. */
  lastOfTerm(term: number): number;
}

export function createLog(base = 0, baseTerm = 0, entries: Entry[] = []): Log {
  const terms: [from: number, term: number][] = [];
  const begin = ({ index, term }: Entry): void => {
    if (terms[terms.length - 1]?.[1] !== term) terms.push([index, term]);
  };
  for (const entry of entries) begin(entry);
  /** Updates the derived fields. They are not getters because they are read many times per entry. */
  const refresh = (): void => {
    log.changes++;
    log.last = log.base + entries.length;
    log.lastTerm = entries[entries.length - 1]?.term ?? log.baseTerm;
  };
  const log = {
    base,
    baseTerm,
    terms,
    last: base,
    lastTerm: baseTerm,
    changes: 0,
    at: (index: number) => entries[index - log.base - 1],
    termAt: (index: number) => (index === log.base ? log.baseTerm : entries[index - log.base - 1]?.term),
    push(entry: Entry) {
      entries.push(entry);
      begin(entry);
      log.changes++;
      log.last++;
      log.lastTerm = entry.term;
    },
    cut(from: number) {
      entries.length = Math.max(0, from - log.base - 1);
      while ((terms.at(-1)?.[0] ?? 0) >= from) terms.pop();
      refresh();
    },
    compact(index: number) {
      if (index <= log.base) return;
      const term = log.termAt(index);
      if (term === undefined) throw new Error(`cannot compact to ${index}: the log ends at ${log.last}`);
      entries.splice(0, index - log.base);
      log.base = index;
      log.baseTerm = term;
      while ((terms[1]?.[0] ?? Number.POSITIVE_INFINITY) <= index + 1) terms.shift();
      if (entries.length === 0) terms.length = 0;
      else (terms[0] as [number, number])[0] = Math.max(index + 1, (terms[0] as [number, number])[0]);
      refresh();
    },
    reset(index: number, term: number) {
      entries.length = 0;
      terms.length = 0;
      log.base = index;
      log.baseTerm = term;
      refresh();
    },
    batch(from: number, limit: number) {
      const start = from - log.base - 1;
      const term = entries[start]?.term;
      let end = start;
      while (end < entries.length && end - start < limit && (entries[end] as Entry).term === term) end++;
      return entries.slice(start, end);
    },
    firstOfTerm(index: number) {
      const term = log.termAt(index);
      let first = index;
      while (first > log.base + 1 && log.termAt(first - 1) === term) first--;
      return first;
    },
    lastOfTerm(term: number) {
      for (let index = log.last; index >= log.base; index--) if (log.termAt(index) === term) return index;
      return 0;
    },
  };
  refresh();
  return log;
}
