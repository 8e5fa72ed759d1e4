/** Runs every scenario of a contract on one variant of its reference, as a user would who does not know which bug is there. */

import { whyInconclusive } from '../../harness/core/model/finding.ts';
import { messageWithHint } from '../../harness/core/util/errors.ts';
import { violationOf } from '../../harness/loop/results/runs.ts';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { combine } from '../../targets/built-ins.ts';
import type { Flaw, Target } from '../../targets/catalogue/flaws.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { type Adapter, serve } from './serve.ts';

export interface Attempt {
  readonly seed: number;
  /** The flaw whose settings apply. Default: the reference as it is. */
  readonly flaw?: Flaw;
  /** Turns the flaw's switches on. The promises stay those of the fixed variant. */
  readonly isBuggy?: boolean;
  readonly stretch?: number;
  readonly withHooks?: boolean;
  /** Default: all. */
  readonly scenario?: string | undefined;
}

export interface ScenarioResult {
  readonly pattern: string;
  readonly scenario: string;
  readonly outcome: 'passed' | 'failed' | 'inconclusive';
  /** The failure is reported as a symptom of the pattern. */
  readonly namesPattern: boolean;
  readonly because: string;
}

export const adapterOf = async ({ name }: Target): Promise<Adapter> => (await import(`./adapters/${name}.ts`)).adapter;

export const flawsOf = ({ patterns }: Target): readonly { readonly pattern: string; readonly flaw: Flaw }[] =>
  patterns.flatMap(({ id, flaws = [] }) =>
    flaws.filter(({ expect }) => expect.length > 0).map((flaw) => ({ pattern: id, flaw })),
  );

/** The reference as a user's service, and what all of its runs have in common. */
export async function setUp(reference: Target, attempt: Attempt) {
  const { seed, flaw, isBuggy = false, stretch = 1, withHooks = true } = attempt;
  const adapter = await adapterOf(reference);
  const settingsWith = (switches: Flaw['switches'] = {}) => {
    const planned = { ...reference.reference, ...flaw?.scenario.settings, ...switches };
    return { ...planned, ...adapter.settings(planned, stretch) };
  };
  const target = serve(reference, adapter, adapter.service(settingsWith(), withHooks));
  const common = {
    seed,
    createWorld: target.createWorld,
    registries: combine([target]),
    settings: settingsWith(isBuggy ? flaw?.switches : {}),
  };
  return { target, common };
}

/** A buggy variant starts with the flaw's own pattern, and stops once that is named: no later result could change its score. */
export async function detect(reference: Target, attempt: Attempt): Promise<readonly ScenarioResult[]> {
  const { flaw, isBuggy = false, scenario } = attempt;
  const { target, common } = await setUp(reference, attempt);
  const own = flawsOf(reference).find((listed) => listed.flaw === flaw)?.pattern;
  const results: ScenarioResult[] = [];
  for (const pattern of target.patterns.toSorted((a, b) => Number(b.id === own) - Number(a.id === own))) {
    for (const test of testsOf(pattern).filter(({ name }) => name === (scenario ?? name))) {
      const result = await runOnce({ ...runConfigOf({ target, pattern, test }, 'sim'), ...common }).then(
        (run) => ({
          outcome: ({ valid: 'passed', invalid: 'failed', unknown: 'inconclusive' } as const)[run.valid],
          namesPattern: run.anomalies.some((name) => pattern.contract?.symptoms.includes(name)),
          because: run.valid === 'valid' ? '' : (violationOf(run) ?? whyInconclusive(run)),
        }),
        (error: unknown) => ({
          outcome: 'inconclusive' as const,
          namesPattern: false,
          because: messageWithHint(error),
        }),
      );
      results.push({ pattern: pattern.id, scenario: test.name, ...result });
      if (isBuggy && (pattern.id === own ? result.namesPattern : result.outcome === 'failed')) return results;
    }
  }
  return results;
}
