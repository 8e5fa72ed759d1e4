/** Wraps single runs, such as a replay, in a suite result, which is what reports take. */

import type { Finding, FlawFinding, RunResult, SuiteResult } from '../../harness/core/model/finding.ts';
import type { Flaw } from '../../harness/core/model/target.ts';
import { isExpected } from '../../harness/core/model/target.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { inconclusiveExitCode } from '../../harness/core/util/errors.ts';
import { configFlags } from '../../harness/core/util/shell.ts';
import type { NamedFlaw } from '../../harness/run/registry.ts';
import type { VariantName } from '../../harness/run/run-config.ts';
import { findingOfFlaw } from '../../harness/suite/results/flaw-finding.ts';
import { fixedRunsOf, noFixedRuns, noSearch, searchOf } from '../../harness/suite/results/runs.ts';
import { describeMachine } from './machine.ts';
import { describeProvenance } from './provenance.ts';

export interface SingleRuns extends NamedFlaw, Pick<FlawFinding, 'shrunk' | 'stability'> {
  readonly id: string;
  readonly version: string;
  /** One run of either variant or of both, on the same seed. */
  readonly runs: Partial<Readonly<Record<VariantName, RunResult>>>;
  readonly interrupted: boolean;
  /** The user's overrides as command-line flags. */
  readonly flags: readonly string[];
  readonly config: string | undefined;
  /** The working directory. */
  readonly folder?: string;
  /** The arguments of the command that produced the runs. */
  readonly command: readonly string[];
  /** Extra entries for the last section of the report. */
  readonly environment?: Readonly<Record<string, string>>;
}

export function suiteOfOne(options: SingleRuns): SuiteResult {
  const { id, version, target, pattern, flaw, runs, shrunk, stability, interrupted, flags, config, folder } = options;
  const { flawed, fixed } = runs;
  const { seed: baseSeed, milliseconds, history } = (flawed ?? fixed) as RunResult;
  const world = history?.header.world ?? 'sim';
  const found = findingOfFlaw(
    {
      searched: flawed === undefined ? noSearch : searchOf(flawed, flaw),
      acquitted: fixed === undefined ? noFixedRuns : fixedRunsOf(fixed),
      interrupted,
      ...defined({ flawed, shrunk, fixed }),
    },
    { flaw, world, baseSeed, seeds: 1, overrides: {}, guided: false, single: true },
  );
  const { images, variables, secrets } = history?.header ?? {};
  const provenance = images === undefined ? undefined : { images, ...defined({ variables, secrets }) };
  const finding: Finding = {
    pattern,
    target: target.name,
    world,
    status: found.status,
    milliseconds,
    ...(flags.length === 0 ? {} : { flags }),
    ...defined({ config, folder, provenance }),
    flaws: [{ ...found, ...defined({ stability }) }],
  };
  const machine = describeMachine(version, [...options.command, ...configFlags(config, folder)]);
  const environment = { ...machine, ...describeProvenance([provenance]), ...options.environment };
  return { id, version, world, baseSeed, seeds: 1, findings: [finding], interrupted, milliseconds, environment };
}

/** 0 if the buggy variant failed as expected or the fixed variant passed. */
export function exitCodeOfRun({ valid, anomalies }: RunResult, variant: VariantName, flaw: Flaw): number {
  if (variant === 'fixed') return { valid: 0, unknown: inconclusiveExitCode, invalid: 1 }[valid];
  return anomalies.some((name) => isExpected(flaw, name)) ? 0 : 1;
}
