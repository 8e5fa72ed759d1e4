// Builds the counterexample around the first return that cannot be linearized. The search that found the violation does
// not always know this return: with lookahead (`restrict`, `growth`, `pin`) it fails at a write that a later read
// contradicts, although the write itself was legal. So the shortest non-linearizable prefix is located first.

import { describeAny, operationText, outputOf, stateText } from '../model.ts';
import type { Partition } from '../partition.ts';
import { reconstructOrder } from '../search/reconstruct.ts';
import { breadthFirst, type StateSearch } from '../search/search.ts';
import { DUE, furthest, LEVEL, LOST, STATE } from '../search/space.ts';
import { byReturn } from '../search/timeline.ts';
import type { CheckOptions, Counterexample, Operation } from '../types.ts';
import { hasBit } from '../util/ints.ts';
import { minimalCore } from './core.ts';
import { cut, isInFlight, longestPossible, prefixProblem } from './prefix.ts';

const MAX_STATES = 32;
/** Additional configurations to spend on finding the possible states. */
const BUDGET = 20_000;
/** The same for `explain: 'brief'`, which suits callers that find thousands of violations and show few of them. */
const BRIEF_BUDGET = 1_000;
/** Limit on configurations times operations. */
const MAX_WORK = 4_000_000;
/** Longer linearizations compute their states on demand, because each state may be as large as the history. */
const MAX_STORED_STATES = 10_000;

type Depth = CheckOptions['explain'];

/** Explains a violation. `failed` is a search that finished without finding a linearization. */
export function explain<S, I, O>(
  part: Partition<S, I, O>,
  failed: StateSearch<S, I, O>,
  depth: Depth,
): Counterexample<S> {
  const { model, timeline } = failed.problem;
  const hasNoLookahead = !model.restrict && !model.growth && !model.pin;
  // A search that reached a level has linearized all earlier returns.
  const reach = hasNoLookahead
    ? longest(failed)
    : reachOf(part, furthest(failed.space), timeline.levels - 1, false, depth);
  return buildCounterexample(part, reach, depth, undefined);
}

/** Explains a violation for which a core is already known, such as one from `model.decide`. */
export function explainDecision<S, I, O>(part: Partition<S, I, O>, core: readonly number[], depth: Depth) {
  const inCore = new Set(core);
  // Once the whole core has returned, no later operation can make the prefix linearizable.
  const impossible = byReturn(part.operations).findLastIndex((op) => inCore.has(op));
  return buildCounterexample(part, reachOf(part, 0, impossible, true, depth), depth, core);
}

/** How far the history can be linearized without lookahead. */
interface Reach<S> {
  /** The first operation whose return cannot be linearized. */
  readonly stuck: number;
  readonly order: readonly number[];
  /** Some of the possible states before that return, or `undefined` if only the state after `order` is known. */
  readonly states: readonly S[] | undefined;
}

function reachOf<S, I, O>(
  part: Partition<S, I, O>,
  possible: number,
  impossible: number,
  fromAbove: boolean,
  depth: Depth,
): Reach<S> {
  const { stuck, order } = longestPossible(part, possible, impossible, fromAbove);
  // A long history may also have large states.
  const effort = Math.min(depth === 'brief' ? BRIEF_BUDGET : BUDGET, Math.floor(MAX_WORK / part.operations.length));
  if (part.operations.length <= effort) {
    const prefix = cut(part, stuck);
    const search = breadthFirst(prefixProblem(part, prefix, false));
    if (search.run(effort) === false) {
      const reach = longest(search);
      // The prefix numbers its operations differently.
      const original = (op: number): number => prefix.kept[op] as number;
      return { ...reach, stuck: original(reach.stuck), order: reach.order.map(original) };
    }
  }
  // Too expensive without lookahead. Settle for a linearization of the earlier returns, which may not be the longest.
  return { stuck, order, states: undefined };
}

function longest<S, I, O>(search: StateSearch<S, I, O>): Reach<S> {
  const { problem, space } = search;
  const { words, stride, size } = space;
  const level = furthest(space);
  const states = new Set<number>();
  let best = -1;
  let bestTaken = -1;
  for (let id = 0; id < size; id++) {
    const at = id * stride;
    if (words[at + LEVEL] !== level) continue;
    states.add(words[at + STATE] as number);
    let taken = words[at + LOST] as number;
    for (let slot = 0; slot < 32 * space.dueWords; slot++) if (hasBit(words, at + DUE, slot)) taken++;
    if (taken > bestTaken) {
      best = id;
      bestTaken = taken;
    }
  }
  const order = reconstructOrder(search, best);
  const reached = [...states].slice(0, MAX_STATES).map((id) => problem.transitions.states[id] as S);
  return { stuck: problem.timeline.target[level] as number, order, states: reached };
}

function buildCounterexample<S, I, O>(
  part: Partition<S, I, O>,
  { stuck, order: found, states: reached }: Reach<S>,
  depth: Depth,
  hint: readonly number[] | undefined,
): Counterexample<S> {
  const { model, partition, operations, indices } = part;
  const index = (op: number): number => indices?.[op] ?? op;
  const order = [...found];
  const inFlight: number[] = [];
  const taken = new Uint8Array(operations.length);
  for (const op of order) taken[op] = 1;
  operations.forEach((operation, op) => {
    if (operation.return !== undefined && taken[op] === 0 && isInFlight(operations, op, stuck)) inFlight.push(op);
  });
  const step = (before: S, op: number): S | undefined => {
    const operation = operations[op] as Operation<I, O>;
    return model.step(before, operation.input, outputOf(model, operation));
  };
  const replay = (ops: readonly number[]): S =>
    model.replay
      ? model.replay(ops.map((op) => (operations[op] as Operation<I, O>).input))
      : ops.reduce((before, op) => step(before, op) as S, model.init);
  let state = replay(order);
  const states = reached ?? [state];
  // The search skips operations that it does not need. Add every one that is legal, to make the linearization maximal.
  for (let i = 0; i < inFlight.length; i++) {
    const op = inFlight[i] as number;
    const after = op === stuck ? undefined : step(state, op);
    if (after === undefined) continue;
    order.push(op);
    state = after;
    inFlight.splice(i, 1);
    i = -1;
  }
  const format = (value: S): string => stateText(model, value);
  const name = (op: number): string => operationText(model, operations[op] as Operation<I, O>);
  const reasonFor = (op: number): string => `${name(op)} is not legal in state ${format(state)}`;
  const where = partition === undefined ? '' : ` of ${JSON.stringify(partition)}`;
  const core = depth === 'brief' ? undefined : minimalCore(model, operations, stuck, hint);
  const byCall = (a: number, b: number) => (operations[a]?.call as number) - (operations[b]?.call as number) || a - b;
  return {
    partition,
    linearization: withStates(model.init, order, step, replay, index),
    state,
    stuck: index(stuck),
    blocked: [stuck, ...inFlight.filter((op) => op !== stuck)].map((op) => ({
      operation: index(op),
      because: reasonFor(op),
    })),
    states,
    message: `${name(stuck)} by process ${operations[stuck]?.process} cannot be explained: before it returned, the state${where} could be ${describeAny(states.map(format))}`,
    core: [...(core?.operations ?? hint ?? operations.keys())].sort(byCall).map(index),
    minimal: core?.minimal ?? false,
  };
}

/** Pairs each operation with the state after it. */
function withStates<S>(
  init: S,
  order: readonly number[],
  step: (state: S, op: number) => S | undefined,
  replay: (ops: readonly number[]) => S,
  index: (op: number) => number,
): Counterexample<S>['linearization'] {
  if (order.length <= MAX_STORED_STATES) {
    let state = init;
    return order.map((op) => {
      state = step(state, op) as S;
      return { operation: index(op), state };
    });
  }
  // The last state is remembered, so reading the steps in order takes one call of `step` each.
  let [position, state] = [-1, init];
  const property = {
    enumerable: true,
    get(this: (typeof steps)[number]): S {
      if (steps[position + 1] === this) state = step(state, order[++position] as number) as S;
      else if (steps[position] !== this) {
        position = steps.indexOf(this);
        state = replay(order.slice(0, position + 1));
      }
      return state;
    },
  };
  const steps: Counterexample<S>['linearization'] = order.map(
    (op) => Object.defineProperty({ operation: index(op) }, 'state', property) as { operation: number; state: S },
  );
  return steps;
}
