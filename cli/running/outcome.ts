/** What a suite comes to for whoever asked: its exit code, and the failures that are known and accepted until a day. */
import type { KnownFailure } from '../../harness/config.ts';
import {
  type Finding,
  type FindingStatus,
  isUnjudged,
  type SuiteResult,
  worstStatus,
} from '../../harness/core/model/finding.ts';
import { exitCodeOfUnknown, exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import type { Settings } from '../options/options.ts';

const failures: readonly FindingStatus[] = ['crashed', 'regressed', 'not-reproduced'];

/** Nobody has to look at it now. */
export const asExpected = ({ status, skipped, accepted }: Finding): boolean =>
  skipped !== undefined || accepted !== undefined || !failures.includes(status);

/**
 * Worst wins: broken over failed over unknown over as expected; an interruption is one whatever was found before, and a part of
 * the suite that is lost is no pass.
 */
export function codeOf({ findings, interrupted, missing }: SuiteResult, { failOn }: Pick<Settings, 'failOn'>): number {
  if (interrupted) return exitCodes.interrupted;
  const done = findings.filter(({ skipped, accepted }) => skipped === undefined && accepted === undefined);
  const status = worstStatus(done.map((finding) => finding.status));
  if (status === 'crashed') return exitCodes.broken;
  if (status === 'regressed' || status === 'not-reproduced') return 1;
  if (missing !== undefined) return exitCodeOfUnknown;
  if (status === 'reproduced') return 0;
  return failOn === 'unknown' || done.some(({ flaws }) => flaws.some(isUnjudged)) ? exitCodeOfUnknown : 0;
}

/**
 * Marks those failures that the config file accepts.
 *
 * @param today as `2026-12-31`
 * @throws HarnessError for a day that is none, and for a pattern that there is not
 */
export function acceptance(known: readonly KnownFailure[], patterns: readonly string[], today: string) {
  for (const { pattern, until } of known) {
    if (!/^\d{4}-\d\d-\d\d$/.test(until) || Number.isNaN(Date.parse(until))) {
      throw wrong(`accepts a failure of \`${pattern}\` until \`${until}\``, 'Give a day, such as 2026-12-31.');
    }
    if (!patterns.includes(pattern)) {
      throw wrong(`accepts a failure of \`${pattern}\`, which is no pattern`, 'See `pitchpole list`.');
    }
  }
  const isOf = ({ pattern }: Finding) => known.filter((one) => one.pattern === pattern.id);
  return {
    accept(finding: Finding): Finding {
      const one = isOf(finding).find(({ until, anomaly }) => until >= today && isOnly(finding, anomaly));
      if (one === undefined || !failures.includes(finding.status)) return finding;
      return {
        ...finding,
        accepted: { until: one.until, ...(one.because === undefined ? {} : { because: one.because }) },
      };
    },
    /** What is to be changed in the config file, a sentence each. */
    remarks: (findings: readonly Finding[]): readonly string[] =>
      findings.flatMap((finding) =>
        isOf(finding).flatMap(({ until }) => {
          const { id } = finding.pattern;
          if (finding.accepted !== undefined || finding.skipped !== undefined) return [];
          if (finding.status === 'reproduced')
            return [`${id} is as it should be again: take it out of \`knownFailures\`.`];
          if (until < today) return [`The failure of ${id} was accepted until ${until}, and that day is over.`];
          return [];
        }),
      ),
  };
}

/** Whether nothing else is wrong than this; a crash has no anomaly. */
function isOnly({ flaws }: Finding, anomaly: string | undefined): boolean {
  if (anomaly === undefined) return true;
  const bad = flaws.filter(({ status }) => failures.includes(status));
  return bad.every(({ status, fixed }) => status === 'regressed' && fixed?.anomalies.every((name) => name === anomaly));
}

const wrong = (what: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message: `The config file ${what}.`, hint });
