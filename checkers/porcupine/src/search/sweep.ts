// The fast path for small partitions, which decides nearly all of them: the depth-first search of `search.ts` without
// any preprocessing. It builds levels lazily, so it reads no further than the first violation. It gives up if the
// search gets expensive.

import { outputOf, stateKey } from '../model.ts';
import type { Model, Operation } from '../types.ts';
import { insertBy } from '../util/lists.ts';

/** A growing object has a different state for each order, so it needs lookahead sooner. */
const MAX_OPERATIONS = 256;
const MAX_OPERATIONS_GROWING = 64;
/** The limit on both in-flight and lost operations, because each takes one bit. */
const BITS = 31;
const MAX_CONFIGURATIONS = 1024;

interface Move<I, O> {
  readonly op: number;
  readonly input: I;
  readonly output: O | undefined;
  readonly reads: boolean;
  /** Its bit among the in-flight operations or among the lost ones. The other field is 0. */
  readonly bit: number;
  readonly lostBit: number;
}

/** The interval that ends with a return. */
interface Level<S, I, O> {
  /** Sorted by return. */
  readonly inFlight: readonly Move<I, O>[];
  readonly lost: readonly Move<I, O>[];
  /** The head of a linked list of the configurations visited at this level. */
  visited: Visited<S> | undefined;
}

/** A state, with the linearized in-flight operations (`taken`) and lost operations (`used`). */
interface Visited<S> {
  readonly state: S;
  /** Set only if `===` does not compare the state by value. */
  readonly key: string | number | undefined;
  readonly taken: number;
  readonly used: number;
  readonly before: Visited<S> | undefined;
}

/**
 * Returns a result whose `order` is `undefined` if the partition is not linearizable. Returns `undefined` itself if it
 * gives up: after `limit` configurations, or if too many operations are in flight.
 */
export function sweep<S, I, O>(model: Model<S, I, O>, operations: readonly Operation<I, O>[], limit: number) {
  if (operations.length > (model.growth ? MAX_OPERATIONS_GROWING : MAX_OPERATIONS)) return undefined;
  if (operations.some(({ call }, op) => op > 0 && call < (operations[op - 1] as Operation).call)) return undefined;
  const levels: Level<S, I, O>[] = [];
  const trail: number[] = [];
  const returnOf = (move: Move<I, O>): number => operations[move.op]?.return as number;
  const keyOf = (state: S) => (typeof state === 'object' && state !== null ? stateKey(model, state) : undefined);
  let called = 0;
  let configurations = 0;
  const found = visit(0, model.init, 0, 0, 0);
  if (found === undefined) return undefined;
  return found ? { order: trail, configurations } : { order: undefined, configurations: configurations - 1 };

  /**
   * Whether the first `length` operations of the trail, which lead to this configuration, extend to a linearization.
   */
  function visit(level: number, state: S, before: number, used: number, length: number): boolean | undefined {
    const current = level < levels.length ? levels[level] : buildLevel();
    if (current === undefined) return undefined;
    if (current.inFlight.length === 0) {
      trail.length = length;
      return true;
    }
    let taken = before;
    let done = length;
    for (const { op, input, output, reads, bit } of current.inFlight) {
      const after = reads && (taken & bit) === 0 ? model.step(state, input, output) : undefined;
      if (after === undefined) continue;
      // The model's `readOnly` is wrong. The main search reports that.
      if (after !== state && stateKey(model, after) !== stateKey(model, state)) return undefined;
      taken |= bit;
      trail[done++] = op;
    }
    const due = current.inFlight[0] as Move<I, O>;
    if (taken & due.bit) return visit(level + 1, state, taken & ~due.bit, used, done);

    // A visited configuration that used a subset of these lost operations subsumes this one.
    const key = keyOf(state);
    for (let visited = current.visited; visited; visited = visited.before) {
      const isSame = visited.taken === taken && (key === undefined ? visited.state === state : visited.key === key);
      if (isSame && (visited.used & ~used) === 0) return false;
    }
    current.visited = { state, key, taken, used, before: current.visited };
    if (++configurations > Math.min(limit, MAX_CONFIGURATIONS)) return undefined;

    const next = due.reads ? undefined : model.step(state, due.input, due.output);
    trail[done] = due.op;
    const direct = next !== undefined && visit(level + 1, next, taken, used, done + 1);
    if (direct !== false) return direct;
    for (const { move, after } of otherMoves(model, current, state, taken, used)) {
      trail[done] = move.op;
      const outcome = visit(level, after, taken | move.bit, used | move.lostBit, done + 1);
      if (outcome !== false) return outcome;
    }
    return false;
  }

  /**
   * Builds the level of the next return, which is empty after the last one. Returns `undefined` if too much is in
   * flight.
   */
  function buildLevel(): Level<S, I, O> | undefined {
    const last = levels.at(-1);
    const inFlight = last?.inFlight.slice(1) ?? [];
    let lost = last?.lost ?? [];
    for (; called < operations.length; called++) {
      const operation = operations[called] as Operation<I, O>;
      const { input, call, return: returned } = operation;
      if (inFlight.length > 0 && call > returnOf(inFlight[0] as Move<I, O>)) break;
      const output = outputOf(model, operation);
      const reads = model.readOnly?.(input, output) === true;
      if (returned === undefined && reads) continue;
      if ((returned === undefined ? lost : inFlight).length === BITS) return undefined;
      if (returned === undefined) {
        lost = [...lost, { op: called, input, output, reads, bit: 0, lostBit: 1 << lost.length }];
      } else {
        const bits = inFlight.reduce((all, { bit }) => all | bit, 0);
        insertBy(inFlight, { op: called, input, output, reads, bit: ~bits & (bits + 1), lostBit: 0 }, returnOf);
      }
    }
    levels.push({ inFlight, lost, visited: undefined });
    return levels.at(-1);
  }
}

/** The moves that may precede the returning operation, starting with those that enable it. One per class is enough. */
function otherMoves<S, I, O>(model: Model<S, I, O>, level: Level<S, I, O>, state: S, taken: number, used: number) {
  const due = level.inFlight[0] as Move<I, O>;
  const classKeys: unknown[] = [];
  const others: { move: Move<I, O>; after: S; rank: number }[] = [];
  const consider = (move: Move<I, O>): void => {
    if (move.reads || taken & move.bit || used & move.lostBit) return;
    const after = model.step(state, move.input, move.output);
    if (after === undefined || (move.lostBit && after === state)) return;
    const classKey = model.classKey?.(move.input, move.output);
    if (classKey !== undefined && classKeys.includes(classKey)) return;
    classKeys.push(classKey);
    if (move === due) return;
    const rank = model.step(after, due.input, due.output) === undefined ? 1 : 0;
    insertBy(others, { move, after, rank }, (other) => other.rank);
  };
  level.inFlight.forEach(consider);
  level.lost.forEach(consider);
  return others;
}
