/** Suites with sabotaged clients. */
import { expect, test } from 'vitest';
import { mix, repeat, stagger } from '../../harness/core/generators/generators.ts';
import type { ClientFactory, Workload } from '../../harness/core/model/target.ts';
import type { Json } from '../../harness/core/model/types.ts';
import { type Checker, invalid, valid } from '../../harness/core/model/verdict.ts';
import { findTest } from '../../targets/catalogue/find-test.ts';
import type { FailurePattern, Flaw, Target } from '../../targets/catalogue/flaws.ts';
import { nemeses, notebook, workloads } from '../../targets/catalogue/notebook.fixture.ts';
import { sabotaged } from '../../targets/catalogue/sabotage.ts';
import { named, suite } from './suite.fixture.ts';

/** The notebook only grows, so reads must too. Concurrent reads may overtake each other a little. */
const grows: Checker = {
  name: 'grows',
  check({ operations }) {
    const lengths = operations.flatMap(({ action, completion }) =>
      action === 'read' && completion.type === 'ok' ? [(completion.output as { numbers: Json[] }).numbers.length] : [],
    );
    const shrinks = lengths.some((length, index) => length < (lengths[index - 1] ?? 0) - 5);
    const because = `${lengths.length} reads`;
    return shrinks ? invalid('grows', [{ name: 'shrunk', because, operations: [] }], because) : valid('grows', because);
  },
};

const both: Workload = {
  ...workloads.adds,
  name: 'both',
  generator: (plan) =>
    mix(
      [1, workloads.adds.generator(plan)],
      [
        1,
        stagger(
          plan.rate,
          repeat(() => ({ action: 'read', input: 0 })),
        ),
      ],
    ),
};
const target: Target = { ...notebook, clients: { ...notebook.clients, both: notebook.clients.adds as ClientFactory } };
const registry = { targets: { notebook: target }, workloads: { ...workloads, both }, nemeses };

async function sabotageResults(checkers: readonly Checker[]) {
  const [flaw] = named('reproduced').flaws as readonly [Flaw];
  const { signal: _, ...withoutSignal } = flaw;
  const scenario = { ...flaw.scenario, workload: 'both', checkers, faults: [] };
  const pattern: FailurePattern = { ...named('reproduced'), flaws: [{ ...withoutSignal, scenario }] };
  // The worker looks the pattern up by its name.
  const known = { ...registry, targets: { notebook: { ...target, patterns: [pattern] } } };
  const { findings } = await suite([sabotaged(pattern)], { tries: 2, seeds: 1, registry: known });
  return findings.flatMap(({ tests }) =>
    tests.map(({ test: { name }, outcome, because }) => ({ name, outcome, because })),
  );
}

test('each kind is reported separately as detected, missed or not applicable', async () => {
  expect(await sabotageResults([grows])).toEqual([
    {
      name: 'stale-read',
      outcome: 'PASS',
      because: expect.stringMatching(/grows detected \d+ reads answered with an old value: .*shrunk on seed/),
    },
    { name: 'lost-write', outcome: 'INCONCLUSIVE', because: expect.stringMatching(/^not tried: this needs a `write`/) },
    {
      name: 'double-write',
      outcome: 'FAIL',
      because: expect.stringMatching(/^no checker detected \d+ writes sent twice \(the last of 2 seeds tried\)$/),
    },
  ]);
});

test('a stored run finds its flaw by name', () => {
  const { id } = named('reproduced');
  const found = findTest(registry, { target: 'notebook', pattern: id, test: 'lost-write', label: 'sabotaged' });
  expect(found?.test.sabotage).toBe('lost-write');
});
