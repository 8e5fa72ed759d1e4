/** Puts the counts of a search into words. */

import { formatCount } from '../measure/format.ts';
import { groupsOf } from '../util/groups.ts';
import { type CountedItems, type Heading, itemsUnder, type SearchCounts, type SearchCoverage } from './coverage.ts';

interface Labels<Item extends string> {
  /** Headings with the same title are listed together. */
  readonly title: string;
  /** Stands between a count and an item, as in "3 of single faults". A table leaves it out. */
  readonly prefix?: string;
  /** Default: the item itself. */
  readonly items?: Readonly<Partial<Record<Item, string>>>;
  readonly isCode?: true;
}

const labels: { readonly [Name in Heading]: Labels<CountedItems[Name]> } = {
  operations: { title: 'operations', items: { failed: 'did not' } },
  rounds: { title: 'rounds', prefix: 'of ' },
  moves: { title: 'moves' },
  members: { title: 'moves', items: { new: 'new member' } },
  triggers: { title: 'triggers' },
  auditsAt: { title: 'audits', prefix: 'of ' },
  audits: {
    title: 'audits',
    prefix: 'of ',
    items: {
      progressWithoutLeader: 'progress without a leader',
      caughtUp: 'a damaged node that caught up',
      notCaughtUp: 'a damaged node that did not catch up',
      notLeading: 'a node that did not take the lead, left out',
    },
  },
  watches: { title: 'watches', items: { withEvents: 'with events', silent: 'without events' } },
  upgrades: {
    title: 'upgrades',
    items: {
      complete: 'of all nodes',
      partial: 'of only the nodes that may be stopped',
      rolledBack: 'rolled back at a node',
    },
  },
  floods: { title: 'floods', items: { cutShort: 'cut short' } },
  stepsBegun: { title: 'steps begun' },
  stepsUnfired: { title: 'steps whose trigger did not fire' },
  stepsUnmade: { title: 'steps whose move was not made' },
  faults: { title: 'faults' },
  skippedFaults: { title: 'not possible' },
  hooks: { title: 'hooks', isCode: true },
  failedHooks: { title: 'hooks', items: { all: 'without success' } },
  crashSites: { title: 'crash sites', items: { tracedLate: 'starts traced late' } },
  seen: { title: 'seen', items: { leaderChanges: 'leader changes' } },
  effects: { title: 'seen' },
  assertions: { title: 'trials that reached an assertion' },
};

export interface LabelledCount {
  readonly heading: Heading;
  readonly title: string;
  readonly prefix: string;
  readonly label: string;
  readonly count: number;
}

/** @param headings Default: all */
export function labelledCounts(counts: SearchCounts, headings = Object.keys(labels) as Heading[]): LabelledCount[] {
  return headings.flatMap((heading) => {
    const { title, prefix = '', items = {}, isCode }: Labels<string> = labels[heading];
    return Object.entries(itemsUnder(counts, heading)).map(([item, count]) => {
      const plain = isCode ? `\`${item}\`` : item;
      return { heading, title, prefix, label: Object.hasOwn(items, item) ? String(items[item]) : plain, count };
    });
  });
}

/** A program may have thousands of assertions. */
const maxItems = 40;

/** "rounds: 3 of single faults; faults: 2 kill, 1 pause" */
export const describeCoverage = (coverage: SearchCoverage): string =>
  [...describeCounts(coverage), ...coverage.remarks].join('; ');

/** One clause for each title. */
export function describeCounts({ counts }: SearchCoverage): string[] {
  return groupsOf(labelledCounts(counts), ({ title }) => title).map((same) => {
    const list = same.flatMap(({ prefix, label, count }) =>
      count > 0 ? `${formatCount(count)} ${prefix}${label}` : [],
    );
    if (list.length > maxItems) list.splice(maxItems, list.length, `and ${formatCount(list.length - maxItems)} more`);
    const missing = same.filter(({ count }) => count === 0).map(({ prefix, label }) => `${prefix}${label}`);
    if (missing.length > 0) list.push(`0 ${missing.join('/')}`);
    return `${same[0].title}: ${list.join(', ')}`;
  });
}
