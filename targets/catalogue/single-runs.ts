/** The finding of runs that no suite made, such as a replay. */

import { defined } from '../../harness/core/util/defined.ts';
import { noneVerified, verifiedOf } from '../../harness/loop/results/runs.ts';
import type { NamedTest } from './find-test.ts';
import { observedIn } from './observed.ts';
import { noSearch, searchOf } from './pairs/searched.ts';
import type { Finding, RunResult, TestResult } from './results.ts';
import { resultOf } from './test-result.ts';
import { inVariant, type VariantName } from './tests.ts';

interface SingleRuns extends NamedTest, Pick<TestResult, 'shrunk' | 'stability'> {
  /** One run of either variant or of both, on the same seed. */
  readonly runs: Partial<Readonly<Record<VariantName, RunResult>>>;
  readonly interrupted?: boolean;
}

export function findingOfRuns(single: SingleRuns): Finding {
  const { target, pattern, test, runs, shrunk, stability, interrupted = false } = single;
  const { buggy, fixed: shown } = runs;
  const { seed: baseSeed, milliseconds, history } = (buggy ?? shown) as RunResult;
  const world = history?.header.world ?? 'sim';
  const known = history?.header.changed?.known;
  const result = resultOf(
    {
      searched: buggy === undefined ? noSearch : searchOf(buggy, inVariant(test, 'buggy')),
      verified: shown === undefined ? noneVerified : verifiedOf(shown),
      interrupted,
      ...(shown && { observed: observedIn(shown) }),
      ...defined({ buggy, shrunk, shown }),
    },
    { test: inVariant(test, 'fixed'), world, baseSeed, seeds: 1, overrides: {}, guided: false, single: true, known },
  );
  const tests = [{ ...result, ...defined({ stability }) }];
  return { pattern, target: target.name, world, outcome: result.outcome, milliseconds, tests };
}
