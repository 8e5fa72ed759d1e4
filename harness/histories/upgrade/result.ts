/** Turns a result of format 1 into one of format 2. As in `history.ts`, it also makes fields of what was stored only as words. */
import type { ConfigurationReport } from '../../core/model/configuration-report.ts';
import type { Asked, Finding, SuiteResult } from '../../core/model/finding.ts';
import { defined } from '../../core/util/defined.ts';
import type * as format1 from './format-1.ts';
import { currentFlags, currentTestName } from './names.ts';
import { outcomeOfStatus, upgradeTest } from './test.ts';

export const upgradeResult = ({ asked, findings, configuration, ...suite }: format1.SuiteResult): SuiteResult => ({
  pitchpole: 2,
  ...suite,
  findings: findings.map(upgradeFinding),
  ...(asked && { asked: upgradeAsked(asked) }),
  ...(configuration && { configuration: withAskedChanges(configuration) }),
});

export function upgradeAsked({ twins, guided, overrides: { weather, ...overrides }, search }: format1.Asked): Asked {
  return {
    ...(twins !== 'both' && { only: twins === 'flawed' ? 'buggy' : twins }),
    guided,
    overrides: { ...overrides, ...defined({ faultPlan: weather }) },
    ...defined({ search }),
  };
}

function upgradeFinding({ status, flaws, pattern, flags, ...finding }: format1.Finding): Finding {
  const controls = pattern.controls?.map((control) => ({
    ...control,
    name: currentTestName(pattern.id, control.name),
  }));
  return {
    ...finding,
    pattern: withNeededPromises({ ...pattern, ...defined({ controls }) }),
    outcome: finding.skipped === undefined ? outcomeOfStatus[status] : 'SKIPPED',
    tests: flaws.map((flaw) => upgradeTest(pattern.id, flaw)),
    ...(flags && { flags: currentFlags(flags) }),
    ...(finding.skipped === 'other shards run it' && { isElsewhere: true }),
  };
}

const withAskedChanges = (report: ConfigurationReport): ConfigurationReport => ({
  ...report,
  adaptations: report.adaptations.map((one) => (one.because.startsWith('--set') ? { ...one, isAsked: true } : one)),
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
