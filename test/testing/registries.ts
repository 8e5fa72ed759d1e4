/** The targets, variants and nemeses that the tests in test/ iterate over. */

import type { Nemesis } from '../../harness/core/faults/cluster.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { FaultRule, Scenario, Workload } from '../../harness/core/model/target.ts';
import type { VariantSettings } from '../../harness/core/model/types.ts';
import { type FullRunResult, runOnce } from '../../harness/run/run.ts';
import type { FailurePattern, Flaw, Target } from '../../targets/catalogue/flaws.ts';
import { testOf } from '../../targets/catalogue/tests.ts';
import * as shipped from '../../targets/catalogue.ts';

/** Includes the npm libraries that are installed, but not the packages that need a download. */
export const targets: Readonly<Record<string, Target>> = Object.fromEntries(
  Object.entries(shipped.targets).filter(
    ([, target]: [string, Target]) => target.install?.() === undefined && target.download === undefined,
  ),
);
export const nemeses: Readonly<Record<string, Nemesis>> = shipped.nemeses;
export const workloads: Readonly<Record<string, Workload>> = shipped.workloads;

export interface VariantRun {
  readonly target: Target;
  readonly pattern: FailurePattern;
  readonly flaw: Flaw;
  readonly variant: 'buggy' | 'fixed';
  readonly settings: VariantSettings;
}

/** Every variant that runs in the simulator. A library contributes only its first flaw, because its variants are similar. */
export const variantRuns: readonly VariantRun[] = Object.values(targets).flatMap((target) =>
  target.patterns
    .filter(({ worlds }) => worlds.includes('sim'))
    .flatMap((pattern) =>
      (pattern.flaws ?? []).slice(0, target.kind === 'library' ? 1 : undefined).flatMap((flaw) => {
        const fixed = { ...target.reference, ...flaw.scenario.settings };
        return [
          { target, pattern, flaw, variant: 'buggy' as const, settings: { ...fixed, ...flaw.switches } },
          { target, pattern, flaw, variant: 'fixed' as const, settings: fixed },
        ];
      }),
    ),
);

/** Runs a variant and returns the history's lines along with the result. */
export async function runVariant(
  { target, pattern, flaw, variant, settings }: VariantRun,
  seed: number,
  scenario: Scenario = flaw.scenario,
  { messages = true } = {},
): Promise<{ lines: string[]; result: FullRunResult }> {
  const lines: string[] = [];
  const result = await runOnce({
    target,
    pattern,
    test: testOf(flaw, variant),
    scenario,
    settings,
    seed,
    world: 'sim',
    registries: { workloads, nemeses },
    messages,
    sink: (line) => lines.push(line),
  });
  return { lines, result };
}

/** False if the run would only skip the fault, because the target's membership is fixed. */
export const maySupport = (target: Target, nemesis: string): boolean =>
  target.membership !== undefined || !nemeses[nemesis]?.needs.includes('membership');

/** A single fault with default options, early in a short run. */
export const oneFault = (nemesis: string): FaultRule => ({
  nemesis,
  first: [seconds(1), seconds(1.5)],
  lasts: [seconds(0.5), seconds(1)],
  times: 1,
});

export const short = (scenario: Scenario, faults: readonly FaultRule[]): Scenario => ({
  ...scenario,
  duration: seconds(4),
  faults,
});

/** The reason with which a fault is skipped if the simulator supports it on no target. */
export const neverSimulated =
  /^cannot (stall|dns|pause-process|kill-process|cpu|memory|files|upgrade|reach services|promote) here: /;
