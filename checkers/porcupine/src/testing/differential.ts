// Differential testing: checks one random history with every independent method. Any disagreement is a bug. The tests
// run a sample, and `bench/differential.ts` runs a million.

import * as fc from 'fast-check';
import { checkOperations } from '../check.ts';
import type { Operation } from '../types.ts';
import { verifyLinearization } from '../verify.ts';
import { findLinearOrder } from '../weaker/linear-order.ts';
import { isLinearizable } from './brute-force.ts';
import { collections } from './collections.ts';
import type { Kind } from './histories.ts';
import { kinds } from './kinds.ts';
import { decidableKinds } from './kinds-cells.ts';
import { makeSource, type Source } from './random-histories.ts';

export type AnyKind = Kind<unknown, unknown, unknown>;

export interface Subject {
  readonly name: string;
  readonly kind: AnyKind;
  readonly source: Source<unknown, unknown>;
}

export interface Outcome {
  readonly verdict: 'valid' | 'invalid';
  /** Whether `model.decide` gave a verdict. */
  readonly isDecided: boolean;
  /** Whether every reference method gave a verdict. */
  readonly isCompared: boolean;
  /** A description of the disagreement, if any. */
  readonly fault: string | undefined;
}

const subject = async ([name, kind]: [string, unknown]): Promise<Subject> => ({
  name,
  kind: kind as AnyKind,
  source: await makeSource(kind as AnyKind),
});

/** Every model, with both repeated and mostly unique values. */
export function smallSubjects(): Promise<Subject[]> {
  const few = [...Object.entries(decidableKinds(8)), ...Object.entries(collectionKinds(8))];
  const decidable = few.map(([name, kind]): [string, unknown] => [`${name}, decidable`, kind]);
  return Promise.all([...Object.entries(kinds), ...decidable].map(subject));
}

/** The models that have a `decide`, with almost always unique values. */
export function largeSubjects(): Promise<Subject[]> {
  const limit = 10_000_000;
  const named = [...Object.entries(decidableKinds(limit)), ...Object.entries(collectionKinds(limit))];
  return Promise.all(named.map(subject));
}

/** Compares the search and `model.decide` with brute force, and verifies their evidence. */
export function compareSmall({ kind: { model } }: Subject, operations: readonly Operation[]): Outcome {
  const verdict = isLinearizable(model, operations) ? 'valid' : 'invalid';
  const decision = model.partition ? undefined : model.decide?.(operations);
  const end = (fault?: string): Outcome => ({ verdict, isDecided: decision !== undefined, isCompared: true, fault });

  if (decision && decision.verdict !== verdict)
    return end(`brute force says ${verdict}, the model ${decision.verdict}`);
  if (decision?.verdict === 'valid') {
    const fault = verifyLinearization(model, operations, [{ partition: undefined, order: decision.order }]);
    if (fault !== undefined) return end(`the model's order is wrong: ${fault}`);
  }
  if (decision?.verdict === 'invalid' && hasOrderOf(model, operations, decision.core))
    return end("the model's core has an order");

  const result = checkOperations(model, operations);
  if (result.verdict !== verdict) return end(`brute force says ${verdict}, the checker ${result.verdict}`);
  if (result.verdict === 'valid') {
    const fault = verifyLinearization(model, operations, result.linearizations);
    if (fault !== undefined) return end(`the checker's order is wrong: ${fault}`);
  } else if (result.verdict === 'invalid') {
    if (hasOrderOf(model, operations, result.counterexample.core)) return end("the checker's core has an order");
    const searched = findLinearOrder(searchOnly(model), operations, 1_000_000).order;
    if (searched !== false) return end('brute force says invalid, the search alone does not');
  }
  return end();
}

/** Compares `model.decide` with the search. */
export function compareLarge(
  { kind: { model } }: Subject,
  operations: readonly Operation[],
  configurations = 20_000,
): Outcome | undefined {
  const decision = model.decide?.(operations);
  if (decision === undefined) return undefined;
  const searched = findLinearOrder(searchOnly(model), operations, configurations).order;
  const { verdict } = decision;
  const end = (fault?: string): Outcome => ({ verdict, isDecided: true, isCompared: searched !== undefined, fault });
  if (searched !== undefined && (searched === false) !== (verdict === 'invalid')) {
    return end(`the model says ${verdict}, the search ${searched === false ? 'invalid' : 'valid'}`);
  }
  if (decision.verdict === 'valid') {
    const fault = verifyLinearization(model, operations, [{ partition: undefined, order: decision.order }]);
    return end(fault === undefined ? undefined : `the model's order is wrong: ${fault}`);
  }
  const core = decision.core.map((op) => operations[op] as Operation);
  if (core.length <= 8 && isLinearizable(model, core)) return end("the model's core has an order");
  return end();
}

/** The model without its `decide`. */
function searchOnly({ decide: _, ...model }: AnyKind['model']): AnyKind['model'] {
  return model;
}

/** Whether the core is linearizable when the rest of its partition is forgotten. */
function hasOrderOf(model: AnyKind['model'], operations: readonly Operation[], core: readonly number[]): boolean {
  const partition = model.partition?.(operations[core[0] as number]?.input);
  const known = operations.flatMap((operation, op) => {
    if (core.includes(op)) return [operation];
    const { process, input } = operation;
    return model.partition?.(input) === partition ? [{ process, input, call: Number.NEGATIVE_INFINITY }] : [];
  });
  return isLinearizable(model, known);
}

/** The queue, the stack and the priority queue, with mostly unique values. */
function collectionKinds(limit: number): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(collections).map(([name, { model, insert, remove, next }]) => [
      name,
      {
        model,
        input: fc.oneof(fc.constant(remove), fc.noBias(fc.integer({ min: 1, max: limit })).map(insert)),
        answer: (state: readonly number[], input: unknown) => (input === remove ? next(state) : undefined),
        wrongOutput: fc.constantFrom(1, 2, 3, null, undefined),
      },
    ]),
  );
}
