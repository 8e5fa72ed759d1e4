/** The exit code of a suite. */

import { actionsWorkload } from '../../harness/core/measure/application.ts';
import type { Finding, SuiteResult, TestResult } from '../../harness/core/model/finding.ts';
import { decideBesideKnown, hasUnacceptedDoubt } from '../../harness/core/test/decide.ts';
import { isFailure, worstOutcome } from '../../harness/core/test/outcome.ts';
import { exitCodes, inconclusiveExitCode } from '../../harness/core/util/errors.ts';
import { displayStatus } from '../../reports/model.ts';
import { partialText } from '../../reports/partial.ts';
import type { Settings } from '../options/options.ts';

/** True unless the finding is a failure that needs attention. */
export const isAcceptable = ({ outcome, accepted }: Finding): boolean => accepted !== undefined || !isFailure(outcome);

/** In order of precedence: interrupted, error, failure, inconclusive, pass. A missing shard or an untested service prevents a pass. */
export function exitCodeOfSuite(
  { findings, interrupted, missing }: SuiteResult,
  { failOn }: Pick<Settings, 'failOn'>,
): number {
  if (interrupted) return exitCodes.interrupted;
  const done = findings.map(withoutAccepted);
  const outcome = worstOutcome(done.map((finding) => finding.outcome));
  if (outcome === 'ERROR') return exitCodes.broken;
  if (outcome === 'FAIL') return 1;
  if (missing !== undefined || findings.some(({ untested }) => untested)) return inconclusiveExitCode;
  if (findings.some(hasUnacceptedDoubt)) return inconclusiveExitCode;
  if (failOn === 'partial' && findings.some(isPartial)) return inconclusiveExitCode;
  if (outcome !== 'INCONCLUSIVE') return 0;
  // One such run may have had a violation that a missing system call keeps from counting.
  if (done.some((one) => one.outcome === 'INCONCLUSIVE' && one.provenance?.linux !== undefined))
    return inconclusiveExitCode;
  const isOpen = done.some(({ target, tests }) => tests.some((result) => isUndecided(result, target)));
  return failOn !== undefined || isOpen ? inconclusiveExitCode : 0;
}

/** The other tests of a known failure's pattern still count. */
function withoutAccepted(finding: Finding): Finding {
  if (finding.accepted === undefined) return finding;
  const tests = finding.tests.filter(({ outcome }) => outcome !== 'FAIL');
  return { ...finding, tests, outcome: worstOutcome(tests.map(({ outcome }) => outcome)) };
}

/** A known failure does not accept what its test has left out. */
export const isPartial = (finding: Finding): boolean =>
  displayStatus(finding) === 'partial' ||
  partialText([finding]) !== undefined ||
  decideBesideKnown(finding).kind === 'partial';

/** If most runs were inconclusive, nothing is known. For a search or an application one is enough, because it may have met a rare bug. */
function isUndecided({ test, outcome, tried, inconclusive, buggy, search }: TestResult, target: string): boolean {
  if (outcome !== 'INCONCLUSIVE') return false;
  if (search !== undefined || test.scenario.steps?.hasEpisodes) return true;
  if (tried === 0) return (buggy?.shown?.valid ?? 'unknown') === 'unknown';
  return test.scenario.workload === actionsWorkload(target) ? inconclusive > 0 : 2 * inconclusive > tried;
}
