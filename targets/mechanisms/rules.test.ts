/** The rules of the data mechanisms convict nodes that do otherwise than their settings say, and name the rule; and what storms have found stays corrected. */
import { expect, test } from 'vitest';
import type { NodeFactory } from '../../harness/core/model/node.ts';
import type { Target } from '../../harness/core/model/target.ts';
import type { VariantSettings } from '../../harness/core/model/types.ts';
import { runOnce } from '../../harness/run/run.ts';
import { circumstancesOf, flawsOf } from '../../harness/run/run-config.ts';
import { presets } from '../../nemeses/presets.ts';
import { nemeses, targets, workloads } from '../catalogue.ts';

const registries = { workloads, nemeses };

function caseOf(target: Target, name: string) {
  const all = target.patterns.flatMap((pattern) => flawsOf(pattern).map((flaw) => ({ target, pattern, flaw })));
  const found = all.find(({ flaw }) => flaw.name === name);
  if (found === undefined) throw new Error(`${target.name} has no ${name}`);
  return found;
}

test.each<[keyof typeof targets, string, VariantSettings, string]>([
  ['replication', 'late-messages-of-3', { lagAware: false }, 'a replica that is behind answers no read'],
  ['quorum', 'late-messages', { write: 2 }, 'quorum'],
  ['partitioning', 'late-messages', { mapping: 'modulo' }, 'the table names shards that have their slots'],
  ['snapshot', 'dies-while-writing', { syncBeforeRemoving: false }, 'a snapshot gets its name when it is on the disk'],
  ['index', 'tall-tree', { fanout: 12 }, 'the tree is as tall as its entries need'],
])('%s, %s, with %o', async (name, control, secretly, rule) => {
  const target: Target = targets[name];
  const node: NodeFactory = (environment, variant) =>
    (target.node as NodeFactory)(environment, { ...variant, ...secretly });
  const { verdicts } = await runOnce({
    ...circumstancesOf(caseOf({ ...target, node }, control), 'fixed', 'sim', {}),
    seed: 1,
    registries,
  });
  expect(verdicts.find(({ checker }) => checker === 'invariants')).toMatchObject({
    valid: 'invalid',
    summary: expect.stringContaining(rule),
  });
});

test.each([
  ['the log removes no segment whose records wait for the disk', caseOf(targets.log, 'silent-expiry'), 39],
  ['a replica whose table has drifted does not lead with it', caseOf(targets.replication, 'rebuilt'), 1],
])('%s', async (_, named, seed) => {
  const { valid } = await runOnce({
    ...circumstancesOf(named, 'fixed', 'sim', { weather: presets.hurricane }),
    seed,
    registries,
  });
  expect(valid).toBe('valid');
});
