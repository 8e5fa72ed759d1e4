/** Decides which entries of a waterfall share a row. */
import { groupBy } from '../../harness/core/util/groups.ts';
import type { Entry } from './entries.ts';

/**
 * From the most detailed. What shares a row:
 *
 * - `series`: entries with the same result that follow each other or overlap
 * - `between-faults`: those with the same result, until a fault begins or ends
 * - `alike`: all with the same result
 * - `sort`: all with the same outcome, even if their values differ
 */
export const foldings = ['none', 'series', 'between-faults', 'alike', 'sort'] as const;
export type Folding = (typeof foldings)[number];
export type Group = readonly [Entry, ...Entry[]];

/** A pause of this share of the whole time ends a series. */
const longPause = 0.3;

export function fold(entries: readonly Entry[], folding: Folding): readonly Group[] {
  if (folding === 'series') return seriesOf(entries);
  const changes = entries.filter(({ kind }) => kind === 'fault').flatMap(({ from, to }) => [from, to]);
  const stages = stagesOf(entries);
  const groups = groupBy(entries, (entry): Entry | string => {
    if (folding === 'none' || entry.isSingle) return entry;
    const phase = folding === 'between-faults' ? changes.filter((at) => at <= entry.from).length : 0;
    const likeness = folding === 'sort' ? [entry.sort, entry.outcome, resultsBelow(entry)] : likenessOf(entry);
    return [stages.get(entry), phase, likeness, entry.isWrong].join();
  });
  return [...groups.values()];
}

/**
 * A new stage begins when the dependency answers a later operation differently. No row spans two stages, or failures with successes
 * between them would read as failures in a row.
 */
function stagesOf(entries: readonly Entry[]): ReadonlyMap<Entry, number> {
  const callers = entries.filter(({ kind, children = [] }) => kind === 'operation' && children.length > 0);
  let stage = 0;
  return new Map(
    callers.map((entry, position) => {
      const before = callers[position - 1] ?? entry;
      if (before.to <= entry.from && resultsBelow(before) !== resultsBelow(entry)) stage++;
      return [entry, stage];
    }),
  );
}

/** Entries that are alike, and follow each other or overlap. */
function seriesOf(entries: readonly Entry[]): Group[] {
  const maxPause = longPause * ((entries.at(-1)?.to ?? 0) - (entries[0]?.from ?? 0));
  const all: [Entry, ...Entry[]][] = [];
  const latest = new Map<unknown, Entry[]>();
  for (const [position, entry] of entries.entries()) {
    const likeness = entry.isSingle ? entry : likenessOf(entry);
    const series = latest.get(likeness) ?? [];
    const last = series.at(-1);
    const pause = entry.from - (last?.to ?? -Infinity);
    const overlaps = pause < 0;
    const followsDirectly = last === entries[position - 1] && pause <= maxPause;
    if (overlaps || followsDirectly) {
      series.push(entry);
    } else {
      const next: [Entry] = [entry];
      all.push(next);
      latest.set(likeness, next);
    }
  }
  return all;
}

/** If too many of a series are the violation, its last one is no more wrong than the others. */
export function withWholeSeriesWrong(entries: readonly Entry[]): Entry[] {
  const wrong = new Set(seriesOf(entries).flatMap((series) => (series.some(({ isWrong }) => isWrong) ? series : [])));
  return entries.map((entry) => ({ ...entry, isWrong: wrong.has(entry) }));
}

const likenessOf = (entry: Entry): string =>
  entry.result === undefined ? entry.text : [entry.sort, entry.result, resultsBelow(entry)].join();

const resultsBelow = ({ children = [] }: Entry): string =>
  [...new Set(children.map(({ result }) => result))].sort().join();
