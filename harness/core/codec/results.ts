/** Translates results between the working model and the stored format. Histories and functions pass through unchanged. */

import type {
  Finding,
  Overrides,
  RunResult,
  Searched,
  SuiteResult,
  TestEvidence,
  TestResult,
  Verified,
} from '../model/finding.ts';
import { mapSearch } from '../test/map-runs.ts';
import type { Failure, Outcome } from '../test/outcome.ts';
import { isPaired, type Test, testOf } from '../test/test.ts';
import { defined } from '../util/defined.ts';
import type * as stored from './stored.ts';
import { flawOf, worstStatus } from './stored.ts';

export function encodeSuite({ asked, ...suite }: SuiteResult): stored.SuiteResult {
  const findings = suite.findings.map(encodeFinding);
  if (asked === undefined) return { ...suite, findings };
  const { variants: twins, overrides, ...same } = asked;
  return { ...suite, findings, asked: { twins, ...same, overrides: encodeOverrides(overrides) } };
}

export function decodeSuite({ asked, ...suite }: stored.SuiteResult): SuiteResult {
  const findings = suite.findings.map(decodeFinding);
  if (asked === undefined) return { ...suite, findings };
  const { twins: variants, overrides, ...same } = asked;
  return { ...suite, findings, asked: { variants, ...same, overrides: decodeOverrides(overrides) } };
}

export function encodeFinding({ tests, ...finding }: Finding): stored.Finding {
  const flaws = tests.map(encodeTest);
  const status = finding.skipped === undefined ? worstStatus(flaws.map((flaw) => flaw.status)) : 'unknown';
  return { ...finding, status, flaws };
}

export function decodeFinding({ status, flaws, ...finding }: stored.Finding): Finding {
  const outcome = finding.skipped === undefined ? outcomes[status] : 'SKIPPED';
  return { ...finding, outcome, tests: flaws.map(decodeTest) };
}

const outcomes: Readonly<Record<stored.FindingStatus, Outcome>> = {
  reproduced: 'PASS',
  'not-reproduced': 'FAIL',
  regressed: 'FAIL',
  unknown: 'INCONCLUSIVE',
  crashed: 'ERROR',
};

function statusOf({ outcome, failure }: TestResult): stored.FindingStatus {
  if (outcome === 'FAIL') return failure === 'violation' ? 'regressed' : 'not-reproduced';
  return outcome === 'PASS' ? 'reproduced' : outcome === 'ERROR' ? 'crashed' : 'unknown';
}

/** Results of older versions do not record the decisive run. */
function failureOf({ status, decisiveRun, flawed }: stored.FlawFinding): Failure | undefined {
  if (status !== 'not-reproduced') return status === 'regressed' ? 'violation' : undefined;
  return (decisiveRun?.variant ?? (flawed === undefined ? 'fixed' : 'flawed')) === 'fixed' ? 'false-alarm' : 'missed';
}

function encodeTest(result: TestResult): stored.FlawFinding {
  const { test, failure: _, buggy, shown, shrunk, tried, failedSeeds, inconclusive, ...rest } = result;
  const { sweep, search, evidence, ...same } = rest;
  const { flaw, kind: _kind, settings: _settings, expectation: _expectation, ...control } = test;
  return {
    flaw: flaw ?? flawOf(control),
    status: statusOf(result),
    ...same,
    ...defined({
      flawed: buggy?.shown && encodeRun(buggy.shown),
      shrunk: withRun(shrunk, encodeRun),
      fixed: shown && encodeRun(shown),
      resolved: withRun(buggy?.resolved, encodeRun),
      sweep: sweep && { ...sweep, runs: sweep.runs.map(encodeRun) },
      search: search && mapSearch(search, encodeRun),
      evidence: evidence && encodeEvidence(evidence),
    }),
    flawedTried: buggy?.tried ?? 0,
    fixedTried: tried,
    fixedConvicted: failedSeeds,
    fixedUnknown: inconclusive,
  };
}

function decodeTest(found: stored.FlawFinding): TestResult {
  const { flaw, status, flawed, flawedTried, resolved, shrunk, sweep, search, evidence, ...rest } = found;
  const { fixed, fixedTried, fixedConvicted, fixedUnknown, ...same } = rest;
  // `explore` is a function, and so is not stored.
  const test: Test = sweep === undefined ? testOf(flaw) : { ...testOf(flaw), kind: 'points' };
  const runs = defined({ shown: flawed && decodeRun(flawed), resolved: withRun(resolved, decodeRun) });
  return {
    ...same,
    test,
    outcome: outcomes[status],
    tried: fixedTried,
    failedSeeds: fixedConvicted,
    inconclusive: fixedUnknown,
    ...(isPaired(test) && { buggy: { tried: flawedTried, ...runs } }),
    ...defined({
      failure: failureOf(found),
      shown: fixed && decodeRun(fixed),
      shrunk: withRun(shrunk, decodeRun),
      sweep: sweep && { ...sweep, runs: sweep.runs.map(decodeRun) },
      search: search && mapSearch(search, decodeRun),
      evidence: evidence && decodeEvidence(evidence),
    }),
  };
}

const encodeEvidence = ({ searched, verified, paired, error, interrupted }: TestEvidence): stored.FlawEvidence => ({
  searched: mapSearched(searched, encodeRun),
  acquitted: encodeVerified(verified),
  interrupted,
  ...defined({ paired: paired && encodeRun(paired), crashed: error?.message, crashedIn: error?.run }),
});

function decodeEvidence(evidence: stored.FlawEvidence): TestEvidence {
  const { searched, acquitted, paired, crashed, crashedIn, interrupted } = evidence;
  return {
    searched: mapSearched(searched, decodeRun),
    verified: decodeVerified(acquitted),
    interrupted,
    ...(paired && { paired: decodeRun(paired) }),
    ...(crashed !== undefined && { error: { message: crashed, ...defined({ run: crashedIn }) } }),
  };
}

export const encodeVerified = ({ failed, inconclusive, alarmed, ...totals }: Verified): stored.FixedRuns => ({
  ...totals,
  convicted: failed.map(encodeRun),
  unknown: inconclusive.map(encodeRun),
  alarmed: alarmed.map(encodeRun),
});

export const decodeVerified = ({ convicted, unknown, alarmed, ...totals }: stored.FixedRuns): Verified => ({
  ...totals,
  failed: convicted.map(decodeRun),
  inconclusive: unknown.map(decodeRun),
  alarmed: alarmed.map(decodeRun),
});

export function mapSearched<From extends object, To>(searched: Searched<From>, map: (run: From) => To): Searched<To> {
  const { tried, operations, faults, found, silent, other, last } = searched;
  const runs = Object.entries({ found, silent, other, last }).flatMap(([kind, run]) => (run ? [[kind, map(run)]] : []));
  return { tried, operations, faults, ...Object.fromEntries(runs) };
}

export const encodeRun = ({ schedule, replayFile, ...run }: RunResult): stored.RunResult => ({
  ...run,
  ...defined({ bred: schedule, toldBy: replayFile }),
});

export const decodeRun = ({ bred, toldBy, ...run }: stored.RunResult): RunResult => ({
  ...run,
  ...defined({ schedule: bred, replayFile: toldBy }),
});

const withRun = <Holder extends { readonly run: unknown }, To>(
  holder: Holder | undefined,
  map: (run: Holder['run']) => To,
): (Omit<Holder, 'run'> & { readonly run: To }) | undefined => holder && { ...holder, run: map(holder.run) };

export const encodeOverrides = ({ faultPlan, ...overrides }: Overrides): stored.Asked['overrides'] => ({
  ...overrides,
  ...defined({ weather: faultPlan }),
});

export const decodeOverrides = ({ weather, ...overrides }: stored.Asked['overrides']): Overrides => ({
  ...overrides,
  ...defined({ faultPlan: weather }),
});
