// Checks the results of `Model.decide`. A core must stay non-linearizable when the other operations are forgotten,
// which is stronger than being non-linearizable alone or in the full history.
import type { Decision, Model, Operation } from '../types.ts';
import { verifyLinearization } from '../verify.ts';
import { isLinearizable } from './brute-force.ts';

/** An operation as a tuple. It is lost if it has no `end`. */
export type Line<I, O> = readonly [input: I, call: number, end?: number, output?: O];

/** Runs `model.decide` and returns the sorted core or the verdict. Throws if the evidence is wrong. */
export function decide<S, I, O>(model: Model<S, I, O>, lines: readonly Line<I, O>[]): readonly number[] | string {
  const operations: Operation<I, O>[] = lines.map(([input, call, end, output], process) => ({
    process,
    input,
    call,
    return: end,
    output,
  }));
  const decision = model.decide?.(operations);
  if (decision === undefined) return 'undecided';
  const mismatch = checkDecision(model, operations, decision);
  if (mismatch !== undefined) throw new Error(mismatch);
  return decision.verdict === 'valid' ? 'valid' : [...decision.core].sort((a, b) => a - b);
}

/** Checks a decision on one partition by brute force. Returns a description of the error, or `undefined`. */
export function checkDecision<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  decision: Decision,
): string | undefined {
  const verdict = isLinearizable(model, operations) ? 'valid' : 'invalid';
  if (decision.verdict !== verdict) return `it is ${verdict}, not ${decision.verdict}`;
  if (decision.verdict === 'valid') return checkOrder(model, operations, decision.order);
  if (new Set(decision.core).size !== decision.core.length) return 'the core has an operation twice';
  if (decision.core.length === 0) return 'the core is empty';
  const core = new Set(decision.core);
  if (
    isLinearizable(
      model,
      decision.core.map((op) => operations[op] as Operation<I, O>),
    )
  )
    return 'the core has an order';
  const others = operations.map((operation, op) =>
    core.has(op) ? operation : { process: operation.process, input: operation.input, call: Number.NEGATIVE_INFINITY },
  );
  return isLinearizable(model, others) ? 'the core has an order once the others are forgotten' : undefined;
}

/** Checks a linearization of any length. Returns a description of the error, or `undefined`. */
export function checkOrder<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  order: readonly number[],
): string | undefined {
  const input = operations[0]?.input;
  const partition = input === undefined ? undefined : model.partition?.(input);
  return verifyLinearization(model, operations, [{ partition, order }]);
}
