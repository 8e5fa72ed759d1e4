/**
 * Runs the two tests of a flaw together: searches for a seed on which the buggy variant fails, and shows the fixed variant on the
 * same seed beside it.
 */
import { defined } from '../../core/util/defined.ts';
import type { VariantName } from '../../run/run-config.ts';
import { chooseShown, type ExamineOptions, type Runner, type SearchingRunner } from '../examine.ts';
import { allPassed, bestOf, noneVerified, noSearch, verifiedOf } from '../results/runs.ts';
import type { TestRuns } from '../results/test-result.ts';
import { planResolution, resolvedBy } from './resolutions.ts';

/** @throws HarnessError if no run is possible: an override is invalid, or the world is not available. */
export async function examinePair(
  runners: { readonly buggy: SearchingRunner; readonly fixed: Runner },
  wanted: 'both' | VariantName,
  { pattern, share, signal, errors, known }: ExamineOptions,
): Promise<TestRuns> {
  const search = wanted !== 'fixed' && share.isHome ? runners.buggy.search() : Promise.resolve(noSearch);
  // The search's error is reported through `search` itself.
  const firstSeed = search.then(
    (searched) => bestOf(searched)?.seed,
    () => undefined,
  );
  const [searched, verified] = await Promise.all([
    search,
    wanted === 'flawed' ? noneVerified : runners.fixed.verify(firstSeed),
  ]);
  const best = bestOf(searched);
  const buggy = best && ((await runners.buggy.record(best)) ?? best);
  const { shown, paired } = wanted === 'flawed' ? {} : await chooseShown(runners.fixed, verified, best, known);
  const isIllustration = allPassed(verified) && (shown === undefined || allPassed(verifiedOf(shown)));
  const shrunk = searched.found && (await runners.buggy.shrink?.(searched.found, isIllustration));
  const plan = planResolution(pattern, buggy);
  const resolved = resolvedBy(pattern, buggy, plan && (await runners.buggy.resolve(plan)));
  return {
    searched,
    verified,
    interrupted: signal.aborted,
    ...defined({ buggy, shrunk, shown, paired, resolved, error: errors[0] }),
  };
}
