/**
 * The standard test of a mechanism: each buggy variant fails with an expected anomaly, and the fixed variant passes.
 */

import { describe, expect, test } from 'vitest';
import { expects } from '#harness/core/test/test';
import { runOnce } from '#harness/run/run';
import { runConfigOf } from '#harness/run/run-config';
import { isSample, sampleOf } from '#test/testing/sample';
import type { Target } from '../../catalogue/flaws.ts';
import type { FullRunResult } from '../../catalogue/results.ts';
import { inVariant, isPaired, testsOf, type VariantName } from '../../catalogue/tests.ts';
import { nemeses, workloads } from '../../catalogue.ts';

export function provePatterns(target: Target, seeds: readonly number[]): void {
  const all = target.patterns.flatMap((pattern) =>
    sampleOf(testsOf(pattern)).map((fixed) => ({ pattern, fixed, name: `${pattern.id} ${fixed.name}` })),
  );
  const registries = { workloads, nemeses };

  describe.each(all)('$name', ({ pattern, fixed }) => {
    const run = (variant: VariantName, seed: number): Promise<FullRunResult> =>
      runOnce({ ...runConfigOf({ target, pattern, test: inVariant(fixed, variant) }, 'sim'), seed, registries });

    test.each(sampleOf(seeds))('the fixed variant passes on seed %i', async (seed) => {
      const { valid, doubts, verdicts, signal } = await run('fixed', seed);
      expect(verdicts.filter((verdict) => verdict.valid !== 'valid')).toEqual([]);
      expect({ valid, doubts }).toEqual({ valid: 'valid', doubts: [] });
      expect(signal).toBeUndefined();
    });
    if (!isPaired(fixed)) return;
    test('the buggy variant fails on at least one seed', async () => {
      const buggy = inVariant(fixed, 'buggy');
      let isDetected = false;
      for (const seed of seeds) {
        const { valid, anomalies, signal } = await run('buggy', seed);
        if (valid !== 'invalid') continue;
        isDetected ||= anomalies.some((name) => expects(buggy, name));
        if (buggy.signal !== undefined) expect(signal).toBeDefined();
        if (isSample && isDetected) break;
      }
      expect(isDetected).toBe(true);
    });
  });
}
