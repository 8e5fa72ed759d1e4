import { assert, expect, test } from 'vitest';
import { runOnce } from '#harness/run/run';
import { runConfigOf } from '#harness/run/run-config';
import { testsOf } from '../../catalogue/tests.ts';
import { nemeses, workloads } from '../../catalogue.ts';
import { provePatterns } from '../testing/prove-patterns.ts';
import { replication } from './patterns.ts';

provePatterns(replication, [1, 2]);

test('a wiped replica catches up after it answered a message that the primary sent before a reboot', async () => {
  const [named] = replication.patterns.flatMap((pattern) =>
    testsOf(pattern)
      .filter(({ name }) => name === 'late-messages-of-3')
      .map((test) => ({ target: replication, pattern, test })),
  );
  assert(named);
  const config = runConfigOf(named, 'sim');
  const { valid, anomalies } = await runOnce({ ...config, seed: 0x180f7e60, registries: { workloads, nemeses } });
  expect({ valid, anomalies }).toEqual({ valid: 'valid', anomalies: [] });
});
