/** Suites whose clients lie: what is noticed, what is not, and what cannot be tried. */
import { expect, test } from 'vitest';
import { mix, repeat, stagger } from '../core/generators/generators.ts';
import type { ClientFactory, FailurePattern, Flaw, Target, Workload } from '../core/model/target.ts';
import type { Json } from '../core/model/types.ts';
import { type Checker, invalid, valid } from '../core/model/verdict.ts';
import { nemeses, notebook, workloads } from '../run/notebook.fixture.ts';
import { findFlaw } from '../run/registry.ts';
import { sabotaged } from '../run/sabotage.ts';
import { named, suite } from './suite.fixture.ts';

/** A notebook only grows, and so does what is read in it, but for reads that overtake each other. */
const grows: Checker = {
  name: 'grows',
  check({ operations }) {
    const lengths = operations.flatMap(({ action, completion }) =>
      action === 'read' && completion.type === 'ok' ? [(completion.output as { numbers: Json[] }).numbers.length] : [],
    );
    const shrinks = lengths.some((length, place) => length < (lengths[place - 1] ?? 0) - 5);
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

async function lies(checkers: readonly Checker[]) {
  const [flaw] = named('reproduced').flaws as readonly [Flaw];
  const { signal: _, ...unsignalled } = flaw;
  const scenario = { ...flaw.scenario, workload: 'both', checkers, faults: [] };
  const pattern: FailurePattern = { ...named('reproduced'), flaws: [{ ...unsignalled, scenario }] };
  // The worker looks the pattern up by its name.
  const known = { ...registry, targets: { notebook: { ...target, patterns: [pattern] } } };
  const { findings } = await suite([sabotaged(pattern)], { tries: 2, seeds: 1, registry: known });
  return findings.flatMap(({ flaws }) =>
    flaws.map(({ flaw: { name }, status, because }) => ({ name, status, because })),
  );
}

test('each kind is told by itself: who noticed it, that nobody did, or that it could not be tried', async () => {
  expect(await lies([grows])).toEqual([
    {
      name: 'stale-read',
      status: 'reproduced',
      because: expect.stringMatching(/grows noticed \d+ reads answered with an old value: .*shrunk at seed/),
    },
    { name: 'lost-write', status: 'unknown', because: 'not tried: in this workload no client can lie so' },
    {
      name: 'double-write',
      status: 'not-reproduced',
      because: expect.stringMatching(/^nobody noticed \d+ writes sent twice \(the last of 2 seeds tried\)$/),
    },
  ]);
});

test('a stored run finds its flaw by name', () => {
  const { id } = named('reproduced');
  const found = findFlaw(registry, { target: 'notebook', pattern: id, flaw: 'lost-write' });
  expect(found?.flaw.sabotage).toBe('lost-write');
});
