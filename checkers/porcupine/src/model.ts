// Helpers for defining models and for formatting their operations and states.

import type { Model, Operation } from './types.ts';
import { canonicalKey } from './util/key.ts';

/**
 * Returns `model` unchanged. Use it to let TypeScript infer the state, input and output types.
 *
 * @example
 * const ticket = defineModel<number, 'take', number>({
 *   name: 'ticket',
 *   init: 0,
 *   step: (next, _, output) => (output === undefined || output === next ? next + 1 : undefined),
 * });
 */
export function defineModel<S, I, O>(model: Model<S, I, O>): Model<S, I, O> {
  return model;
}

/**
 * A model whose step may have several results. Pass it to `nondeterministic`. The optional members are as in `Model`.
 */
export interface NondeterministicModel<S, I, O> {
  readonly name: string;
  /** The possible initial states. */
  readonly init: readonly S[];
  /** Returns every possible next state, or none if `input` cannot return `output` in `state`. */
  step(state: S, input: I, output: O | undefined): readonly S[];
  key?(state: S): string | number;
  partition?(input: I): string;
  supposeLost?(input: I): O | undefined;
}

/**
 * Converts a nondeterministic model into a deterministic one whose state is the set of possible states (the power-set
 * construction). No operation of the result is read-only, because a read narrows the set.
 */
export function nondeterministic<S, I, O>(model: NondeterministicModel<S, I, O>): Model<readonly S[], I, O> {
  const key = (state: S): string => canonicalKey(model.key ? model.key(state) : state);
  const distinct = (states: Iterable<S>): readonly S[] => {
    const byKey = new Map<string, S>();
    for (const state of states) byKey.set(key(state), state);
    return [...byKey].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, state]) => state);
  };
  const partition = model.partition?.bind(model);
  const supposeLost = model.supposeLost?.bind(model);
  return {
    name: model.name,
    init: distinct(model.init),
    step(states, input, output) {
      const next = distinct(states.flatMap((state) => model.step(state, input, output)));
      return next.length > 0 ? next : undefined;
    },
    key: (states) => states.map(key).join(),
    ...(partition ? { partition } : {}),
    ...(supposeLost ? { supposeLost } : {}),
  };
}

/** The operation's output, or the assumed output if it was lost. */
export function outputOf<S, I, O>(model: Model<S, I, O>, operation: Operation<I, O>): O | undefined {
  return operation.return === undefined ? model.supposeLost?.(operation.input) : operation.output;
}

export function stateKey<S, I, O>(model: Model<S, I, O>, state: S): string | number {
  return model.key ? model.key(state) : canonicalKey(state);
}

export function stateText<S, I, O>(model: Model<S, I, O>, state: S): string {
  return model.describeState?.(state) ?? describeValue(state);
}

export function operationText<S, I, O>(
  model: Model<S, I, O>,
  operation: Pick<Operation<I, O>, 'input' | 'output'>,
): string {
  return model.describe?.(operation.input, operation.output) ?? describeOperation(operation.input, operation.output);
}

/**
 * Formats an operation. The input `{ action: 'cas', from: 1, to: 2 }` with the output `false` gives `cas(1, 2) →
 * false`. Inputs without an `action` are shown as JSON.
 */
export function describeOperation(input: unknown, output: unknown): string {
  let text: string;
  if (typeof input === 'object' && input !== null && 'action' in input && typeof input.action === 'string') {
    const { action, ...rest } = input as { action: string } & Record<string, unknown>;
    text = `${action}(${Object.values(rest).map(describeValue).join(', ')})`;
  } else {
    text = describeValue(input);
  }
  return output === undefined ? text : `${text} → ${describeValue(output)}`;
}

/** Formats a value as JSON if possible, and abbreviates it if it is long. */
export function describeValue(value: unknown): string {
  const text =
    JSON.stringify(value, (_, item: unknown) => (typeof item === 'bigint' ? `${item}n` : item)) ?? String(value);
  return text.length > 200 ? `${text.slice(0, 120)}…${text.slice(-60)}` : text;
}

/** Formats alternatives as `1 or 2 or 3`, and abbreviates a long list. */
export function describeAny(values: readonly string[]): string {
  return values.length > 6 ? `${values.slice(0, 4).join(' or ')}, among others` : values.join(' or ');
}
