/** What a search has covered, as totals, curves and tables. A run without `--search` has only its own history to tell that. */

import { describeNemesis } from '../../harness/core/costs/labels.ts';
import { describeExemptions } from '../../harness/core/exemptions/exemptions.ts';
import { episodesOf } from '../../harness/core/measure/episodes.ts';
import { formatCount, formatLongDuration, percent } from '../../harness/core/measure/format.ts';
import { isOk } from '../../harness/core/measure/outcomes.ts';
import { injectedFaults } from '../../harness/core/measure/phases.ts';
import { hookFault } from '../../harness/core/model/steps.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import { labelledCounts } from '../../harness/core/search/count-labels.ts';
import {
  addCoverage,
  type Counts,
  type Heading,
  type SearchCounts,
  type SearchCoverage,
  searchCoverageOf,
} from '../../harness/core/search/coverage.ts';
import type { ProgramCode } from '../../harness/core/search/reached-code.ts';
import { describeCauses, partsOf } from '../../harness/core/search/time-spent.ts';
import { type GrowthSample, noTrials } from '../../harness/core/search/trials.ts';
import { coverageOfAssertions } from '../../harness/core/self-checks/verdicts.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { seedText } from '../../harness/core/util/random.ts';
import type { Finding, TestResult } from '../../targets/catalogue/results.ts';
import { worstTrials } from '../model.ts';
import { codeOf } from '../reached-code.ts';
import { durationText, sentence } from '../text.ts';

export interface CoveragePage {
  readonly title: string;
  readonly totals: readonly (readonly [name: string, value: string])[];
  /** What the time of the plots is. */
  readonly clock: string;
  readonly plots: readonly Plot[];
  readonly tables: readonly CountTable[];
  /** With a table for each activity. The summary is empty if no site was seen. */
  readonly sites: { readonly summary: string; readonly tables: readonly CountTable[] };
  readonly code: readonly ProgramCode[];
  /** Where the CPU time went, and a sentence for each poll or driver that took much of it. Only of a search in the simulator. */
  readonly time: { readonly table: CountTable; readonly causes: readonly string[] } | undefined;
  /** What was checked and measured. */
  readonly remarks: readonly string[];
}

export interface Plot {
  readonly title: string;
  /** One for each shard. */
  readonly curves: readonly (readonly Point[])[];
}

export type Point = readonly [at: Nanos, count: number];

export interface CountTable {
  readonly title: string;
  readonly rows: readonly (readonly [name: string, count: number, about?: string | undefined])[];
}

const pointsOfRun = 48;

export function coveragePage(finding: Finding, result: TestResult): CoveragePage {
  const { search, shown, tried } = result;
  const history = shown?.history;
  const { counts, sites = {} } = coverageOf(result);
  const { operations = {}, seen: _seen, effects: _effects, crashSites: _crashSites, ...others } = counts;
  const { succeeded = 0, failed = 0 } = operations;
  const length = search?.simulated ?? history?.endedAt ?? 0;
  const subject = search ? 'the search' : `the run${tried > 1 ? ` with seed ${seedText(shown?.seed ?? 0)}` : ''}`;
  const shards = search?.growth?.length ?? 0;
  const plots = search ? plotsOfSearch(search.growth ?? []) : history ? plotsOfRun(history) : [];
  const describe = (heading: Heading, item: string): string | undefined => {
    if (heading === 'faults') return describeNemesis(item);
    return heading === 'moves' ? result.test.scenario?.steps?.moveDescriptions?.[item] : undefined;
  };
  // The index has the same figures.
  const {
    milliseconds,
    operations: all,
    faults,
  } = search ? { ...result, ...finding } : (shown ?? { ...result, ...finding });
  return {
    title: `What ${subject} covered`,
    totals: [
      ['real time', durationText(milliseconds * 1e6)],
      [finding.world === 'sim' ? 'simulated time' : 'time of the histories', roundedText(length)],
      ['operations', formatCount(all)],
      ['of the load succeeded', percent(succeeded / Math.max(1, succeeded + failed))],
      ['faults injected', formatCount(faults)],
      ...labelledCounts(counts, ['seen', 'effects']).map(({ label, count }) => [label, formatCount(count)] as const),
    ],
    clock: search
      ? `Over real time${shards > 1 ? `, with a line for each of ${shards} shards` : ''}.`
      : "Over the run's time.",
    plots: plots.filter(({ curves }) =>
      curves.some((curve) => curve.length > 2 && curve.some(([, count]) => count > 0)),
    ),
    tables: groupsOf(labelledCounts(others), ({ title }) => title).map((same) =>
      tableOf(
        same[0].title,
        same.map(({ heading, label, count }) => [label, count, describe(heading, label)]),
      ),
    ),
    sites: { summary: siteSummary(counts, search !== undefined, sites), tables: siteTables(sites) },
    code: codeOf(finding),
    time: search?.time && {
      table: tableOf('milliseconds of CPU time', partsOf(search.time)),
      causes: describeCauses(search.time).map(sentence),
    },
    remarks: checksOf(finding, result),
  };
}

export function coverageOf({ search, shown }: TestResult): SearchCoverage {
  const history = shown?.history;
  if (search !== undefined || history === undefined) return search?.coverage ?? noTrials.coverage;
  return addCoverage(searchCoverageOf(history) ?? noTrials.coverage, coverageOfAssertions(history));
}

const roundedText = (length: Nanos): string =>
  length < 3600e9 ? durationText(length) : formatLongDuration(Math.round(length / 60e9) * 60e9);

const tableOf = (title: string, rows: CountTable['rows']): CountTable => ({
  title: sentence(title).slice(0, -1),
  rows: rows.toSorted((a, b) => b[1] - a[1]),
});

function siteSummary(counts: SearchCounts, isSum: boolean, sites: Counts): string {
  const parts = labelledCounts(counts, ['crashSites']).map(({ label, count }) => `${formatCount(count)} ${label}`);
  if (parts.length === 0) return '';
  const tables =
    Object.keys(sites).length > 0 ? ' The tables say how often each was waited for, whether or not it came.' : '';
  return `${parts.join(', ')}${isSum ? ', counted once for each trial' : ''}.${tables}`;
}

function siteTables(sites: Counts): CountTable[] {
  const all = Object.entries(sites).map(([key, count]) => {
    const [activity = '', name = ''] = JSON.parse(key) as string[];
    return { activity, row: [name, count] as const };
  });
  return groupsOf(all, ({ activity }) => activity)
    .map((same) =>
      tableOf(
        same[0].activity,
        same.map(({ row }) => row),
      ),
    )
    .sort((a, b) => b.rows.length - a.rows.length);
}

function plotsOfSearch(shards: readonly (readonly GrowthSample[])[]): Plot[] {
  const plot = (title: string, field: keyof GrowthSample): Plot => ({
    title,
    curves: shards.map((samples) => [
      [0, 0],
      ...samples.map((one): Point => [one.milliseconds * 1e6, one[field] ?? 0]),
    ]),
  });
  return [plot('Trials', 'trials'), plot('Distinct crash sites', 'sites'), plot('Functions reached', 'functions')];
}

function plotsOfRun(history: History): Plot[] {
  const moments = Array.from({ length: pointsOfRun + 1 }, (_, step) => (history.endedAt * step) / pointsOfRun);
  const plot = (title: string, times: readonly Nanos[]): Plot => ({
    title,
    curves: [moments.map((moment) => [moment, times.filter((at) => at <= moment).length])],
  });
  const faults = injectedFaults(history).filter(({ nemesis }) => nemesis !== hookFault);
  return [
    plot(
      'Rounds',
      episodesOf(history).map(({ from }) => from),
    ),
    plot(
      'Faults',
      faults.map(({ from }) => from),
    ),
    plot(
      'Successful operations',
      history.operations.filter(isOk).map(({ calledAt }) => calledAt),
    ),
  ];
}

function checksOf(finding: Finding, { shown, exemptions }: TestResult): string[] {
  // One that had nothing to check in this run has checked the others.
  const checkers = (shown?.verdicts ?? []).filter(({ checker }) => checker !== 'situation');
  return [
    ...(checkers.length === 0 ? [] : [`Checkers: ${checkers.map(({ checker }) => `\`${checker}\``).join(', ')}.`]),
    ...worstTrials(finding),
    ...(exemptions === undefined ? [] : [`Not reported, because of an exemption: ${describeExemptions(exemptions)}.`]),
  ];
}
