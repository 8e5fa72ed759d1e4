// Compares the decisions for registers, counters, logs and sets with brute force and with the search, including their
// linearizations and cores. If values repeat, a decision may be `undefined`.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sampled } from '../../../../test/testing/sample.ts';
import { checkOperations } from '../check.ts';
import { checkDecision, checkOrder } from '../testing/decisions.ts';
import { histories, type Kind } from '../testing/histories.ts';
import { decidableKinds } from '../testing/kinds-cells.ts';
import { mutated } from '../testing/mutations.ts';
import type { Model, Operation } from '../types.ts';

const runs = Number(process.env.PORCUPINE_RUNS ?? sampled(300));
/** The maximum length of the long histories. With 300 operations and 5,000 runs, the test takes ten minutes. */
const length = Number(process.env.PORCUPINE_LENGTH ?? 30);

type AnyKind = Kind<unknown, { readonly action: string }, unknown>;

describe.each(Object.entries(decidableKinds(40)))('%s', (_, kind) => {
  const { model } = kind as AnyKind;

  it('agrees with brute force, with a valid linearization or core', async () => {
    const verdicts = { valid: 0, invalid: 0, open: 0 };
    await fc.assert(
      fc.property(mutated(histories(kind as AnyKind, 7)), (operations) => {
        const decision = model.decide?.(operations);
        verdicts[decision?.verdict ?? 'open']++;
        if (decision) expect(checkDecision(model, operations, decision)).toBeUndefined();
      }),
      { numRuns: runs },
    );
    expect(verdicts.valid).toBeGreaterThan(runs / 5);
    expect(verdicts.invalid).toBeGreaterThan(runs / 20);
  });
});

describe.each(Object.entries(decidableKinds(1_000_000)))('long: %s', (_, kind) => {
  const { model } = kind as AnyKind;
  const { decide: _decide, ...searched } = model;

  it('agrees with the search', async () => {
    let decided = 0;
    const numRuns = Math.ceil(runs / 25);
    const linearizableHistories = { ...(kind as AnyKind), wrongOutput: fc.constant(undefined) };
    await fc.assert(
      fc.property(
        mutated(histories(linearizableHistories, length, length >> 2)).map(withoutUnseenSwaps),
        (operations) => {
          const decision = model.decide?.(operations);
          if (decision === undefined) return;
          const found = search(searched, operations);
          if (found === 'unknown') return;
          decided++;
          expect(decision.verdict).toBe(found);
          if (decision.verdict === 'valid') expect(checkOrder(model, operations, decision.order)).toBeUndefined();
          else expectCore(searched, operations, decision.core);
        },
      ),
      { numRuns },
    );
    expect(decided).toBeGreaterThan(numRuns / 3);
  });
});

type AnyOperation = Operation<{ readonly action: string }, unknown>;

/** Only the search handles a completed compare-and-set without an output, so such operations are marked as lost. */
function withoutUnseenSwaps(operations: readonly AnyOperation[]): AnyOperation[] {
  return operations.map(({ process, input, output, call, return: returned }) =>
    input.action === 'cas' && output === undefined
      ? { process, input, call }
      : { process, input, output, call, return: returned },
  );
}

function search(
  model: Model<unknown, { readonly action: string }, unknown>,
  operations: readonly AnyOperation[],
): string {
  return checkOperations(model, operations, { budget: { configurations: 2_000 } }).verdict;
}

/** Checks the core both alone and with the other operations forgotten. */
function expectCore(
  model: Model<unknown, { readonly action: string }, unknown>,
  operations: readonly AnyOperation[],
  core: readonly number[],
): void {
  const chosen = new Set(core);
  const alone = operations.filter((_, op) => chosen.has(op));
  expect(alone.length).toBe(core.length);
  expect(search(model, alone)).not.toBe('valid');
  const start = Math.min(...operations.map(({ call }) => call)) - 1;
  const others = operations.map(({ process, input, ...rest }, op) =>
    chosen.has(op) ? { process, input, ...rest } : { process, input, call: start },
  );
  expect(search(model, others)).not.toBe('valid');
}
