/** The exit code of a suite, and the known failures that the config file accepts until a given date. */
import type { KnownFailure } from '../../harness/config.ts';
import { actionsWorkload } from '../../harness/core/measure/application.ts';
import {
  type Finding,
  type FindingStatus,
  isMostlyInconclusive,
  type SuiteResult,
  worstStatus,
} from '../../harness/core/model/finding.ts';
import { exitCodes, HarnessError, inconclusiveExitCode } from '../../harness/core/util/errors.ts';
import type { Settings } from '../options/options.ts';

const failures: readonly FindingStatus[] = ['crashed', 'regressed', 'not-reproduced'];

/** True unless the finding is a failure that needs attention. */
export const isAcceptable = ({ status, skipped, accepted }: Finding): boolean =>
  skipped !== undefined || accepted !== undefined || !failures.includes(status);

/** In order of precedence: interrupted, error, failure, inconclusive, pass. A suite with a missing shard does not pass. */
export function exitCodeOfSuite(
  { findings, interrupted, missing }: SuiteResult,
  { failOn }: Pick<Settings, 'failOn'>,
): number {
  if (interrupted) return exitCodes.interrupted;
  const done = findings.filter(({ skipped, accepted }) => skipped === undefined && accepted === undefined);
  const status = worstStatus(done.map((finding) => finding.status));
  if (status === 'crashed') return exitCodes.broken;
  if (status === 'regressed' || status === 'not-reproduced') return 1;
  if (missing !== undefined) return inconclusiveExitCode;
  if (status === 'reproduced') return 0;
  return failOn === 'unknown' || done.some(isUndecided) ? inconclusiveExitCode : 0;
}

/** One inconclusive seed of an application is enough, because it may be the one that met a rare bug. */
const isUndecided = ({ target, flaws }: Finding): boolean =>
  flaws.some(
    (found) =>
      isMostlyInconclusive(found) ||
      (found.status === 'unknown' &&
        found.fixedUnknown > 0 &&
        found.flaw.scenario.workload === actionsWorkload(target)),
  );

/**
 * Applies `knownFailures`.
 *
 * @param today such as `2026-12-31`
 * @throws HarnessError for an invalid date or an unknown pattern
 */
export function acceptance(known: readonly KnownFailure[], patterns: readonly string[], today: string) {
  for (const { pattern, until } of known) {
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
      const entry = entriesFor(finding).find(({ until, anomaly }) => until >= today && isOnly(finding, anomaly));
      if (entry === undefined || !failures.includes(finding.status)) return finding;
      return {
        ...finding,
        accepted: { until: entry.until, ...(entry.because === undefined ? {} : { because: entry.because }) },
      };
    },
    /** Messages about entries that should be updated. */
    remarks: (findings: readonly Finding[]): readonly string[] =>
      findings.flatMap((finding) =>
        entriesFor(finding).flatMap(({ until }) => {
          const { id } = finding.pattern;
          if (finding.accepted !== undefined || finding.skipped !== undefined) return [];
          if (finding.status === 'reproduced') return [`${id} passes again: remove it from \`knownFailures\`.`];
          if (until < today) return [`The failure of ${id} was accepted until ${until}, which has passed.`];
          return [];
        }),
      ),
  };
}

/** Whether this is the finding's only anomaly. A crash has none. */
function isOnly({ flaws }: Finding, anomaly: string | undefined): boolean {
  if (anomaly === undefined) return true;
  const failed = flaws.filter(({ status }) => failures.includes(status));
  return failed.every(
    ({ status, fixed }) => status === 'regressed' && fixed?.anomalies.every((name) => name === anomaly),
  );
}

const invalidEntry = (what: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message: `\`knownFailures\` in the config file ${what}.`, hint });
