/**
 * Checks that protocol rules detect nodes that deviate from their settings, and that bugs found under severe faults
 * stay fixed.
 */

import { expect, test } from 'vitest';
import type { NodeFactory } from '../../harness/core/model/node.ts';
import type { VariantSettings } from '../../harness/core/model/types.ts';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { presets } from '../../nemeses/presets.ts';
import type { Target } from '../catalogue/flaws.ts';
import { testsOf } from '../catalogue/tests.ts';
import { nemeses, targets, workloads } from '../catalogue.ts';

const registries = { workloads, nemeses };

function caseOf(target: Target, name: string) {
  const all = target.patterns.flatMap((pattern) => testsOf(pattern).map((test) => ({ target, pattern, test })));
  const found = all.find(({ test }) => test.name === name);
  if (found === undefined) throw new Error(`${target.name} has no flaw or control named ${name}`);
  return found;
}

test.each<[keyof typeof targets, string, VariantSettings, string]>([
  ['replication', 'late-messages-of-3', { lagAware: false }, 'a lagging replica must not serve reads'],
  ['quorum', 'late-messages', { write: 2 }, 'quorum'],
  ['partitioning', 'late-messages', { mapping: 'modulo' }, 'the routing table must list the owner of each slot'],
  ['snapshot', 'dies-while-writing', { syncBeforeRemoving: false }, 'a snapshot must be synced before it is renamed'],
  ['index', 'tall-tree', { fanout: 12 }, 'the height of the tree must match its number of entries'],
])('%s rules in %s detect nodes that run with %o', async (name, control, overrides, rule) => {
  const target: Target = targets[name];
  const node: NodeFactory = (environment, variant) =>
    (target.node as NodeFactory)(environment, { ...variant, ...overrides });
  const { verdicts } = await runOnce({
    ...runConfigOf(caseOf({ ...target, node }, control), 'sim', {}),
    seed: 1,
    registries,
  });
  expect(verdicts.find(({ checker }) => checker === 'invariants')).toMatchObject({
    valid: 'invalid',
    summary: expect.stringContaining(rule),
  });
});

test.each([
  ['the log does not remove a segment with unsynced records', caseOf(targets.log, 'silent-expiry'), 39],
  ['a replica rebuilds a drifted table before it becomes primary', caseOf(targets.replication, 'rebuilt'), 1],
])('%s', async (_, testCase, seed) => {
  const { valid } = await runOnce({
    ...runConfigOf(testCase, 'sim', { faultPlan: presets.severe }),
    seed,
    registries,
  });
  expect(valid).toBe('valid');
});
