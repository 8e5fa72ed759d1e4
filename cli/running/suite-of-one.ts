/** One run as the reports want it: a suite of one pattern, one flaw and one run. For `replay` and `shrink`. */

import type { Finding, FindingStatus, RunResult, ShrunkRun, SuiteResult } from '../../harness/core/model/finding.ts';
import { type Flaw, isExpected } from '../../harness/core/model/target.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodeOfUnknown } from '../../harness/core/util/errors.ts';
import { configFlags } from '../../harness/core/util/shell.ts';
import type { VariantName } from '../../harness/run/run-config.ts';
import type { Chosen } from '../lookup.ts';
import { describeMachine } from './machine.ts';

export function suiteOfOne(told: {
  readonly version: string;
  readonly chosen: Chosen;
  readonly flaw: Flaw;
  readonly twin: VariantName;
  readonly run: RunResult;
  readonly shrunk?: ShrunkRun;
  readonly id: string;
  readonly interrupted: boolean;
  /** What a person changed, as flags. */
  readonly changes: readonly string[];
  readonly config: string | undefined;
  /** The command that made it, word by word. */
  readonly command: readonly string[];
  /** What came of it, where there is more to say than the verdict. */
  readonly because?: string;
  /** Beside the machine, for the report's last section. */
  readonly environment?: Readonly<Record<string, string>>;
}): SuiteResult {
  const { version, flaw, twin, run, id, interrupted, changes } = told;
  const { target, pattern } = told.chosen;
  const asExpected = codeOf(run, twin, flaw) === 0;
  const failed: FindingStatus = twin === 'fixed' ? 'regressed' : 'not-reproduced';
  const status: FindingStatus = run.valid === 'unknown' ? 'unknown' : asExpected ? 'reproduced' : failed;
  const seeds = (wanted: VariantName): number => (twin === wanted ? 1 : 0);
  const finding: Finding = {
    pattern,
    target: target.name,
    world: run.history?.header.world ?? 'sim',
    status,
    milliseconds: run.milliseconds,
    ...(changes.length === 0 ? {} : { flags: changes }),
    ...defined({ config: told.config }),
    flaws: [
      {
        flaw,
        status,
        because:
          told.because ??
          `one run of the ${twin} variant alone: ${run.valid}${run.anomalies.length > 0 ? `, ${run.anomalies.join(', ')}` : ''}`,
        ...(twin === 'flawed' ? { flawed: run } : { fixed: run }),
        ...defined({ shrunk: told.shrunk }),
        flawedTried: seeds('flawed'),
        fixedTried: seeds('fixed'),
        fixedConvicted: twin === 'fixed' && run.valid === 'invalid' ? [run.seed] : [],
        fixedUnknown: twin === 'fixed' && run.valid === 'unknown' ? 1 : 0,
        operations: run.operations,
        faults: run.faults,
      },
    ],
  };
  return {
    ...{ id, version, world: finding.world, baseSeed: run.seed, seeds: 1, findings: [finding], interrupted },
    milliseconds: run.milliseconds,
    environment: {
      ...describeMachine(version, [...told.command, ...configFlags(told.config)]),
      ...told.environment,
    },
  };
}

/** As expected is 0: the flawed variant convicted, the fixed one acquitted. One that could not be judged is no pass. */
export function codeOf({ valid, anomalies }: RunResult, twin: VariantName, flaw: Flaw): number {
  if (twin === 'fixed') return { valid: 0, unknown: exitCodeOfUnknown, invalid: 1 }[valid];
  return anomalies.some((name) => isExpected(flaw, name)) ? 0 : 1;
}
