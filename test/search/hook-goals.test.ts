import { expect, test } from 'vitest';
import { missedGoals, type SearchCoverage, searchCoverageOf } from '../../harness/core/search/coverage.ts';
import type { Round } from '../../harness/core/search/round.ts';
import { concernsOfSteps } from '../../harness/core/search/step-counts.ts';
import { cluster, hook, play, roundOf, storeWith } from './store.fixture.ts';

const snapshots = roundOf([100, 'any', { do: 'hook', name: 'snapshot' }]);

async function coverageWith(snapshot: unknown, round: Round): Promise<SearchCoverage> {
  const { history } = await play(storeWith([], { ...cluster, hooks: { snapshot } }), round);
  return searchCoverageOf(history) as SearchCoverage;
}

test('the hook of a workload is not called untested after it has succeeded', async () => {
  const coverage = await coverageWith(hook('snapshot'), snapshots);
  expect(coverage.counts.hooks).toEqual({ '`hooks.snapshot`': 1 });
  expect(missedGoals(coverage).filter((goal) => goal.includes('hook'))).toEqual([]);
});

test('a steps file whose hook never succeeds passes only in part', async () => {
  const steps = snapshots.steps.map((step) => ({ ...step, source: { file: 'a.yaml', line: 4 } }));
  const coverage = await coverageWith(() => Promise.reject(new Error('no')), { ...snapshots, steps });
  expect(concernsOfSteps(coverage)).toEqual([
    { kind: 'not-tried', because: expect.stringContaining('never succeeded') },
  ]);
});
