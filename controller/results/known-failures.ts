/** The known failures that the config file accepts until a given date. */

import { isCrash } from '../../harness/core/exemptions/fatal-exits.ts';
import type { KnownViolation } from '../../harness/core/model/finding.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { concernsOfFinding } from '../../harness/core/test/concerns.ts';
import { isKnown } from '../../harness/core/test/known.ts';
import { isFailure } from '../../harness/core/test/outcome.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { KnownFailure } from '../../targets/catalogue/definitions.ts';
import type { Finding } from '../../targets/catalogue/results.ts';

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

function remarkOn(
  { until, anomaly, finding: named }: KnownFailure,
  finding: Finding,
  today: string,
): string | undefined {
  const { id } = finding.pattern;
  if (finding.accepted !== undefined || finding.skipped !== undefined) return undefined;
  // A test that has left something out may not have come to the failure.
  if (finding.outcome === 'PASS' && concernsOfFinding(finding).length === 0) {
    const hasSearched = finding.tests.some(({ test }) => test.scenario.steps?.hasEpisodes);
    return hasSearched
      ? `${id} did not meet its known failure, which may be rare. Replay its history to see whether it is fixed.`
      : `${id} passes again: remove it from \`knownFailures\`.`;
  }
  if (until < today) return `The failure of ${id} was accepted until ${until}, which has passed.`;
  const crashes = new Set(anomaliesOf(finding).flatMap((one) => (isCrash(one) ? (one.id ?? []) : [])));
  if (named === undefined && crashes.size > 0 && [undefined, 'node-crashed', 'no-recovery'].includes(anomaly)) {
    const example = `{ pattern: '${id}', finding: '${[...crashes][0]}', until: '${until}', because: '…' }`;
    return `\`knownFailures\` accepts a crash only by its ID, as in \`${example}\`. The crashes of ${id} are: ${[...crashes].join(', ')}.`;
  }
  const reported = [...new Set(anomaliesOf(finding).flatMap((one) => one.id ?? []))];
  if (named === undefined || reported.length === 0 || reported.includes(named)) return undefined;
  return `\`knownFailures\` names \`${named}\`, but the findings of ${id} are: ${reported.join(', ')}.`;
}

/** The entries that accept the failure. None unless they cover all of its anomalies. Only violations are accepted. */
function covering(entries: readonly KnownFailure[], result: Finding): readonly KnownFailure[] {
  if (result.tests.some(({ outcome, failure }) => isFailure(outcome) && failure !== 'violation')) return [];
  const general = entries.find(({ anomaly, finding }) => anomaly === undefined && finding === undefined);
  const anomalies = anomaliesOf(result);
  if (general !== undefined && !anomalies.some(isCrash)) return [general];
  const found = anomalies.map((anomaly) => entries.find((entry) => isKnown(anomaly, [entry])));
  return found.every((entry) => entry !== undefined) ? found : [];
}

const anomaliesOf = ({ tests }: Finding): readonly Pick<Anomaly, 'name' | 'id'>[] =>
  tests
    .filter(({ outcome }) => isFailure(outcome))
    .flatMap(({ shown, sweep, otherAnomalies = [], crashes = [] }) => [
      ...(sweep?.runs ?? [shown]).flatMap((run) => run?.verdicts ?? []).flatMap(({ anomalies }) => anomalies),
      ...crashes,
      // A run with such an anomaly that is not one of these crashes would be the shown one.
      ...otherAnomalies.filter((name) => !crashes.some((crash) => crash.name === name)).map((name) => ({ name })),
    ]);

const invalidEntry = (what: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message: `\`knownFailures\` in the config file ${what}.`, hint });
