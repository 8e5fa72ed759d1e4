/** The test that every mechanism has: each flaw is convicted of what it is expected to show, and the reference is acquitted. */
import { describe, expect, test } from 'vitest';
import type { Flaw, Target } from '../../../harness/core/model/target.ts';
import { runOnce } from '../../../harness/run/run.ts';
import { flawsOf, scenarioOf, variantOf } from '../../../harness/run/run-config.ts';
import { nemeses, workloads } from '../../catalogue.ts';

export function provePatterns(target: Target, seeds: readonly number[]): void {
  const all = target.patterns.flatMap((pattern) => flawsOf(pattern).map((flaw) => ({ pattern, flaw })));
  const run = (flaw: Flaw, pattern: (typeof all)[number]['pattern'], twin: 'flawed' | 'fixed', seed: number) => {
    const scenario = scenarioOf(flaw, 'sim');
    const variant = variantOf(target, flaw, scenario, twin);
    const registries = { workloads, nemeses };
    return runOnce({ target, pattern, flaw, twin, scenario, variant, seed, world: 'sim', registries });
  };

  describe.each(all.map((one) => ({ ...one, name: `${one.pattern.id} ${one.flaw.name}` })))('$name', (one) => {
    const { pattern, flaw } = one;
    test.each(seeds)('the reference is acquitted of seed %i', async (seed) => {
      const { valid, doubts, verdicts, history } = await run(flaw, pattern, 'fixed', seed);
      expect(verdicts.filter((verdict) => verdict.valid !== 'valid')).toEqual([]);
      expect({ valid, doubts }).toEqual({ valid: 'valid', doubts: [] });
      expect(flaw.signal?.fires(history)).toBeUndefined();
    });
    test.skipIf(flaw.expect.length === 0)('the flaw is convicted within these seeds', async () => {
      const convicted: string[] = [];
      for (const seed of seeds) {
        const { valid, anomalies, history } = await run(flaw, pattern, 'flawed', seed);
        if (valid !== 'invalid') continue;
        convicted.push(...anomalies);
        if (flaw.signal !== undefined) expect(flaw.signal.fires(history)).toBeDefined();
      }
      expect(flaw.expect.some((name) => convicted.includes(name))).toBe(true);
    });
  });
}
