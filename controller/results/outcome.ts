/** The exit code of a suite, and the known failures that the config file accepts until a given date. */

import type { KnownFailure } from '../../harness/config.ts';
import { actionsWorkload } from '../../harness/core/measure/application.ts';
import type { Finding, KnownViolation, SuiteResult, TestResult } from '../../harness/core/model/finding.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { decideBesideKnown, hasUnacceptedDoubt } from '../../harness/core/test/decide.ts';
import { isKnown } from '../../harness/core/test/known.ts';
import { isFailure, worstOutcome } from '../../harness/core/test/outcome.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError, inconclusiveExitCode } from '../../harness/core/util/errors.ts';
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
const isPartial = (finding: Finding): boolean =>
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

export const currentDay = (): string => new Date().toISOString().slice(0, 10);

/** What is accepted of a pattern today, if anything. */
export function knownViolations(entries: readonly KnownFailure[], id: string): KnownViolation[] | undefined {
  const own = entries.filter(({ pattern, until }) => pattern === id && until >= currentDay());
  return own.length === 0 ? undefined : own.map(({ anomaly, finding }) => defined({ anomaly, finding }));
}

/**
 * Applies `knownFailures`.
 *
 * @param today such as `2026-12-31`
 * @throws HarnessError for an invalid date or an unknown pattern
 */
export function acceptance(known: readonly KnownFailure[], patterns: readonly string[], today: string) {
  for (const { pattern, until, finding, because } of known) {
    if (finding !== undefined && !because) {
      throw invalidEntry(`accepts \`${finding}\` without a reason`, 'Add `because`.');
    }
    if (!/^\d{4}-\d\d-\d\d$/.test(until) || Number.isNaN(Date.parse(until))) {
      throw invalidEntry(`has the invalid date \`${until}\` for \`${pattern}\``, 'Use a date such as 2026-12-31.');
    }
    if (!patterns.includes(pattern)) {
      throw invalidEntry(`names the unknown pattern \`${pattern}\``, 'See `pitchpole list`.');
    }
  }
  const entriesFor = ({ pattern }: Finding) => known.filter((entry) => entry.pattern === pattern.id);
  return {
    accept(finding: Finding): Finding {
      if (!isFailure(finding.outcome)) return finding;
      const unexpired = entriesFor(finding).filter(({ until }) => until >= today);
      const entries = covering(unexpired, finding);
      const [until] = entries.map((entry) => entry.until).sort();
      const because = [...new Set(entries.flatMap((entry) => entry.because ?? []))].join('; ');
      return until === undefined ? finding : { ...finding, accepted: { until, ...(because && { because }) } };
    },
    /** Messages about entries that should be updated. */
    remarks: (findings: readonly Finding[]): readonly string[] =>
      findings.flatMap((finding) => entriesFor(finding).flatMap((entry) => remarkOn(entry, finding, today) ?? [])),
  };
}

function remarkOn({ until, finding: named }: KnownFailure, finding: Finding, today: string): string | undefined {
  const { id } = finding.pattern;
  if (finding.accepted !== undefined || finding.skipped !== undefined) return undefined;
  // A test that has left something out may not have come to the failure.
  if (finding.outcome === 'PASS' && !isPartial(finding)) {
    const hasSearched = finding.tests.some(({ test }) => test.scenario.steps?.hasEpisodes);
    return hasSearched
      ? `${id} did not meet its known failure, which may be rare. Replay its history to see whether it is fixed.`
      : `${id} passes again: remove it from \`knownFailures\`.`;
  }
  if (until < today) return `The failure of ${id} was accepted until ${until}, which has passed.`;
  const reported = [...new Set(anomaliesOf(finding).flatMap((anomaly) => anomaly.id ?? []))];
  if (named === undefined || reported.length === 0 || reported.includes(named)) return undefined;
  return `\`knownFailures\` names \`${named}\`, but the findings of ${id} are: ${reported.join(', ')}.`;
}

/** The entries that accept the failure. None unless they cover all of its anomalies. Only violations are accepted. */
function covering(entries: readonly KnownFailure[], result: Finding): readonly KnownFailure[] {
  if (result.tests.some(({ outcome, failure }) => isFailure(outcome) && failure !== 'violation')) return [];
  const general = entries.find(({ anomaly, finding }) => anomaly === undefined && finding === undefined);
  if (general !== undefined) return [general];
  const found = anomaliesOf(result).map((anomaly) => entries.find((entry) => isKnown(anomaly, [entry])));
  return found.every((entry) => entry !== undefined) ? found : [];
}

const anomaliesOf = ({ tests }: Finding): readonly Pick<Anomaly, 'name' | 'id'>[] =>
  tests
    .filter(({ outcome }) => isFailure(outcome))
    .flatMap(({ shown, sweep, otherAnomalies = [] }) => [
      ...(sweep?.runs ?? [shown]).flatMap((run) => run?.verdicts ?? []).flatMap(({ anomalies }) => anomalies),
      ...otherAnomalies.map((name) => ({ name })),
    ]);

const invalidEntry = (what: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message: `\`knownFailures\` in the config file ${what}.`, hint });
