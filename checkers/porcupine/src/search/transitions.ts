// A lazily filled transition table for a model. States are interned as small integers, operations with equal input and
// output form a *class*, and `next` memoizes the result of each class in each state. The search sees only classes, so
// operations of one class are interchangeable.

import { operationText, outputOf, stateKey } from '../model.ts';
import type { Model, Operation } from '../types.ts';
import { canonicalKey } from '../util/key.ts';
import { idOf } from '../util/lists.ts';

export interface Transitions<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly classes: Class<I, O>[];
  /** Separate key spaces, because `classKey` values may collide between reads, other operations and canonical keys. */
  readonly classIds: Record<'reads' | 'moves' | 'json', Map<string | number, number>>;
  /** State 0 is the initial state. */
  readonly states: S[];
  readonly keys: (string | number)[];
  readonly stateIds: Map<string | number, number>;
  /** See `Model.restrict`. */
  readonly allowed: ((state: S, input: I, output: O | undefined) => boolean) | undefined;
  /** The estimated memory use of the states and tables. */
  bytes: number;
}

export interface Class<I, O> {
  readonly input: I;
  readonly output: O | undefined;
  readonly readOnly: boolean;
  readonly shrinks: boolean;
  readonly overwrites: boolean;
  /** For an overwrite: the resulting state, once it is known. */
  leaves: number | undefined;
  /** By state: the next state. The first few states use an array, which is faster than the map `far`. */
  readonly near: number[];
  far: Map<number, number> | undefined;
  /** By state: the cached result of `leadsTo`. */
  leads: Map<number, boolean> | undefined;
}

/** Returned by `next` if the operation is not legal in the state. */
export const IMPOSSIBLE = -1;
const NEAR = 16;
/** The approximate sizes of a map entry, and of a state without its key. */
const CELL_BYTES = 40;
const STATE_BYTES = 200;

export function makeTransitions<S, I, O>(
  model: Model<S, I, O>,
  allowed?: Transitions<S, I, O>['allowed'],
): Transitions<S, I, O> {
  const classIds = { reads: new Map(), moves: new Map(), json: new Map() };
  const transitions = { model, classes: [], classIds, states: [], keys: [], stateIds: new Map(), allowed, bytes: 0 };
  idOfState(transitions, model.init);
  return transitions;
}

export function idOfState<S, I, O>(transitions: Transitions<S, I, O>, state: S): number {
  const { model, states, keys, stateIds } = transitions;
  const key = stateKey(model, state);
  const id = idOf(stateIds, key);
  if (id === states.length) {
    states.push(state);
    keys.push(key);
    // Assume that a state is as large as its key.
    transitions.bytes += STATE_BYTES + (typeof key === 'string' ? 4 * key.length : 0);
  }
  return id;
}

export function idOfClass<S, I, O>(transitions: Transitions<S, I, O>, input: I, output: O | undefined): number {
  const { model, classes, classIds } = transitions;
  const readOnly = model.readOnly?.(input, output) === true;
  const name = model.classKey?.(input, output);
  const ids = name === undefined ? classIds.json : readOnly ? classIds.reads : classIds.moves;
  const id = idOf(ids, name ?? `${canonicalKey(input)}→${canonicalKey(output)}`, classes.length);
  if (id < classes.length) return id;
  const shrinks = !readOnly && model.growth?.shrinks(input) === true;
  const overwrites = model.overwrites?.(input, output) === true;
  classes.push({
    input,
    output,
    readOnly,
    shrinks,
    overwrites,
    leaves: undefined,
    near: [],
    far: undefined,
    leads: undefined,
  });
  return id;
}

/** Returns the class of each operation. */
export function classify<S, I, O>(transitions: Transitions<S, I, O>, operations: readonly Operation<I, O>[]): number[] {
  return operations.map((operation) => idOfClass(transitions, operation.input, outputOf(transitions.model, operation)));
}

/** The state after an operation of `classId` in `state`, or IMPOSSIBLE. */
export function next<S, I, O>(transitions: Transitions<S, I, O>, state: number, classId: number): number {
  const opClass = transitions.classes[classId] as Class<I, O>;
  return (state < NEAR ? opClass.near[state] : opClass.far?.get(state)) ?? computeNext(transitions, state, opClass);
}

function computeNext<S, I, O>(transitions: Transitions<S, I, O>, state: number, opClass: Class<I, O>): number {
  const { model, states, allowed } = transitions;
  const before = states[state] as S;
  let id = IMPOSSIBLE;
  if (allowed === undefined || allowed(before, opClass.input, opClass.output)) {
    const after = model.step(before, opClass.input, opClass.output);
    if (after !== undefined) id = after === before ? state : idOfState(transitions, after);
    assertModelHints(model, opClass, state, id);
  }
  if (state < NEAR) opClass.near[state] = id;
  else opClass.far = (opClass.far ?? new Map()).set(state, id);
  transitions.bytes += CELL_BYTES;
  return id;
}

/** Throws if `step` contradicts the model's `readOnly` or `overwrites`. */
function assertModelHints<S, I, O>(model: Model<S, I, O>, opClass: Class<I, O>, state: number, after: number): void {
  const isReadOnlyRespected = !opClass.readOnly || after === IMPOSSIBLE || after === state;
  opClass.leaves ??= after;
  if (isReadOnlyRespected && (!opClass.overwrites || (after !== IMPOSSIBLE && opClass.leaves === after))) return;
  const operation = operationText(model, opClass);
  throw new Error(
    isReadOnlyRespected
      ? `model ${model.name} declares that ${operation} overwrites, but the result of its step depends on the state`
      : `model ${model.name} declares ${operation} read-only, but its step changes the state`,
  );
}

/** Returns false if a read of `classId` is unreachable from `state` without shrinking. */
export function leadsTo<S, I, O>(transitions: Transitions<S, I, O>, state: number, classId: number): boolean {
  const opClass = transitions.classes[classId] as Class<I, O>;
  let leads = opClass.leads?.get(state);
  if (leads === undefined) {
    leads = transitions.model.growth?.leadsTo(transitions.states[state] as S, opClass.input, opClass.output) ?? true;
    opClass.leads = (opClass.leads ?? new Map()).set(state, leads);
  }
  return leads;
}
