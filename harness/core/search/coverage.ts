/** What a search has tried. One short trial tries little, so the trials of a search are added up before anything is called untested. */

import { formatCount } from '../measure/format.ts';
import type { History, Tried } from '../model/types.ts';
import type { Witness } from '../test/witnesses.ts';
import { defined } from '../util/defined.ts';

export type SearchCoverage = {
  /** By a heading and an item, such as `{ faults: { kill: 3 } }`. */
  readonly counts: Readonly<Record<string, Counts>>;
  /**
   * Whether each goal was reached. The key is the message for a miss, such as "no read reached n2". A missed goal makes
   * a pass partial.
   */
  readonly goals: Readonly<Record<string, boolean>>;
  /** Phrases for the summary that say what was not tested because the service does not promise it. */
  readonly remarks: readonly string[];
  /** How often each crash site was waited for, by its activity and name. */
  readonly sites?: Counts;
};

type Counts = Readonly<Record<string, number>>;

export function triedIn({ counts, sites }: SearchCoverage, witnesses: readonly Witness[]): Tried {
  const { rounds, moves, hooks } = counts;
  const seen = witnesses.filter(({ isOfSearch, seen }) => isOfSearch && seen > 0).map(({ id, seen }) => [id, seen]);
  return defined({ rounds, moves, hooks, sites, witnesses: Object.fromEntries(seen) });
}

/** The note that ends the rounds of a run. Data: a `SearchCoverage`. */
export const coverageNote = 'search-coverage';

export const searchCoverageOf = ({ events }: Pick<History, 'events'>): SearchCoverage | undefined =>
  events.findLast(({ name }) => name === coverageNote)?.data as SearchCoverage | undefined;

export const addCoverage = (a: SearchCoverage, b: SearchCoverage): SearchCoverage => ({
  counts: merge(a.counts, b.counts, addCounts),
  goals: merge(a.goals, b.goals, (one, other) => one || other),
  remarks: [...new Set([...a.remarks, ...b.remarks])],
  ...((a.sites ?? b.sites) && { sites: addCounts(a.sites ?? {}, b.sites ?? {}) }),
});

const addCounts = (some: Counts, others: Counts): Counts => merge(some, others, (one, other) => one + other);

export const missedGoals = ({ goals }: SearchCoverage): string[] => Object.keys(goals).filter((goal) => !goals[goal]);

/** A program may have thousands of assertions. */
const maxItems = 40;

/** "rounds: 3 of single faults; faults: 2 kill, 1 pause" */
export const describeCoverage = (coverage: SearchCoverage): string =>
  [...describeCounts(coverage), ...coverage.remarks].join('; ');

/** One clause for each heading. */
export function describeCounts({ counts }: SearchCoverage): string[] {
  return Object.entries(counts).flatMap(([heading, items]) => {
    const list = Object.entries(items).flatMap(([item, count]) => (count > 0 ? `${formatCount(count)} ${item}` : []));
    if (list.length > maxItems) list.splice(maxItems, list.length, `and ${formatCount(list.length - maxItems)} more`);
    const missing = Object.keys(items).filter((item) => items[item] === 0);
    if (missing.length > 0) list.push(`0 ${missing.join('/')}`);
    return list.length === 0 ? [] : `${heading}: ${list.join(', ')}`;
  });
}

function merge<Value>(
  some: Readonly<Record<string, Value>>,
  others: Readonly<Record<string, Value>>,
  add: (one: Value, other: Value) => Value,
): Record<string, Value> {
  const sum = { ...some };
  for (const [key, value] of Object.entries(others)) {
    const earlier = sum[key];
    sum[key] = earlier === undefined ? value : add(earlier, value);
  }
  return sum;
}
