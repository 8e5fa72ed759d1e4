// The model as a table that fills itself: states become small integers, operations with equal input and output
// become one class, and `next` answers "class c in state s" from memory. The class is all that a search
// knows of an operation, so two operations are interchangeable exactly when model.step cannot tell them apart.
import { canonicalKey } from './key.ts';
import { idOf } from './lists.ts';
import { operationText, outputOf, stateKey } from './model.ts';
import type { Model, Operation } from './types.ts';

export interface Transitions<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly classes: Class<I, O>[];
  /** What is a name for a read says nothing of what is not one, and the model's names say nothing of ours. */
  readonly classIds: Record<'reads' | 'moves' | 'json', Map<string | number, number>>;
  /** The first is the initial one. */
  readonly states: S[];
  readonly keys: (string | number)[];
  readonly stateIds: Map<string | number, number>;
  /** See `Model.restrict`. */
  readonly allowed: ((state: S, input: I, output: O | undefined) => boolean) | undefined;
  /** An estimate of what states and tables hold. */
  bytes: number;
}

export interface Class<I, O> {
  readonly input: I;
  readonly output: O | undefined;
  readonly readOnly: boolean;
  readonly shrinks: boolean;
  readonly overwrites: boolean;
  /** Where it overwrites: the state that it leaves, once that is known. */
  leaves: number | undefined;
  /** By state: the state after. Objects of few states are asked most, and an array answers sooner than a map. */
  readonly near: number[];
  far: Map<number, number> | undefined;
  /** By state: see `leadsTo`. */
  leads: Map<number, boolean> | undefined;
}

/** `next`: the operation is not possible in this state. */
export const IMPOSSIBLE = -1;
const NEAR = 16;
/** What an entry of a map takes, and a state beside its key, about. */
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
    // A state is taken to be as large as its key.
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

/** By operation: its class. */
export function classify<S, I, O>(transitions: Transitions<S, I, O>, operations: readonly Operation<I, O>[]): number[] {
  return operations.map((operation) => idOfClass(transitions, operation.input, outputOf(transitions.model, operation)));
}

/** The state after an operation of `classId` in `state`, or IMPOSSIBLE. */
export function next<S, I, O>(transitions: Transitions<S, I, O>, state: number, classId: number): number {
  const its = transitions.classes[classId] as Class<I, O>;
  return (state < NEAR ? its.near[state] : its.far?.get(state)) ?? workOut(transitions, state, its);
}

function workOut<S, I, O>(transitions: Transitions<S, I, O>, state: number, its: Class<I, O>): number {
  const { model, states, allowed } = transitions;
  const before = states[state] as S;
  let id = IMPOSSIBLE;
  if (allowed === undefined || allowed(before, its.input, its.output)) {
    const after = model.step(before, its.input, its.output);
    if (after !== undefined) id = after === before ? state : idOfState(transitions, after);
    expectKept(model, its, state, id);
  }
  if (state < NEAR) its.near[state] = id;
  else its.far = (its.far ?? new Map()).set(state, id);
  transitions.bytes += CELL_BYTES;
  return id;
}

/** Throws when the model breaks its word about the operation. */
function expectKept<S, I, O>(model: Model<S, I, O>, its: Class<I, O>, state: number, after: number): void {
  const isKept = !its.readOnly || after === IMPOSSIBLE || after === state;
  its.leaves ??= after;
  if (isKept && (!its.overwrites || (after !== IMPOSSIBLE && its.leaves === after))) return;
  const operation = operationText(model, its);
  throw new Error(
    isKept
      ? `model ${model.name} declares that ${operation} overwrites, but what its step leaves depends on the state`
      : `model ${model.name} declares ${operation} read-only, but its step changes the state`,
  );
}

/** False when a read of `classId` is out of reach from `state`, unless something shrinks. */
export function leadsTo<S, I, O>(transitions: Transitions<S, I, O>, state: number, classId: number): boolean {
  const its = transitions.classes[classId] as Class<I, O>;
  let leads = its.leads?.get(state);
  if (leads === undefined) {
    leads = transitions.model.growth?.leadsTo(transitions.states[state] as S, its.input, its.output) ?? true;
    its.leads = (its.leads ?? new Map()).set(state, leads);
  }
  return leads;
}
