// Compares the fast paths of the queue, the stack and the priority queue with brute force, or with the search on long
// histories. Linearizations are replayed, and cores are checked by brute force.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sampled } from '../../../../test/testing/sample.ts';
import { checkOperations, type Operation, verifyLinearization } from '../index.ts';
import { isLinearizable } from '../testing/brute-force.ts';
import { type Collection, collections, linearizableHistories, mutated, scattered } from '../testing/collections.ts';
import type { Decision } from '../types.ts';

const scale = Number(process.env.PORCUPINE_RUNS ?? sampled(800)) / 800;
const numRuns = (runs: number): number => Math.max(20, Math.round(runs * scale));

type History = Operation<unknown, number | null>[];

describe.each(Object.entries(collections))('%s', (_, collection) => {
  const { model } = collection;
  const decide = (history: History) => model.decide?.(history);

  it('agrees with brute force on small histories of unique values', async () => {
    const verdicts = { valid: 0, invalid: 0 };
    const property = fc.property(scattered(collection, true), (history) => {
      const decision = decide(history) as Decision;
      expect(decision.verdict).toBe(isLinearizable(model, history) ? 'valid' : 'invalid');
      expectEvidence(collection, history, decision);
      verdicts[decision.verdict]++;
    });
    await fc.assert(property, { numRuns: numRuns(300) });
    expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(0.2 * numRuns(300));
  });

  it('decides most histories with lost or unobserved removals, and agrees with brute force', async () => {
    const verdicts = { valid: 0, invalid: 0, undecided: 0 };
    const property = fc.property(scattered(collection, false), (history) => {
      const decision = decide(history);
      verdicts[decision?.verdict ?? 'undecided']++;
      if (decision === undefined) return;
      expect(decision.verdict).toBe(isLinearizable(model, history) ? 'valid' : 'invalid');
      expectEvidence(collection, history, decision);
    });
    await fc.assert(property, { numRuns: numRuns(300) });
    expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(0.1 * numRuns(300));
    expect(verdicts.undecided).toBeLessThan(0.1 * numRuns(300));
  });

  it('leaves duplicate values and NaN to the search', () => {
    const operation = { process: 0, input: collection.insert(1), call: 0, return: 1 };
    expect(decide([operation, { ...operation, process: 1 }])).toBeUndefined();
    expect(decide([{ ...operation, input: collection.insert(Number.NaN) }])).toBeUndefined();
  });

  it('linearizes the histories of a correct object', async () => {
    const property = fc.property(linearizableHistories(collection, 10, 200), (history) => {
      const decision = decide(history) as Decision;
      expect(decision.verdict).toBe('valid');
      expectEvidence(collection, history, decision);
    });
    await fc.assert(property, { numRuns: numRuns(25) });
  });

  it('nearly always finds a linearization if every tenth operation is lost', async () => {
    let undecided = 0;
    const property = fc.property(linearizableHistories(collection, 10, 200), fc.nat(9), (history, first) => {
      const lossy = history.map((operation, op) =>
        op % 10 === first ? { ...operation, return: undefined, output: undefined } : operation,
      );
      const decision = decide(lossy);
      if (decision === undefined) undecided++;
      else expect(decision.verdict).toBe('valid');
      if (decision?.verdict === 'valid') expectEvidence(collection, lossy, decision);
    });
    await fc.assert(property, { numRuns: numRuns(25) });
    expect(undecided).toBeLessThan(0.2 * numRuns(25));
  });

  it('agrees with the search on mutated histories', async () => {
    const { decide: _, ...searched } = model;
    const verdicts = { valid: 0, invalid: 0, unknown: 0 };
    const property = fc.property(mutated(linearizableHistories(collection, 10, 60)), (history) => {
      const { verdict } = checkOperations(searched, history, { budget: { configurations: 20_000 } });
      verdicts[verdict]++;
      const decision = decide(history) as Decision;
      if (verdict !== 'unknown') expect(decision.verdict).toBe(verdict);
      if (decision.verdict === 'valid') expectEvidence(collection, history, decision);
      else expect(decide(decision.core.map((op) => history[op] as History[number]))?.verdict).toBe('invalid');
    });
    await fc.assert(property, { numRuns: numRuns(40) });
    expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(0.05 * numRuns(40));
    expect(verdicts.unknown).toBeLessThan(0.2 * numRuns(40));
  });
});

function expectEvidence({ model }: Collection<unknown>, history: History, decision: Decision): void {
  if (decision.verdict === 'valid') {
    const linearizations = [{ partition: undefined, order: decision.order }];
    expect(verifyLinearization(model, history, linearizations)).toBeUndefined();
    return;
  }
  const core = new Set(decision.core);
  expect(core.size).toBe(decision.core.length);
  // The other operations are forgotten: only their inputs are kept.
  const forgetting = history.map((operation, op) =>
    core.has(op) ? operation : { process: 0, input: operation.input, call: Number.NEGATIVE_INFINITY },
  );
  expect(isLinearizable(model, forgetting)).toBe(false);
}
