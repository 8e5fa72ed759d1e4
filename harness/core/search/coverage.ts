/** What a search has tried. One short trial tries little, so the trials of a search are added up before anything is called untested. */

import type { History, Tried } from '../model/types.ts';
import { addWitnesses, type Witness } from '../test/witnesses.ts';
import { defined } from '../util/defined.ts';

/** The items that are counted under each heading. `count-labels.ts` puts them into words. */
export interface CountedItems {
  operations: 'succeeded' | 'failed';
  /** By kind. */
  rounds: string;
  moves: string;
  /** By name, or `missed` for those that did not come. */
  triggers: string;
  audits: 'progress' | 'progressWithoutLeader' | 'caughtUp' | 'notCaughtUp' | 'notLeading';
  /** By node. */
  auditsAt: string;
  watches: 'withEvents' | 'silent';
  /** `partial` has reached every node that the promises let the search stop. */
  upgrades: 'complete' | 'partial' | 'rolledBack';
  members: 'new';
  floods: 'complete' | 'cutShort';
  /** These two by nemesis. */
  faults: string;
  skippedFaults: string;
  /** By the action of the hook. */
  hooks: string;
  failedHooks: 'all';
  crashSites: 'tried' | 'seen' | 'tracedLate';
  seen: 'leaderChanges';
  /** By the name that a move gives its effect. */
  effects: string;
  /** These three by the place of a step in its file, such as `line 7`. */
  stepsBegun: string;
  stepsUnfired: string;
  stepsUnmade: string;
  /** The trials that reached each assertion. */
  assertions: string;
}

export type Heading = keyof CountedItems;

export type SearchCounts = { readonly [Name in Heading]?: CountsOf<CountedItems[Name]> };

type CountsOf<Item extends string> = string extends Item ? Counts : { readonly [Name in Item]?: number };

export type SearchCoverage = {
  readonly counts: SearchCounts;
  /** They add up like witnesses, but a missed goal only makes a pass partial. */
  readonly goals: readonly Witness[];
  /** Phrases for the summary that say what was not tested because the service does not promise it. */
  readonly remarks: readonly string[];
  /** How often each crash site was waited for, by its activity and name. */
  readonly sites?: Counts;
  /** How many rounds had each situation (`workloads/search/draw/situations.ts`). */
  readonly situations?: Counts;
};

export type Counts = Readonly<Record<string, number>>;

export const itemsUnder = (counts: SearchCounts, heading: Heading): Counts => (counts[heading] ?? {}) as Counts;

export function triedIn({ counts, sites, situations }: SearchCoverage, witnesses: readonly Witness[]): Tried {
  const { rounds, moves, hooks } = counts as Partial<Record<Heading, Counts>>;
  const seen = witnesses.filter(({ isOfSearch, seen }) => isOfSearch && seen > 0).map(({ id, seen }) => [id, seen]);
  return defined({ rounds, situations, moves, hooks, sites, witnesses: Object.fromEntries(seen) });
}

/** The note that ends the rounds of a run. Data: a `SearchCoverage`. */
export const coverageNote = 'search-coverage';

export const searchCoverageOf = ({ events }: Pick<History, 'events'>): SearchCoverage | undefined =>
  events.findLast(({ name }) => name === coverageNote)?.data as SearchCoverage | undefined;

export const addCoverage = (a: SearchCoverage, b: SearchCoverage): SearchCoverage => ({
  counts: merge(a.counts as Record<Heading, Counts>, b.counts as Record<Heading, Counts>, addCounts),
  goals: addWitnesses([...a.goals, ...b.goals]),
  remarks: [...new Set([...a.remarks, ...b.remarks])],
  ...((a.sites ?? b.sites) && { sites: addCounts(a.sites ?? {}, b.sites ?? {}) }),
  ...((a.situations ?? b.situations) && { situations: addCounts(a.situations ?? {}, b.situations ?? {}) }),
});

export const addCounts = (some: Counts, others: Counts): Counts => merge(some, others, (one, other) => one + other);

export const missedGoals = ({ goals }: SearchCoverage): string[] =>
  goals.filter(({ seen }) => seen === 0).map(({ lack }) => lack);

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
