/** The finding of runs that no suite made, such as a replay. */
import type { Finding, RunResult, TestResult } from '../../core/model/finding.ts';
import { inVariant, type VariantName } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import type { NamedTest } from '../../run/registry.ts';
import { noneVerified, noSearch, searchOf, verifiedOf } from './runs.ts';
import { resultOf } from './test-result.ts';

interface SingleRuns extends NamedTest, Pick<TestResult, 'shrunk' | 'stability'> {
  /** One run of either variant or of both, on the same seed. */
  readonly runs: Partial<Readonly<Record<VariantName, RunResult>>>;
  readonly interrupted?: boolean;
}

export function findingOfRuns(single: SingleRuns): Finding {
  const { target, pattern, test, runs, shrunk, stability, interrupted = false } = single;
  const { flawed: buggy, fixed: shown } = runs;
  const { seed: baseSeed, milliseconds, history } = (buggy ?? shown) as RunResult;
  const world = history?.header.world ?? 'sim';
  const known = history?.header.changed?.known;
  const result = resultOf(
    {
      searched: buggy === undefined ? noSearch : searchOf(buggy, inVariant(test, 'flawed')),
      verified: shown === undefined ? noneVerified : verifiedOf(shown),
      interrupted,
      ...defined({ buggy, shrunk, shown }),
    },
    { test: inVariant(test, 'fixed'), world, baseSeed, seeds: 1, overrides: {}, guided: false, single: true, known },
  );
  const tests = [{ ...result, ...defined({ stability }) }];
  return { pattern, target: target.name, world, outcome: result.outcome, milliseconds, tests };
}
