/** Counterexamples of histories that are too long for every state to be stored. */
import { expect, it } from 'vitest';
import type { Json, Operation } from '../../harness/core/model/types.ts';
import { models } from './models.ts';

const values = Array.from({ length: 10_500 }, (_, value) => value);

function refute(model: string, update: string, seen: Json) {
  const steps = [...values.map((value) => [update, value, value] as const), ['read', null, seen] as const];
  const operations = steps.map(
    ([action, input, output], index): Operation => ({
      index,
      process: 0,
      node: 'n1',
      action,
      input,
      calledAt: 2 * index,
      returnedAt: 2 * index + 1,
      completion: { type: 'ok', output },
    }),
  );
  const result = models[model]?.check(operations, {});
  return result?.verdict === 'invalid' ? result.refutation : undefined;
}

it('a stale read of a register is recognized although its write is not among the stations', () => {
  const refutation = refute('register', 'write', 3);
  expect(refutation).toMatchObject({ stuck: 10_500, stale: true, state: '10499', stations: { length: 10_000 } });
  expect(refutation?.stations.at(-2)).toEqual({ operation: 10_498, state: '10498', changed: true });
});

it.each([
  [values.slice(0, 10_400), true],
  [values.slice(1), false],
])('%#: a read of a set is stale only if the set once had exactly these elements', (seen, stale) => {
  const refutation = refute('set', 'add', seen);
  expect(refutation).toMatchObject({ stuck: 10_500, stale });
  expect(refutation?.stations.at(-1)).toMatchObject({ operation: 10_499, state: refutation?.state });
});
