/**
 * Runs a reference like `pitchpole run <mechanism>` until a run fails: the fixed variant under each scenario, seed by
 * seed, then a few crash points. This file is bundled with the modified reference.
 */

import type { RunResult } from '../../harness/core/model/finding.ts';
import type { Target } from '../../harness/core/model/target.ts';
import type { NamedFlaw } from '../../harness/run/registry.ts';
import { type RunConfig, runOnce } from '../../harness/run/run.ts';
import { flawsOf, type Overrides, runConfigOf, seedOf } from '../../harness/run/run-config.ts';
import { tryCrashes } from '../../harness/suite/crash/crash-trials.ts';
import { nemeses, targets, workloads } from '../../targets/catalogue.ts';

export interface Trial {
  readonly runs: number;
  /** Absent if every run passed. */
  readonly detected?: { readonly where: string; readonly seed: number; readonly anomalies: readonly string[] };
}

const registries = { workloads, nemeses };

export async function tryReference(
  name: string,
  baseSeed: number,
  seeds: number,
  overrides: Overrides = {},
): Promise<Trial> {
  const target = (targets as Readonly<Record<string, Target>>)[name];
  if (target === undefined) throw new Error(`there is no mechanism ${name}`);
  const all = target.patterns.flatMap((pattern) => flawsOf(pattern).map((flaw) => ({ target, pattern, flaw })));
  const tests = all.filter(
    ({ flaw }, position) => all.findIndex((other) => other.flaw.scenario === flaw.scenario) === position,
  );
  let runs = 0;
  const found = ({ pattern, flaw }: NamedFlaw, suffix: string, { seed, anomalies }: RunResult): Trial => ({
    runs,
    detected: { where: `${pattern.id} ${flaw.name}${suffix}`, seed, anomalies },
  });
  const run = (test: NamedFlaw, seed: number, more: Partial<RunConfig> = {}) => {
    runs++;
    return runOnce({ ...runConfigOf(test, 'fixed', 'sim', overrides), seed, registries, ...more });
  };
  for (let index = 0; index < seeds; index++) {
    for (const test of tests) {
      const result = await run(test, seedOf(baseSeed, index));
      if (result.valid === 'invalid') return found(test, '', result);
    }
  }
  if (overrides.faultPlan !== undefined) return { runs };
  for (const pattern of target.patterns) {
    const test = all.find((entry) => entry.pattern === pattern);
    if (test === undefined) continue;
    const { duration } = test.flaw.scenario;
    const result = await tryCrashes({
      seed: baseSeed,
      count: Math.floor(seeds / 5),
      duration,
      run: (change) => run(test, baseSeed, change),
    });
    const first = result.kind === 'crash-trials' ? result.convicted[0] : undefined;
    if (first !== undefined) return found(test, ', with a crash point', first);
  }
  return { runs };
}
