// The test oracle. It tries every order, memoizes only (remaining operations, state), and uses none of the checker's
// optimizations. Feasible for about a dozen operations.

import type { Model, Operation } from '../types.ts';
import { canonicalKey } from '../util/key.ts';

/** @param isOptional Selects completed operations that need not take effect. Lost operations are always optional. */
export function isLinearizable<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  isOptional: (index: number) => boolean = () => false,
): boolean {
  const partitions = new Map<string | undefined, number[]>();
  operations.forEach(({ input }, index) => {
    const key = model.partition?.(input);
    partitions.set(key, [...(partitions.get(key) ?? []), index]);
  });
  return [...partitions.values()].every((indices) => hasOrder(model, operations, indices, isOptional));
}

function hasOrder<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  indices: readonly number[],
  isOptional: (index: number) => boolean,
): boolean {
  const seen = new Set<string>();
  return visit(new Set(indices), model.init);

  function visit(remaining: ReadonlySet<number>, state: S): boolean {
    const due = [...remaining].filter((index) => operations[index]?.return !== undefined && !isOptional(index));
    if (due.length === 0) return true;
    const key = `${[...remaining].join()}|${canonicalKey(state)}`;
    if (seen.has(key)) return false;
    seen.add(key);
    const firstReturn = Math.min(...due.map((index) => operations[index]?.return as number));
    for (const index of remaining) {
      const operation = operations[index] as Operation<I, O>;
      if (operation.call > firstReturn) continue;
      // Lost operations get no output here, because the model's `supposeLost` is also under test.
      const output = operation.return === undefined ? undefined : operation.output;
      const after = model.step(state, operation.input, output);
      if (after !== undefined && visit(new Set([...remaining].filter((other) => other !== index)), after)) return true;
    }
    return false;
  }
}
