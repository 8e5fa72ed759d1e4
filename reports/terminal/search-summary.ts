/** What the terminal says about the rounds of a search or a long run: a few lines, and with `--verbose` all counts. */

import { sum } from 'es-toolkit';
import { counted, formatCount } from '../../harness/core/measure/format.ts';
import { describeCounts } from '../../harness/core/search/count-labels.ts';
import { type Heading, itemsUnder, type SearchCoverage, searchCoverageOf } from '../../harness/core/search/coverage.ts';
import { describeStepCounts } from '../../harness/core/search/step-counts.ts';
import { describeTimeSpent } from '../../harness/core/search/time-spent.ts';
import { describeTrials, inconclusiveText } from '../../harness/core/search/trials.ts';
import { leftOutBy } from '../../harness/core/test/concerns.ts';
import type { TestResult } from '../../targets/catalogue/results.ts';
import { sentence } from '../text.ts';

const maxAssertions = 3;

/** Undefined if the test played no rounds, or failed without a search. */
export function searchSummary(result: TestResult, isVerbose: boolean): string[] | undefined {
  const { search, shown, outcome } = result;
  const coverage = search?.coverage ?? (shown?.history && searchCoverageOf(shown.history));
  if (coverage?.counts.rounds === undefined || (search === undefined && outcome !== 'PASS')) return undefined;
  const opening = search === undefined ? 'no violation. The first run had' : `${describeTrials(search)}, with`;
  const gaps = leftOutBy(result);
  const ofPass = [
    ...describeStepCounts(coverage),
    ...assertionClauses(coverage),
    ...coverage.remarks,
    ...(gaps.length > 0 ? [`partial: ${gaps.join('; ')}`] : []),
  ];
  return [
    `${opening} ${totalsIn(coverage)}`,
    ...(outcome === 'PASS' ? ofPass : []),
    ...(outcome === 'FAIL' && search?.inconclusive ? [inconclusiveText(search)] : []),
    ...(isVerbose ? describeCounts(coverage) : []),
    ...(isVerbose && search?.time !== undefined ? describeTimeSpent(search.time) : []),
  ].map(sentence);
}

function totalsIn({ counts }: SearchCoverage): string {
  const sumOf = (heading: Heading): number => sum(Object.values(itemsUnder(counts, heading)));
  const leaderChanges = counts.seen?.leaderChanges;
  const sites = counts.crashSites?.tried;
  return [
    counted(sumOf('rounds'), 'round'),
    counted(sumOf('moves'), 'move'),
    ...(leaderChanges === undefined ? [] : [counted(leaderChanges, 'leader change')]),
    ...(sites === undefined ? [] : [`${counted(sites, 'crash site')} tried`]),
  ].join(', ');
}

function assertionClauses({ counts }: SearchCoverage): string[] {
  const names = Object.keys(counts.assertions ?? {});
  const more = names.length > maxAssertions ? `, and ${formatCount(names.length - maxAssertions)} more` : '';
  return names.length === 0 ? [] : [`assertions that were reached: ${names.slice(0, maxAssertions).join(', ')}${more}`];
}
