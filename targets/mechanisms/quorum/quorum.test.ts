import { expect, test } from 'vitest';
import { runOnce } from '../../../harness/run/run.ts';
import { circumstancesOf } from '../../../harness/run/run-config.ts';
import { presets } from '../../../nemeses/presets.ts';
import { nemeses, workloads } from '../../catalogue.ts';
import { provePatterns } from '../testing/prove-patterns.ts';
import { quorum } from './patterns.ts';

provePatterns(quorum, [1, 2, 3]);

test('a new cluster that falls apart before all have noticed that it is new serves in the end', async () => {
  const [pattern] = quorum.patterns;
  const [flaw] = pattern.flaws;
  const circumstances = circumstancesOf({ target: quorum, pattern, flaw }, 'fixed', 'sim', {
    weather: presets.hurricane,
  });
  const { valid } = await runOnce({ ...circumstances, seed: 7, registries: { workloads, nemeses } });
  expect(valid).toBe('valid');
});
