/** Protocol rules read what a faulty node sends. A malformed message must fail the run, and not make the rules throw. */

import { expect, test } from 'vitest';
import type { NodeFactory } from '../../harness/core/model/node.ts';
import type { Json } from '../../harness/core/model/types.ts';
import { runOnce } from '../../harness/run/run.ts';
import { type Test, testsOf } from '../../targets/catalogue/tests.ts';
import { nemeses, workloads } from '../../targets/catalogue.ts';
import { partitioning } from '../../targets/mechanisms/partitioning/patterns.ts';
import { mergeCells } from '../../targets/mechanisms/quorum/checkers/dots.ts';
import { reference } from '../../targets/mechanisms/quorum/settings.ts';
import type { Context } from '../../targets/mechanisms/quorum/versions.ts';

/** The node, but with nulls in place of the elements of the list `name` in its messages. */
const sending =
  (node: NodeFactory, name: string): NodeFactory =>
  (environment, variant) => {
    const damage = (body: Json) =>
      JSON.parse(JSON.stringify(body, (key, own) => (key === name ? own.map(() => null) : own)));
    const send = (to: string, body: Json) => environment.network.send(to, damage(body));
    return node({ ...environment, network: { ...environment.network, send } }, variant);
  };

test.each(['news', 'owners'])('partitioning fails if a message has missing %s', async (name) => {
  const { scenario } = partitioning.patterns.flatMap(testsOf).find((flaw) => flaw.scenario.rules) as Test;
  const { anomalies } = await runOnce({
    target: { ...partitioning, node: sending(partitioning.node as NodeFactory, name) },
    settings: { ...partitioning.reference, ...scenario.settings },
    seed: 1,
    world: 'sim',
    registries: { workloads, nemeses },
    scenario,
  });
  expect(anomalies).toContain('protocol-violation');
});

test("quorum's model ignores a missing entry of a context", () => {
  const cell = { context: { n1: null, n2: [2] } as unknown as Context, versions: [] };
  expect(mergeCells([cell], reference).context).toEqual({ n2: [2] });
});
