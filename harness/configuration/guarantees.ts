/** Builds the table of guarantees from the findings of the probes. */

import type { Probe } from '../core/model/configuration.ts';
import { type Guarantee, type GuaranteeResult, guarantees } from '../core/model/configuration-report.ts';
import type { Finding, TestResult } from '../core/model/finding.ts';
import { whyInconclusive } from '../core/model/finding.ts';
import type { Configured } from './configure.ts';
import { figureOf } from './figures.ts';

export function guaranteeResults(configured: Configured, findings: readonly Finding[]): GuaranteeResult[] {
  return guarantees.map((guarantee): GuaranteeResult => {
    const probe = configured.deployment.guarantees[guarantee];
    if ('notApplicable' in probe) return { guarantee, outcome: 'not-applicable', result: probe.notApplicable };
    if ('notTested' in probe) return { guarantee, outcome: 'not-tested', result: probe.notTested };
    const id = configured.probes.find((planned) => planned.guarantee === guarantee)?.pattern.id;
    const found = findings.find(({ pattern }) => pattern.id === id)?.tests[0];
    if (id === undefined || found === undefined) return { guarantee, outcome: 'not-tested', result: 'it was not run' };
    const { about: when, advice, settings: names = [] } = probe;
    const settings = settingsNamed(names, configured);
    return { guarantee, ...outcomeOf(guarantee, probe, found), when, advice, settings, pattern: id };
  });
}

type Outcome = Pick<GuaranteeResult, 'outcome' | 'result'>;

/** A count of zero is a pass only if the whole run passed. Otherwise the run may have tested nothing. */
function outcomeOf(guarantee: Guarantee, probe: Probe, { outcome, failure, because, shown: run }: TestResult): Outcome {
  const own = run && probe.figure?.(run);
  const figure = own === undefined ? run && figureOf(guarantee, run) : { text: own };
  const inconclusive = (result: string): Outcome => ({ outcome: 'inconclusive', result });
  if (run === undefined || (outcome !== 'PASS' && failure !== 'violation')) {
    return inconclusive(outcome === 'INCONCLUSIVE' && run?.valid === 'unknown' ? whyInconclusive(run) : because);
  }
  if (guarantee === 'recovery') {
    if (figure === undefined) return inconclusive('requests did not succeed steadily again before the run ended');
    return { outcome: 'measured', result: figure.text };
  }
  if (outcome === 'PASS') {
    const result = figure?.text ?? `no violation in ${run.operations} operations`;
    // The system does not promise this guarantee, so the checker only counts.
    return { outcome: (figure?.violations ?? 0) > 0 ? 'measured' : 'held', result };
  }
  const anomaly = run.verdicts.flatMap(({ anomalies }) => anomalies)[0]?.because ?? because;
  if (figure?.violations === 0) return inconclusive(`the run failed for another reason: ${anomaly}`);
  return { outcome: 'violated', result: figure?.text ?? anomaly };
}

/** The last occurrence of each setting in each role's files. */
function settingsNamed(names: readonly string[], { copies }: Configured): NonNullable<GuaranteeResult['settings']> {
  const found = names.flatMap((name) =>
    copies.flatMap(({ last, files }) => {
      const setting = last(name);
      return setting === undefined ? [] : [{ ...files.placeOf(setting), name, value: setting.value }];
    }),
  );
  return [...new Map(found.map((setting) => [JSON.stringify(setting), setting])).values()];
}
