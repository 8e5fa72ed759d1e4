import { expect, test } from 'vitest';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import type { Target } from '../catalogue/flaws.ts';
import { testsOf } from '../catalogue/tests.ts';
import { nemeses, targets, workloads } from '../catalogue.ts';

test.each([
  ['batch', 'batch/improvement'],
  ['circuit-breaker', 'circuit-breaker/added-latency'],
  ['consensus', 'consensus/decision-latency'],
  ['index', 'index/update-cost'],
  ['proxy', 'proxy/added-latency'],
  ['replication', 'replication/failover-time'],
  ['replication', 'replication/latency-same-dc'],
] as const)('%s: a simulated run does not decide %s', async (name, id) => {
  const target: Target = targets[name];
  const [found] = target.patterns.flatMap((pattern) =>
    (pattern.claims ?? [])
      .filter((claim) => claim.id === id)
      .flatMap((claim) => testsOf(pattern).map((test) => ({ target, pattern, test, claim }))),
  );
  if (found === undefined) throw new Error(`${name} has no claim ${id}`);
  const registries = { workloads, nemeses };
  const { history } = await runOnce({ ...runConfigOf(found, 'sim'), seed: 1, registries });
  const relabelled = { ...history, header: { ...history.header, world: 'docker' as const } };
  expect(found.claim.measure({ flawed: history, fixed: history })).toBeUndefined();
  expect(found.claim.measure({ flawed: relabelled, fixed: relabelled })).toBeDefined();
});
