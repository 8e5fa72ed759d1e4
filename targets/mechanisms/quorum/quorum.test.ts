import { expect, test } from 'vitest';
import { runOnce } from '#harness/run/run';
import { runConfigOf } from '#harness/run/run-config';
import { presets } from '#nemeses/presets';
import { testOf } from '../../catalogue/tests.ts';
import { nemeses, workloads } from '../../catalogue.ts';
import { provePatterns } from '../testing/prove-patterns.ts';
import { quorum } from './patterns.ts';

provePatterns(quorum, [1, 2, 3]);

test('a new cluster becomes available even if it fails before all nodes have noticed that it is new', async () => {
  const [pattern] = quorum.patterns;
  const [flaw] = pattern.flaws;
  const config = runConfigOf({ target: quorum, pattern, test: testOf(flaw, 'fixed') }, 'sim', {
    faultPlan: presets.severe,
  });
  const { valid } = await runOnce({ ...config, seed: 7, registries: { workloads, nemeses } });
  expect(valid).toBe('valid');
});
