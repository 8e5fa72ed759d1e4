/** Until 0.13.0, the counts of a search were stored by their labels, and its goals by their messages. */
import type { Counts, Heading, SearchCoverage } from '../../core/search/coverage.ts';
import { witnessOf } from '../../core/test/witnesses.ts';

interface LabelledCoverage extends Omit<SearchCoverage, 'counts' | 'goals'> {
  readonly counts: Readonly<Record<string, Counts>>;
  readonly goals: Readonly<Record<string, boolean>>;
}

type Place = readonly [heading: Heading, item: string];

const headings = new Map<string, Heading>([
  ['not possible', 'skippedFaults'],
  ['crash sites', 'crashSites'],
  ['steps begun', 'stepsBegun'],
  ['steps whose trigger did not fire', 'stepsUnfired'],
  ['steps whose move was not made', 'stepsUnmade'],
  ['trials that reached an assertion', 'assertions'],
]);

const items = new Map<string, Place>([
  ['operations: did not', ['operations', 'failed']],
  ['moves: new member', ['members', 'new']],
  ['triggers: that did not come', ['triggers', 'missed']],
  ['audits: of progress', ['audits', 'progress']],
  ['audits: of progress without a leader', ['audits', 'progressWithoutLeader']],
  ['audits: of a damaged node that caught up', ['audits', 'caughtUp']],
  ['audits: of a damaged node that did not catch up', ['audits', 'notCaughtUp']],
  ['audits: left out, because the node did not take the lead', ['audits', 'notLeading']],
  ['watches: with events', ['watches', 'withEvents']],
  ['watches: without', ['watches', 'silent']],
  ['upgrades: of all nodes', ['upgrades', 'complete']],
  ['upgrades: rolled back at a node', ['upgrades', 'rolledBack']],
  ['floods: cut short', ['floods', 'cutShort']],
  ['hooks: that did not succeed', ['failedHooks', 'all']],
  ['crash sites: starts traced late', ['crashSites', 'tracedLate']],
  ['seen: leader changes', ['seen', 'leaderChanges']],
]);

/** @param stored a `SearchCoverage` of any release */
export function upgradeCoverage(stored: unknown): SearchCoverage {
  if (Array.isArray(Object(stored).goals)) return stored as SearchCoverage;
  const { counts: labelled = {}, goals = {}, remarks = [], ...rest }: Partial<LabelledCoverage> = Object(stored);
  const counts: Record<string, Counts> = {};
  for (const [title, ofTitle] of Object.entries(labelled)) {
    for (const [label, count] of Object.entries(ofTitle)) {
      const [heading, item] = items.get(`${title}: ${label}`) ?? placeOf(title, label);
      counts[heading] = { ...counts[heading], [item]: count };
    }
  }
  return { ...rest, counts, remarks, goals: Object.entries(goals).map(([lack, isSeen]) => witnessOf(lack, isSeen)) };
}

function placeOf(title: string, label: string): Place {
  if (title === 'rounds') return ['rounds', label.replace(/^of /, '')];
  if (title === 'audits') return ['auditsAt', label.replace(/^of /, '')];
  if (title === 'hooks') return ['hooks', label.replaceAll('`', '')];
  if (title === 'seen') return ['effects', label];
  return [headings.get(title) ?? (title as Heading), label];
}
