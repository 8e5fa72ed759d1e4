/** Runs the scenarios of a service's contracts in the simulator. */

import type { Overrides } from '../../harness/core/model/finding.ts';
import { whyInconclusive } from '../../harness/core/model/finding.ts';
import type { Target } from '../../harness/core/model/target.ts';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { combine } from '../../targets/built-ins.ts';
import type { RunResult } from '../../targets/catalogue/results.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';

/** The anomalies of each scenario, or why it was inconclusive. @param scenario Default: all. */
export async function problemsIn(target: Target, scenario?: string, seed = 1): Promise<string[]> {
  const runs = await runsOf(target, scenario, seed);
  return runs.flatMap(({ scenario: name, run }) => problemsOf(run).map((problem) => `${name}: ${problem}`));
}

export const problemsOf = (run: RunResult): readonly string[] =>
  run.valid === 'unknown' ? [whyInconclusive(run)] : run.anomalies;

interface ScenarioRun {
  readonly scenario: string;
  readonly run: RunResult;
}

export async function runsOf(
  target: Target,
  scenario?: string,
  seed = 1,
  overrides: Overrides = {},
): Promise<ScenarioRun[]> {
  const runs: ScenarioRun[] = [];
  for (const pattern of target.patterns) {
    for (const test of testsOf(pattern).filter(({ name }) => name === (scenario ?? name))) {
      const run = await runOnce({
        ...runConfigOf({ target, pattern, test }, 'sim', overrides),
        seed,
        registries: combine([target]),
      });
      runs.push({ scenario: test.name, run });
    }
  }
  return runs;
}
