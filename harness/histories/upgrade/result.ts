/** The same as `history.ts`, for the results of earlier releases. */
import type { ConfigurationReport } from '../../core/model/configuration-report.ts';
import type { Finding, SuiteResult, TestResult } from '../../core/model/finding.ts';
import { defined } from '../../core/util/defined.ts';
import { upgradeCoverage } from './coverage.ts';

export const upgradeResult = (suite: SuiteResult): SuiteResult => ({
  ...suite,
  findings: suite.findings.map(upgradeFinding),
  ...(suite.configuration && { configuration: withAskedChanges(suite.configuration) }),
});

const withAskedChanges = (report: ConfigurationReport): ConfigurationReport => ({
  ...report,
  adaptations: report.adaptations.map((one) => (one.because.startsWith('--set') ? { ...one, isAsked: true } : one)),
});

const upgradeFinding = (finding: Finding): Finding => ({
  ...finding,
  pattern: withNeededPromises(finding.pattern),
  tests: finding.tests.map(upgradeTest),
  ...(finding.skipped === 'other shards run it' && { isElsewhere: true }),
});

function withNeededPromises(pattern: Finding['pattern']): Finding['pattern'] {
  const { contract } = pattern;
  if (contract?.skipped === undefined) return pattern;
  const skipped = contract.skipped.map((scenario) => {
    const [, promise] = /^needs the promise `(\w+)`$/.exec(scenario.because) ?? [];
    return { ...scenario, ...defined({ promise: scenario.promise ?? promise }) };
  });
  return { ...pattern, contract: { ...contract, skipped } };
}

function upgradeTest(result: TestResult): TestResult {
  const { search, sweep } = result;
  const isOutOfTime = sweep?.notes.some((note) => note.startsWith('The time budget of '));
  return {
    ...result,
    ...(search && { search: { ...search, coverage: upgradeCoverage(search.coverage) } }),
    ...(sweep && isOutOfTime && { sweep: { ...sweep, isOutOfTime } }),
  };
}
