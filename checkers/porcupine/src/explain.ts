// Why there is no order, told by the first return that no order can satisfy. Whoever convicted cannot always
// say it. A search that looked ahead (`restrict`, `growth`, `pin`) gave up at the write whose value a later read misses, while
// the write itself was possible; so the shortest prefix of the history that has no order is sought first.

import { minimalCore } from './core.ts';
import { hasBit } from './ints.ts';
import { describeAny, operationText, outputOf, stateText } from './model.ts';
import type { Partition } from './partition.ts';
import { cut, isUnderWay, longestPossible, posed } from './prefix.ts';
import { retrace } from './retrace.ts';
import { breadthFirst, type Search } from './search.ts';
import { DUE, furthest, LEVEL, LOST, STATE } from './space.ts';
import { byReturn } from './timeline.ts';
import type { CheckOptions, Counterexample, Operation } from './types.ts';

const MOST_STATES = 32;
/** Configurations to spend on finding out in which states the object may have been, beyond those of the verdict. */
const EFFORT = 20_000;
/** The same where a brief explanation is asked for: a check that convicts thousands of histories shows few of them. */
const BRIEF_EFFORT = 1_000;
/** Configurations times operations. */
const LARGE = 4_000_000;
/** Longer linearizations do not keep their states, but work them out when asked: each may be as long as the history. */
const MOST_KEPT_STATES = 10_000;

type Depth = CheckOptions['explain'];

/** `failed` is a search that ran to its end and found nothing. */
export function explain<S, I, O>(part: Partition<S, I, O>, failed: Search<S, I, O>, depth: Depth): Counterexample<S> {
  const { model, timeline } = failed.problem;
  const isPlain = !model.restrict && !model.growth && !model.pin;
  // A search that came to a level has found an order for all returns before it.
  const reach = isPlain ? longest(failed) : reachOf(part, furthest(failed.space), timeline.levels - 1, false, depth);
  return tell(part, reach, depth, undefined);
}

/** The same for a verdict that came with a `core`, as those of `model.decide` do. */
export function explainDecision<S, I, O>(part: Partition<S, I, O>, core: readonly number[], depth: Depth) {
  const inCore = new Set(core);
  // All of the core has returned by then, and nothing else can save it.
  const impossible = byReturn(part.operations).findLastIndex((op) => inCore.has(op));
  return tell(part, reachOf(part, 0, impossible, true, depth), depth, core);
}

/** How far one can come without looking ahead. */
interface Reach<S> {
  /** The operation whose return cannot be passed. */
  readonly stuck: number;
  readonly order: readonly number[];
  /** Some of the states before it. `undefined`: only the one after `order` is known. */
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
  // Where there are many operations, states may be large as well.
  const effort = Math.min(depth === 'brief' ? BRIEF_EFFORT : EFFORT, Math.floor(LARGE / part.operations.length));
  if (part.operations.length <= effort) {
    const prefix = cut(part, stuck);
    const search = breadthFirst(posed(part, prefix, false));
    if (search.run(effort) === false) {
      const reach = longest(search);
      // In the shorter problem the operations have other numbers.
      const own = (op: number): number => prefix.kept[op] as number;
      return { ...reach, stuck: own(reach.stuck), order: reach.order.map(own) };
    }
  }
  // Too much to look at without looking ahead. An order of what returned before is enough, if not of the longest.
  return { stuck, order, states: undefined };
}

function longest<S, I, O>(search: Search<S, I, O>): Reach<S> {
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
  const order = retrace(search, best);
  const reached = [...states].slice(0, MOST_STATES).map((id) => problem.transitions.states[id] as S);
  return { stuck: problem.timeline.target[level] as number, order, states: reached };
}

function tell<S, I, O>(
  part: Partition<S, I, O>,
  { stuck, order: found, states: reached }: Reach<S>,
  depth: Depth,
  hint: readonly number[] | undefined,
): Counterexample<S> {
  const { model, partition, operations, indices } = part;
  const index = (op: number): number => indices?.[op] ?? op;
  const order = [...found];
  const taken = new Set(order);
  const underWay = operations.flatMap((operation, op) =>
    operation.return !== undefined && !taken.has(op) && isUnderWay(operations, op, stuck) ? [op] : [],
  );
  const step = (before: S, op: number): S | undefined => {
    const operation = operations[op] as Operation<I, O>;
    return model.step(before, operation.input, outputOf(model, operation));
  };
  let state = order.reduce((before, op) => step(before, op) as S, model.init);
  const states = reached ?? [state];
  // The search may have left out what is no use to it; the longest order takes all that is possible.
  for (let i = 0; i < underWay.length; i++) {
    const op = underWay[i] as number;
    const after = op === stuck ? undefined : step(state, op);
    if (after === undefined) continue;
    order.push(op);
    state = after;
    underWay.splice(i, 1);
    i = -1;
  }
  const inWords = (value: S): string => stateText(model, value);
  const name = (op: number): string => operationText(model, operations[op] as Operation<I, O>);
  const because = (op: number): string => `${name(op)} is not possible in the state ${inWords(state)}`;
  const where = partition === undefined ? '' : ` of ${JSON.stringify(partition)}`;
  const core = depth === 'brief' ? undefined : minimalCore(model, operations, stuck, hint);
  const byCall = (a: number, b: number) => (operations[a]?.call as number) - (operations[b]?.call as number) || a - b;
  return {
    partition,
    linearization: replayed(model.init, order, step, index),
    state,
    stuck: index(stuck),
    blocked: [stuck, ...underWay.filter((op) => op !== stuck)].map((op) => ({
      operation: index(op),
      because: because(op),
    })),
    states,
    message: `${name(stuck)} by process ${operations[stuck]?.process} cannot be explained: before it returned, the state${where} could be ${describeAny(states.map(inWords))}`,
    core: [...(core?.operations ?? hint ?? operations.keys())].sort(byCall).map(index),
    minimal: core?.minimal ?? false,
  };
}

/** Each operation with the state after it. */
function replayed<S>(
  init: S,
  order: readonly number[],
  step: (state: S, op: number) => S | undefined,
  index: (op: number) => number,
): Counterexample<S>['linearization'] {
  if (order.length <= MOST_KEPT_STATES) {
    let state = init;
    return order.map((op) => {
      state = step(state, op) as S;
      return { operation: index(op), state };
    });
  }
  return order.map((op, i) => ({
    operation: index(op),
    get state() {
      return order.slice(0, i + 1).reduce((before, one) => step(before, one) as S, init);
    },
  }));
}
